#pragma once
// Reads a few rows of a database without changing any of its files.

#include <map>
#include <span>
#include <string>

#include "base/result.hpp"

namespace meshmq::store {

struct Peeked {
  std::string owner;
  std::map<std::string, std::string> rows;
};

/// The rows of StoreArea::rows whose keys begin with one of the prefixes. Another process may have the
/// database open. Of a damaged database, it returns what is readable. It starts threads that never end.
Result<Peeked> peek(const std::string& path, std::span<const std::string> prefixes);

}  // namespace meshmq::store
