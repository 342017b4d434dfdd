#pragma once
// Turns the keys queue.<name>.* and stream.<name>.* into definitions.

#include <functional>
#include <map>
#include <string>

#include "config/contract/config.hpp"
#include "config/source/source.hpp"

namespace meshmq::config {

void read_queues_and_streams(
    const std::map<std::string, Setting>& settings, Config& config,
    const std::function<void(const std::string& key, std::string_view what)>& error_at);

}  // namespace meshmq::config
