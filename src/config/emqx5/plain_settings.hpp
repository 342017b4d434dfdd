#pragma once
// The settings of EMQX 5 that are exactly one key of MeshMQ, which /api/v5 can therefore read and write.

#include <map>
#include <string>

#include "base/result.hpp"
#include "hocon/value.hpp"

namespace meshmq::config::emqx5 {

/// MeshMQ's key by EMQX's path, such as `zone.external.max_inflight` for `mqtt.max_inflight`.
const std::map<std::string, std::string>& plain_settings();

/// The values of `tree` in MeshMQ's spelling, by EMQX's path. Fails if it has any other setting.
Result<std::map<std::string, std::string>> read_plain_settings(const hocon::Value& tree);

}  // namespace meshmq::config::emqx5
