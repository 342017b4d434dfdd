#include "server/diagnostics/crash_report.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "config/installed.hpp"
#include "config/run_file.hpp"
#include "os/crash_handler.hpp"

namespace meshmq::server {

namespace {

/// The next start renames the report, so that it is logged once.
constexpr const char* new_report_name = "crash.txt";

std::string program_file() {
  if (const auto launcher = config::portable_launcher())
    return launcher->parent_path().parent_path() / "lib/meshmq/meshmq";
  std::error_code error;
  const std::string path = std::filesystem::read_symlink("/proc/self/exe", error);
  return error ? "meshmq" : path;
}

}  // namespace

void report_crashes(const DataDir& data, const LogOutputOptions& log) {
  os::install_crash_handler({.build = fmt::format("MeshMQ {} (commit {})", MESHMQ_VERSION, build_commit()),
                             .program = program_file(),
                             .report_file = data.path() + "/" + new_report_name,
                             .log_file = log.file,
                             .json = log.json,
                             .node = log.node});
}

void log_unclean_shutdown(const DataDir& data, Logger log) {
  const std::filesystem::path directory = data.path();
  std::error_code error;
  std::filesystem::rename(directory / new_report_name, directory / logged_report_name, error);
  if (!error) {
    const std::string report = data.read(logged_report_name).value_or("");
    log.error("The last run crashed. Its stack trace is in {}: {}", (directory / logged_report_name).string(),
              report.substr(0, report.find('\n')));
  } else if (std::filesystem::exists(directory / config::RunFile::name, error)) {
    log.warning(
        "The last run did not shut down cleanly: the process was killed, for example for lack of "
        "memory, or the machine crashed");
  }
}

}  // namespace meshmq::server
