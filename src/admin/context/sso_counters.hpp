#pragma once
// How the logins through an identity provider have ended on this node.

#include <cstdint>

namespace meshmq::admin {

struct SsoCounters {
  std::uint64_t succeeded = 0;
  std::uint64_t denied = 0;
  std::uint64_t invalid = 0;
  std::uint64_t failed = 0;
  std::uint64_t overloaded = 0;
};

}  // namespace meshmq::admin
