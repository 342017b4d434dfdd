#pragma once
// Returns the disk space of a journal's deleted rows.

#include <atomic>
#include <cstdint>

namespace meshmq::store {

struct Rocks;

/// Compares what the files store with what is live, so a restart forgets nothing. If enough is dead, compacts
/// one range at a time, and blocks until that is done or `stopping` is set. An error stays with the database,
/// whose next write reports it.
void compact_journal(const Rocks& rocks, std::uint64_t live_body_bytes, const std::atomic<bool>& stopping);

}  // namespace meshmq::store
