#pragma once
// The interface between the evaluator and an SQL function.

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <span>
#include <string_view>

#include "rule/runtime/input.hpp"
#include "rule/runtime/workspace.hpp"
#include "rule/sql/statement.hpp"

namespace meshmq::rule {

class Regex;

/// What functions keep from one evaluation to the next.
struct FunctionState {
  KvStore store{};
  /// Of the proc_dict functions. Nobody reports the end of a connection, so values age out: when the newer
  /// generation is full, the older one is dropped.
  std::array<KvStore, 2> connection_values{};
  std::size_t newer = 0;
  std::shared_ptr<const Regex> last_regex{};
};

struct Call {
  std::string_view name;
  std::span<const Value> args;  ///< of the types in the signature
  const Regex* regex;           ///< nullptr unless the pattern is a literal
  Dialect dialect;
  Input& input;
  const Environment& environment;
  Workspace& work;
  FunctionState& state;

  bool has(std::size_t index) const { return index < args.size(); }
  std::string_view text(std::size_t index, std::string_view otherwise = {}) const {
    return has(index) ? args[index].text() : otherwise;
  }
  std::int64_t integer(std::size_t index, std::int64_t otherwise = 0) const {
    return has(index) ? args[index].integer() : otherwise;
  }
  /// Which of the words the argument is; 0 if it is absent. Any other word is an error.
  std::size_t choice(std::size_t index, std::initializer_list<std::string_view> words) const;
  /// Fails with the function's name before the message. Returns a missing value.
  Value stop(std::string_view message) const;
};

struct Function {
  std::string_view name{};
  /// A letter for each argument: s string, r regular expression, i integer, n number, a array, m object (or
  /// its JSON), x anything. Those after `|` are optional; `*` stands for any number of further ones.
  std::string_view signature{};
  /// May return a value that owns its memory.
  Value (*run)(const Call& call) = nullptr;
  bool reads_births = false;  ///< Environment::births

  /// The letter of an argument.
  char type_of(std::size_t index) const {
    const std::size_t at = index < signature.find('|') ? index : index + 1;
    return at < signature.size() && signature[at] != '*' ? signature[at] : 'x';
  }
};

}  // namespace meshmq::rule
