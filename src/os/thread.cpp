#include "os/thread.hpp"

#include <fmt/format.h>
#include <pthread.h>

#include <csignal>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "os/fatal_signals.hpp"

namespace meshmq::os {

namespace {

/// A new thread inherits the signal mask. Fatal signals stay unblocked: the kernel would otherwise end the
/// process without calling their handler.
class SignalsBlocked {
 public:
  SignalsBlocked() {
    sigset_t blocked;
    sigfillset(&blocked);
    for (const FatalSignal& signal : fatal_signals) sigdelset(&blocked, signal.number);
    pthread_sigmask(SIG_SETMASK, &blocked, &before_);
  }
  ~SignalsBlocked() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }
  SignalsBlocked(const SignalsBlocked&) = delete;
  SignalsBlocked& operator=(const SignalsBlocked&) = delete;

 private:
  sigset_t before_;
};

}  // namespace

Result<std::thread> start_thread(const std::string& name, std::function<void()> body) {
  const SignalsBlocked blocked;
  try {
    return std::thread([name, run = std::move(body)] {
      name_this_thread(name);
      const SignalStack stack;
      run();
    });
  } catch (const std::system_error& error) {
    return fail(Errc::io, fmt::format("cannot start the thread {}: {} (check ulimit -u, TasksMax or the "
                                      "container's PID limit)",
                                      name, error.what()));
  }
}

std::thread start_required_thread(const std::string& name, std::function<void()> body) {
  auto thread = start_thread(name, std::move(body));
  if (!thread) throw std::runtime_error(thread.error().message);
  return std::move(*thread);
}

void name_this_thread(const std::string& name) {
  constexpr std::size_t name_bytes_max = 15;
  pthread_setname_np(pthread_self(), name.substr(0, name_bytes_max).c_str());
}

}  // namespace meshmq::os
