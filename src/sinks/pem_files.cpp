#include "sinks/pem_files.hpp"

#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace meshmq::sinks {

PemFiles::~PemFiles() {
  for (const int descriptor : descriptors_) ::close(descriptor);
}

Result<std::string> PemFiles::add(std::string_view text) {
  const int descriptor = ::memfd_create("pem", MFD_CLOEXEC);
  if (descriptor >= 0) descriptors_.push_back(descriptor);
  // libpq refuses a key that others may read.
  if (descriptor < 0 || ::fchmod(descriptor, S_IRUSR | S_IWUSR) != 0 ||
      ::write(descriptor, text.data(), text.size()) != static_cast<ssize_t>(text.size()))
    return fail(Errc::io, "cannot keep a certificate in memory: " + std::generic_category().message(errno));
  return "/proc/self/fd/" + std::to_string(descriptor);
}

}  // namespace meshmq::sinks
