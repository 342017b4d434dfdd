#pragma once

#include "rule/actions/databases.hpp"

namespace meshmq::rule {

inline constexpr DatabaseKind mongo_kind{"backend_mongo", "mongo", "server", 27017};

}  // namespace meshmq::rule
