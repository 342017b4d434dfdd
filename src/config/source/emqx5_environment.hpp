#pragma once
// Variables of EMQX 5 that restrict access or form the cluster. Each is applied or reported as unsupported.

#include <span>
#include <string>
#include <vector>

#include "config/source/source.hpp"

namespace meshmq::config {

struct Emqx5Settings {
  std::vector<Setting> applied;          ///< with MeshMQ's keys
  std::vector<Setting> rest;             ///< left to the rules for EMQ X 4, the unsupported ones included
  std::vector<std::string> unsupported;  ///< origins
};

/// `settings` come from variables EMQX_..., with their keys in lower case.
Emqx5Settings take_emqx5_settings(std::span<const Setting> settings);

}  // namespace meshmq::config
