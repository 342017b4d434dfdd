#pragma once
// What a node copies, buffers or waits for after a fault.

#include <cstdint>
#include <string>

namespace meshmq::node {

struct RecoveryTask {
  /// The numbers are sent to other nodes.
  enum class Kind : std::uint8_t {
    buffering,    ///< hints wait for `peer`
    replaying,    ///< the sessions of `peer` run again, and get its hints
    replicating,  ///< a new replica is sent to `peer`
    promoting,    ///< the sessions of `peer` fail over to this node
    waiting,      ///< for `peer` to promote this node's sessions
    moving,       ///< long queues are copied to `peer`
  };

  Kind kind = Kind::buffering;
  std::string peer;
  std::uint64_t bytes = 0;     ///< that remain; 0 if that is unknown
  std::uint64_t sessions = 0;  ///< the same
  std::uint64_t bytes_done = 0;
  std::string node{};  ///< that has the task; set by RecoveryReports

  friend bool operator==(const RecoveryTask&, const RecoveryTask&) = default;
};

}  // namespace meshmq::node
