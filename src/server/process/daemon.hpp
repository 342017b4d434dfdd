#pragma once
// A process in the background that tells its parent when it is ready.

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace meshmq::server {

/// The pipe through which the child reports its progress and, once, whether it has started. With a
/// descriptor of -1, nothing is reported.
class ReadyPipe {
 public:
  explicit ReadyPipe(int fd) : fd_(fd) {}
  ReadyPipe(const ReadyPipe&) = delete;
  ReadyPipe& operator=(const ReadyPipe&) = delete;
  ~ReadyPipe();
  static constexpr std::string_view ready_prefix = "ready:";
  static constexpr std::string_view progress_line = "progress";

  /// Restarts the parent's timeout.
  void progress() const { write_line(progress_line); }
  /// `warning`: a line for the operator, or empty.
  void ready(const std::string& warning) { say(std::string(ready_prefix) + warning); }
  /// A line for the operator.
  void failed(const std::string& why) { say(why); }

 private:
  void say(const std::string& text);
  void write_line(std::string_view text) const;
  int fd_;
};

/// Runs `child` in a process of its own session, its output appended to `console_file`. Call before any
/// thread is made. Returns in the parent, with the warning that the child passed to ready().
Result<std::string> daemonise(const std::string& console_file, std::chrono::seconds wait,
                              const std::function<int(ReadyPipe&)>& child);

}  // namespace meshmq::server
