#pragma once
// Replaces `${path}` by the value at that path, and joins values that were written side by side.

#include <cstddef>
#include <string>

#include "base/result.hpp"
#include "hocon/value.hpp"

namespace meshmq::hocon {

/// How much of the limits in reader.hpp a document has used.
class Budget {
 public:
  Result<void> spend(std::size_t values, std::size_t bytes, const std::string& origin);

 private:
  std::size_t values_ = 0;
  std::size_t bytes_ = 0;
};

/// Leaves no pending value in `root`.
Result<void> substitute(Value& root, Budget& budget);

}  // namespace meshmq::hocon
