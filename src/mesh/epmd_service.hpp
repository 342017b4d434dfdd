#pragma once
// Registers this node with the host's EPMD, or serves EPMD itself where none runs.

#include <cstdint>
#include <memory>
#include <string>

#include "base/log.hpp"
#include "base/result.hpp"
#include "mesh/mesh.hpp"

namespace boost::asio {
class io_context;
}

namespace meshmq::mesh {

/// Serves the EPMD port if it is free; otherwise registers there and keeps that connection. When the other
/// EPMD goes away, it retries both every two seconds, so one node of a host always serves.
/// Thread rule: the loop's thread.
class EpmdService {
 public:
  /// Of the options it takes `epmd_port` and `scarce_from`.
  EpmdService(boost::asio::io_context& io, const MeshOptions& options, std::string alive,
              std::uint16_t dist_port, Logger log);
  ~EpmdService();

  /// Blocks for a moment: the node's name must be ours before anything else starts. Fails if another node has
  /// it.
  Result<void> start();
  void stop();
  bool serving() const;
  /// This incarnation's number, assigned by the EPMD that registered it.
  std::uint32_t creation() const;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace meshmq::mesh
