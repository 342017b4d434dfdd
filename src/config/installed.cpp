#include "config/installed.hpp"

#include <sys/auxv.h>

#include <system_error>

namespace meshmq::config {

std::filesystem::path installed_beside(const std::filesystem::path& program) {
  const std::filesystem::path prefix = program.parent_path().parent_path();
  return (prefix == "/usr" ? "/" : prefix) / "etc/meshmq/meshmq.conf";
}

std::optional<std::filesystem::path> portable_launcher() {
  std::error_code error;
  const std::filesystem::path linker = std::filesystem::read_symlink("/proc/self/exe", error);
  // The kernel has loaded no dynamic linker if it was asked to run one.
  if (::getauxval(AT_BASE) != 0 || linker.parent_path().filename() != "libexec") return std::nullopt;
  return linker.parent_path().parent_path() / "bin" / linker.filename();
}

std::optional<std::string> installed_file() {
  std::error_code error;
  const std::filesystem::path program =
      portable_launcher().value_or(std::filesystem::read_symlink("/proc/self/exe", error));
  if (error || program.parent_path().filename() != "bin") return std::nullopt;
  const std::filesystem::path file = installed_beside(program);
  if (!std::filesystem::exists(file, error)) return std::nullopt;
  return file.string();
}

}  // namespace meshmq::config
