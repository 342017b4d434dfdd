#pragma once
// The tokens of a statement, and the first error in it.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/result.hpp"

namespace meshmq::rule {

struct Token {
  enum class Kind : std::uint8_t { end, name, keyword, quoted_name, string, number, symbol };
  Kind kind = Kind::end;
  std::string_view text{};  ///< without quotes
  std::size_t offset = 0;
};

/// After an error the current token is always the end, so a parser needs no checks of its own to finish.
class Lexer {
 public:
  explicit Lexer(std::string_view sql);

  const Token& peek() const { return token_; }
  Token take();
  /// Whether the current token is this symbol or this word, which is given in capitals.
  bool at(std::string_view text) const;
  /// Takes it if it is.
  bool accept(std::string_view text);
  void expect(std::string_view text);

  void refuse(std::size_t offset, std::string_view message, Errc code = Errc::invalid_argument);
  /// `expected <what>, found <the current token>`
  void expected(std::string_view what);
  const std::optional<Error>& error() const { return error_; }

 private:
  void advance();
  void skip_blanks_and_comments();
  void read_quoted();
  void read_number();
  void read_word(bool after_dot);
  void read_symbol();

  std::string_view sql_;
  std::size_t next_ = 0;
  Token token_;
  std::optional<Error> error_;
};

}  // namespace meshmq::rule
