#pragma once
// The driver of Redis: one server, Sentinel, or a cluster. It needs no library and is part of the node.

#include "db/driver.hpp"

namespace meshmq::db {

/// A reply is one row, with a cell for each item.
const Driver& redis_driver();

/// The slot of a cluster that holds the key.
unsigned redis_slot(std::string_view key);

}  // namespace meshmq::db
