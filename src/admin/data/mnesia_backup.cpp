#include "admin/data/mnesia_backup.hpp"

#include <fmt/format.h>

#include "base/bytes.hpp"

namespace meshmq::admin {

namespace {

using erldist::Term;

const Term& undefined_term() {
  static const Term undefined = Term::atom("undefined");
  return undefined;
}

Result<Term> read_logged_term(ByteReader& reader) {
  constexpr std::size_t size_with_md5 = 65528;
  const std::size_t size = reader.u32();
  const bool is_framed = reader.bytes(4) == "bWLA";
  // The digest covers only the size, which decoding verifies anyway.
  if (size >= size_with_md5) reader.bytes(16);
  std::string_view bytes = reader.bytes(size);
  if (!is_framed || !reader.ok()) return fail(Errc::malformed, "damaged or truncated");
  auto term = erldist::decode_term(bytes, mnesia_row_terms_max);
  if (term && !bytes.empty()) return fail(Errc::malformed, "damaged: the term is shorter than its frame");
  return term;
}

Result<Term> read_table_attributes(ByteReader& reader) {
  if (reader.bytes(8) != "\x01\x02\x03\x04\x63\x58\x4d\x0b" || !read_logged_term(reader))
    return fail(Errc::malformed, "not a complete Mnesia backup");
  const auto schema = read_logged_term(reader);
  if (!schema || !schema->is_tuple(3) || term_member(schema->items[2], "attributes").items.empty())
    return fail(Errc::malformed, "the table's schema is damaged or missing");
  return term_member(schema->items[2], "attributes");
}

}  // namespace

const Term& MnesiaRow::operator[](std::string_view attribute) const {
  for (std::size_t i = 0; i < attributes.items.size(); ++i) {
    if (attributes.items[i].is_atom(attribute)) return record.items[i + 1];
  }
  return undefined_term();
}

const Term& term_member(const Term& container, std::string_view key) {
  const bool is_map = container.kind == Term::Kind::map;
  for (std::size_t i = 0; i < container.items.size(); i += is_map ? 2 : 1) {
    const Term& item = container.items[i];
    if (is_map && item.is_atom(key)) return container.items[i + 1];
    if (!is_map && item.is_tuple(2) && item.items[0].is_atom(key)) return item.items[1];
  }
  return undefined_term();
}

Result<void> read_mnesia_backup(std::string_view bytes, const std::function<void(const MnesiaRow&)>& visit) {
  ByteReader reader(bytes);
  const auto attributes = read_table_attributes(reader);
  if (!attributes) return tl::unexpected(attributes.error());
  for (std::size_t number = 1; !reader.at_end(); ++number) {
    const auto record = read_logged_term(reader);
    if (!record) return fail(record.error().code, fmt::format("row {}: {}", number, record.error().message));
    if (!record->is_tuple(attributes->items.size() + 1))
      return fail(Errc::malformed, fmt::format("row {}: does not match the table's schema", number));
    visit({*attributes, *record});
  }
  return {};
}

}  // namespace meshmq::admin
