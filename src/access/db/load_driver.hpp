#pragma once
// Finds the driver of a database.

#include <string>

#include "access/db/driver.hpp"

namespace meshmq::access::db {

/// Loads `../lib/meshmq/NAME.so`, seen from the program, for good. Fails with what to install.
Result<const Driver*> load_driver(const std::string& name);

}  // namespace meshmq::access::db
