#pragma once

#include "rule/actions/databases.hpp"

namespace meshmq::rule {

inline constexpr DatabaseKind redis_kind{"backend_redis", "redis", "server", 6379};

}  // namespace meshmq::rule
