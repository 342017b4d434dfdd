#include "os/private_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

namespace meshmq::os {

Result<void> create_private_file(const std::string& path, std::string_view content) {
  const auto failure = [&](int error) {
    return fail(Errc::io, "cannot write " + path + ": " + std::generic_category().message(error));
  };
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file < 0) return failure(errno);
  while (!content.empty()) {
    const ssize_t written = ::write(file, content.data(), content.size());
    if (written < 0) break;
    content.remove_prefix(static_cast<std::size_t>(written));
  }
  const int error = content.empty() && ::fsync(file) == 0 ? 0 : errno;
  ::close(file);
  if (error == 0) return {};
  ::unlink(path.c_str());
  return failure(error);
}

}  // namespace meshmq::os
