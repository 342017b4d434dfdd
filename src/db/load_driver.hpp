#pragma once
// Finds the driver of a database.

#include <string>
#include <string_view>

#include "db/driver.hpp"

namespace meshmq::db {

/// Loads `../lib/meshmq/NAME.so`, seen from the program, for good. Fails with what to install.
Result<const Driver*> load_driver(const std::string& name, std::string_view wanted_by);

/// The CA certificates that the machine trusts, as the file that client libraries want.
std::string system_authorities();

}  // namespace meshmq::db
