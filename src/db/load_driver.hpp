#pragma once
// Finds the driver of a database.

#include <string>
#include <string_view>

#include "db/driver.hpp"

namespace meshmq::db {

/// Loads `../lib/meshmq/NAME.so`, seen from the program, for good. Fails with what to install.
Result<const Driver*> load_driver(const std::string& name, std::string_view wanted_by);

}  // namespace meshmq::db
