#pragma once
// What a running node writes down for those who look for it.

#include <cstdint>
#include <string>

#include "base/result.hpp"
#include "config/contract/config.hpp"
#include "mesh/mesh.hpp"
#include "server/disk/data_dir.hpp"
#include "server/wiring/management.hpp"
#include "server/wiring/process_host.hpp"

namespace meshmq::server {

/// For the programs on this machine: config::RunFile.
Result<void> write_run_file(const DataDir& data, const config::Config& config, const mesh::Mesh& mesh);

/// For whoever let the system choose the ports. One JSON object: the port of each listener, of the API, and
/// of `dist_port` for other nodes.
Result<void> write_ports_file(const std::string& path, const config::Config& config, const ProcessHost& host,
                              const Management& management, std::uint16_t dist_port);

}  // namespace meshmq::server
