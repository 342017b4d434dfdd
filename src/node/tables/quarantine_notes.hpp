#pragma once
// What the store says of itself. Form on disk: docs/wire/store-v1.md.

#include "node/contract/store.hpp"

namespace meshmq::node {

/// The area beside those of the tables and sessions.
inline constexpr StoreArea about_store{2};
/// The store was damaged, and has not been whole again since; the value says how, for operators.
inline constexpr const char* damage_note = "damaged";
/// Rows that cannot be read and that an operator has given up: their hashes, u64 each.
inline constexpr const char* given_up_note = "given up";

}  // namespace meshmq::node
