#pragma once
// Shared tables are written while a node is lost for good, or while the links are narrow.

#include "sim/simulation.hpp"

namespace meshmq::sim {

/// What a run does without, to show that its checks can fail.
struct TableDefects {
  bool no_second_copy = false;   ///< cluster.forward_ack = off
  bool no_flow_control = false;  ///< bulk data has no budget
};

/// Odd seeds lose a node: every acknowledged retained change, delayed message, user and kick must remain in
/// effect on the others. Even seeds limit the links: no bulk data may cost a node its lease.
Outcome run_tables(std::uint64_t seed, TableDefects defects, bool verbose);

}  // namespace meshmq::sim
