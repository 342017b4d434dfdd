#pragma once
// The store's metadata about damage. Format on disk: docs/wire/store-v1.md.

#include "node/contract/store.hpp"

namespace meshmq::node {

/// The metadata area, next to those of the tables and sessions.
inline constexpr StoreArea about_store{2};
/// The store was damaged and has not been repaired. The value describes the damage, for operators.
inline constexpr const char* damage_note = "damaged";
/// The unreadable rows whose loss an operator has accepted, as u64 hashes.
inline constexpr const char* given_up_note = "given up";

}  // namespace meshmq::node
