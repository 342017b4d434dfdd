#pragma once
// The resources that a database driver writes to. The fields of their records are a db::Write: the
// statement, or the driver's name if it has no statements, and then the values.

#include <cstdint>
#include <string_view>

#include "rule/contract/types.hpp"

namespace meshmq::rule {

struct DatabaseKind {
  std::string_view type{};
  std::string_view driver{};
  std::string_view servers_param{};
  std::uint16_t port = 0;
};
inline constexpr DatabaseKind pgsql_kind{"backend_pgsql", "pgsql", "server", 5432};
inline constexpr DatabaseKind mysql_kind{"backend_mysql", "mysql", "server", 3306};
inline constexpr DatabaseKind redis_kind{"backend_redis", "redis", "server", 6379};
inline constexpr DatabaseKind mongo_kind{"backend_mongo", "mongo", "server", 27017};
inline constexpr DatabaseKind kafka_kind{"bridge_kafka", "kafka", "servers", 9092};

ResourceType pgsql_type();
ResourceType mysql_type();
ResourceType redis_type();
ResourceType mongo_type();
ResourceType kafka_type();

}  // namespace meshmq::rule
