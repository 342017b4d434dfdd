#pragma once
// The verbs of `meshmq`: run a node in the foreground or background, stop it, query it. They return exit
// statuses.

#include "server/settings/options.hpp"

namespace meshmq::server {

int run(const Options& options);

}  // namespace meshmq::server
