#pragma once

#include "rule/actions/databases.hpp"

namespace meshmq::rule {

inline constexpr DatabaseKind mysql_kind{"backend_mysql", "mysql", "server", 3306, true};

}  // namespace meshmq::rule
