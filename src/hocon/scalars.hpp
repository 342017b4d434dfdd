#pragma once
// Strings, numbers and unquoted words. Each function removes what it reads from the front of `rest`.

#include <string>
#include <string_view>

#include "base/result.hpp"
#include "hocon/value.hpp"

namespace meshmq::hocon {

/// The longest run of the characters that keys and words may have without quotes.
std::string_view take_word(std::string_view& rest);
/// `rest` begins with a quote.
Result<std::string> take_string(std::string_view& rest);
/// Any value but a list or an object. Errors have no place yet.
Result<Value> take_scalar(std::string_view& rest);

}  // namespace meshmq::hocon
