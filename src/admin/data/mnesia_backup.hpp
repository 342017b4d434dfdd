#pragma once
// The backup file of one Mnesia table: a log of Erlang terms with a header, the schema, and the rows.

#include <cstddef>
#include <functional>
#include <string_view>

#include "base/result.hpp"
#include "erldist/term.hpp"

namespace meshmq::admin {

/// A decoded term is far larger than its encoding, so the size of a file alone does not bound the memory.
inline constexpr std::size_t mnesia_row_terms_max = 1'000'000;

struct MnesiaRow {
  const erldist::Term& attributes;
  const erldist::Term& record;

  /// The atom `undefined` if the table has no such attribute.
  const erldist::Term& operator[](std::string_view attribute) const;
};

/// The value in a map, or in a list of pairs, whose key is this atom; the atom `undefined` if there is none.
const erldist::Term& term_member(const erldist::Term& container, std::string_view key);

/// Fails if the file is damaged, possibly after `visit` has seen some rows.
Result<void> read_mnesia_backup(std::string_view bytes, const std::function<void(const MnesiaRow&)>& visit);

}  // namespace meshmq::admin
