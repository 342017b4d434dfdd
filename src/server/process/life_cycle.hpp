#pragma once
// The verbs of `meshmq`: run a node in the foreground or background, stop it, query it. They return exit
// statuses.

#include <chrono>

#include "server/settings/options.hpp"

namespace meshmq::server {

/// How long a stop may take beyond cluster.handover_wait.
inline constexpr std::chrono::seconds stop_wait{60};

int run(const Options& options);

}  // namespace meshmq::server
