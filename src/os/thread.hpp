#pragma once
// Starts the threads of a node: each has a name, and leaves asynchronous signals to the main thread.

#include <functional>
#include <string>
#include <thread>

#include "base/result.hpp"

namespace meshmq::os {

/// Linux shows the first 15 bytes of `name`. Fails if the process has reached a limit on tasks or memory.
Result<std::thread> start_thread(const std::string& name, std::function<void()> body);

/// For a thread without which a node cannot start: a failure ends the process.
std::thread start_required_thread(const std::string& name, std::function<void()> body);

/// Prints the error and exits with status 1.
[[noreturn]] void exit_for_lack_of_threads(const Error& error);

/// Runs a library call that starts threads and throws if it cannot. The threads inherit `name`.
Result<void> start_library_threads(const std::string& name, const std::function<void()>& call);

/// Names the calling thread, if a library has started it.
void name_this_thread(const std::string& name);

}  // namespace meshmq::os
