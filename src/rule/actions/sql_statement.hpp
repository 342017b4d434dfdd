#pragma once
// The user's own SQL statement, whose placeholders become bound parameters.

#include <cstdint>
#include <string_view>

#include "rule/contract/types.hpp"

namespace meshmq::rule {

enum class SqlServer : std::uint8_t { pgsql, mysql };

/// `'${x}'` is the same as `${x}`. Elsewhere in quotes a placeholder cannot be bound, and is refused.
Result<RecordFormatPtr> compile_sql_statement(std::string_view sql, SqlServer server, Dialect dialect);

}  // namespace meshmq::rule
