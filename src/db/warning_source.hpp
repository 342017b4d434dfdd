#pragma once
// How a built-in driver reports a server's setting that works, but puts records at risk.

#include <string_view>

namespace meshmq::db {

/// An optional second base of a Connection. Thread rule: that of the Connection.
class WarningSource {
 public:
  virtual ~WarningSource() = default;
  /// As of the last write; empty if there is none.
  virtual std::string_view warning() const = 0;
};

}  // namespace meshmq::db
