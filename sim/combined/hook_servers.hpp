#pragma once
// A node's hook thread in the combined mode, with a server that is slow at times, and fails at times.

#include <functional>
#include <memory>
#include <string_view>

#include "sim/process.hpp"

namespace meshmq::sim {

/// The server removes it from topics. Nobody subscribes to it, so a message that bypasses the hook is lost.
inline constexpr std::string_view unhooked_prefix = "raw/";

/// The hooks live as long as the process. Their server fails only while `may_fail()`.
void attach_hook_server(Scheduler& scheduler, Random& random, const std::shared_ptr<Process>& process,
                        std::function<bool()> may_fail);

}  // namespace meshmq::sim
