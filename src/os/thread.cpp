#include "os/thread.hpp"

#include <fmt/format.h>
#include <pthread.h>

#include <array>
#include <csignal>
#include <cstdlib>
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

constexpr std::size_t name_bytes_max = 15;

tl::unexpected<Error> cannot_start(const std::string& name, const std::exception& error) {
  return fail(Errc::io, fmt::format("cannot start the thread {}: {} (check ulimit -u, TasksMax or the "
                                    "container's PID limit)",
                                    name, error.what()));
}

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
    return cannot_start(name, error);
  }
}

std::thread start_required_thread(const std::string& name, std::function<void()> body) {
  auto thread = start_thread(name, std::move(body));
  if (!thread) exit_for_lack_of_threads(thread.error());
  return std::move(*thread);
}

void exit_for_lack_of_threads(const Error& error) {
  fmt::print(stderr, "Error: {}\n", error.message);
  // Other threads are running, so static destructors must not.
  std::_Exit(EXIT_FAILURE);
}

Result<void> start_library_threads(const std::string& name, const std::function<void()>& call) {
  std::array<char, name_bytes_max + 1> own_name{};
  pthread_getname_np(pthread_self(), own_name.data(), own_name.size());
  name_this_thread(name);
  Result<void> result;
  try {
    const SignalsBlocked blocked;
    call();
  } catch (const std::runtime_error& error) {
    result = cannot_start(name, error);
  }
  name_this_thread(own_name.data());
  return result;
}

void name_this_thread(const std::string& name) {
  pthread_setname_np(pthread_self(), name.substr(0, name_bytes_max).c_str());
}

}  // namespace meshmq::os
