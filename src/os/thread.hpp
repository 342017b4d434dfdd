#pragma once
// Starts the threads of a node: each has a name, and leaves asynchronous signals to the main thread.

#include <functional>
#include <string>
#include <thread>

#include "base/result.hpp"

namespace meshmq::os {

/// Linux shows the first 15 bytes of `name`. Fails if the process has reached a limit on tasks or memory.
Result<std::thread> start_thread(const std::string& name, std::function<void()> body);

/// For a thread without which a node cannot start. Throws std::runtime_error where start_thread() fails.
std::thread start_required_thread(const std::string& name, std::function<void()> body);

/// Names the calling thread, if a library has started it.
void name_this_thread(const std::string& name);

}  // namespace meshmq::os
