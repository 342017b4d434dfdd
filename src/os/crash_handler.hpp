#pragma once
// Reports fatal signals, failed assertions and uncaught exceptions, with a stack trace.

#include <string>
#include <string_view>

namespace meshmq::os {

struct CrashOptions {
  std::string build{};        ///< product, version and commit
  std::string program{};      ///< the file that addr2line should read
  std::string report_file{};  ///< receives the report as text; empty: none
  std::string log_file{};     ///< receives it in the format of the log, as stderr does; empty: none
  bool json = false;          ///< the format of the log
  std::string node{};
};

/// After the report, the process ends by the original signal, so exit status and core dump are unchanged.
/// Call it once, on the main thread. Signals that a sanitizer handles are left to it.
void install_crash_handler(CrashOptions options);

/// A watchdog sends SIGABRT to the whole process. From now on, its report names and traces this thread
/// instead of the one that receives the signal. An empty name undoes that. Call it on the main thread.
void set_stalled_thread(std::string_view name);

}  // namespace meshmq::os
