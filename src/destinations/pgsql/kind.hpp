#pragma once

#include "rule/actions/databases.hpp"

namespace meshmq::rule {

inline constexpr DatabaseKind pgsql_kind{"backend_pgsql", "pgsql", "server", 5432, true};

}  // namespace meshmq::rule
