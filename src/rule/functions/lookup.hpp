#pragma once
// What the parser asks of the SQL functions.

#include <cstddef>
#include <memory>
#include <string_view>

#include "base/result.hpp"
#include "rule/runtime/function.hpp"

namespace meshmq::rule {

/// Fails if there is no such function, or if it takes another number of arguments.
Result<const Function*> find_function(std::string_view name, std::size_t arguments);
Result<std::shared_ptr<const Regex>> compile_regex(std::string_view pattern);

}  // namespace meshmq::rule
