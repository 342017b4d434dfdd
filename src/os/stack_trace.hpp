#pragma once
// The call stack of the current thread, as offsets that addr2line resolves to files and lines.

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

namespace meshmq::os {

struct StackFrame {
  const char* library = "?";  ///< empty for the program itself
  std::uintptr_t offset = 0;  ///< in that file
  const char* symbol = "";    ///< known only if the file exports it
};

/// Only the first one of a process allocates memory, because it loads the unwinder.
class StackTrace {
 public:
  /// `signal_context` is the third argument of a signal handler. If given, the trace begins at the
  /// interrupted instruction.
  explicit StackTrace(const void* signal_context = nullptr);

  std::span<const StackFrame> frames() const { return {frames_.data(), size_}; }

 private:
  static constexpr int frames_max = 64;
  std::array<StackFrame, frames_max> frames_;
  std::size_t size_ = 0;
};

}  // namespace meshmq::os
