#pragma once
// Reads HOCON in the dialect of EMQX 5. It differs from the HOCON specification: unquoted text is limited to
// names and quantities, adjacent strings are joined without the blank, a number in a path selects an element
// of a list, `"""~` removes indentation, and substitutions never read the environment.

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "hocon/value.hpp"

namespace meshmq::hocon {

/// The limits of one document, with its includes and what its substitutions copy.
inline constexpr std::size_t megabytes_max = 16;
inline constexpr std::size_t values_max = 200'000;
inline constexpr std::size_t depth_max = 64;  ///< of values, includes and substitutions together
inline constexpr std::size_t includes_max = 256;

struct File {
  std::string path{};   ///< for origins and errors
  std::string bytes{};  ///< UTF-8 or UTF-16, with any line endings
};

/// Returns the file that `include "name"` in the file `from` means, or Errc::not_found.
using Includer = std::function<Result<File>(const std::string& name, const std::string& from)>;

/// Reads the files as one document, in which later values override earlier ones. The result is an object.
/// Errors begin with `path:line:`. Without an Includer, no included file exists.
Result<Value> read(std::span<const File> files, const Includer& includer = {});
Result<Value> read(const File& file, const Includer& includer = {});

/// The value of an environment variable: read as HOCON, or taken literally if it is none.
Value read_variable(std::string_view text, const std::string& origin);

}  // namespace meshmq::hocon
