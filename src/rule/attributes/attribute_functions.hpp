#pragma once
// The functions of attribute expressions: those that SQL lacks or defines differently, then all of SQL's.

#include <cstddef>
#include <string_view>

#include "base/result.hpp"
#include "rule/runtime/function.hpp"

namespace meshmq::rule {

Result<const Function*> find_attribute_function(std::string_view name, std::size_t arguments);

/// Missing, null, or a string or array without content.
bool is_empty_value(const Value& value);

}  // namespace meshmq::rule
