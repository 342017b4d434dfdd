#pragma once
// The signals that mean a crash, and the stack on which their handler runs.

#include <csignal>
#include <cstddef>
#include <memory>

namespace meshmq::os {

struct FatalSignal {
  int number;
  const char* name;
};

inline constexpr FatalSignal fatal_signals[] = {
    {SIGSEGV, "SIGSEGV"}, {SIGBUS, "SIGBUS"},   {SIGFPE, "SIGFPE"}, {SIGILL, "SIGILL"},
    {SIGABRT, "SIGABRT"}, {SIGTRAP, "SIGTRAP"}, {SIGSYS, "SIGSYS"}};

/// An alternate signal stack for the calling thread, so that a stack overflow can be reported.
class SignalStack {
 public:
  SignalStack() {
    stack_t stack{};
    // A sanitizer installs its own.
    if (::sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;
    memory_ = std::make_unique_for_overwrite<char[]>(bytes);
    stack.ss_sp = memory_.get();
    stack.ss_size = bytes;
    stack.ss_flags = 0;
    ::sigaltstack(&stack, nullptr);
  }
  ~SignalStack() {
    stack_t disabled{};
    disabled.ss_flags = SS_DISABLE;
    if (memory_) ::sigaltstack(&disabled, nullptr);
  }
  SignalStack(const SignalStack&) = delete;
  SignalStack& operator=(const SignalStack&) = delete;

 private:
  static constexpr std::size_t bytes = 64 * 1024;
  std::unique_ptr<char[]> memory_;
};

}  // namespace meshmq::os
