#pragma once
// A cluster is backed up during moves, replays and transfers of dead letters, destroyed, and restored.

#include "sim/simulation.hpp"

namespace meshmq::sim {

/// Checks that sessions, a queue and a sink get every message that was acknowledged before the backup or
/// after the restore. The seed selects the partition mode, and whether the names change. Unless `holds`, each
/// node resumes writing right after its own checkpoint, which must lose messages.
Outcome run_backups(std::uint64_t seed, bool holds, bool verbose);

}  // namespace meshmq::sim
