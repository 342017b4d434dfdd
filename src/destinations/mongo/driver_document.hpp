#pragma once
// Converts the document of a record to BSON.

#include <bson/bson.h>

#include "db/driver.hpp"
#include "destinations/mongo/record.hpp"

namespace meshmq::db {

using Document = Owned<_bson_t, bson_destroy>;  // bson_t has an attribute that templates drop

inline Document without_literal_markers(bson_iter_t& field) {
  Document copy(bson_new());
  for (bool first = true; bson_iter_next(&field); first = false) {
    const char* const name = bson_iter_key(&field);
    if (bson_iter_t inner; bson_iter_recurse(&field, &inner)) {
      const auto append = BSON_ITER_HOLDS_ARRAY(&field) ? bson_append_array : bson_append_document;
      append(copy.get(), name, -1, without_literal_markers(inner).get());
    } else if (!first || name != rule::mongo_literal_marker) {
      bson_append_iter(copy.get(), name, -1, &field);
    }
  }
  return copy;
}

/// bson_new_from_json() would accept an array, and ignore what follows the first object.
inline Result<Document> document_of(std::string_view json) {
  constexpr std::size_t document_bytes_max = (16 << 20) - 64;
  const std::size_t start = json.find_first_not_of(" \t\r\n");
  if (start == json.npos || json[start] != '{') return fail(Errc::malformed, "expected a JSON object");
  json = json.substr(0, json.find_last_not_of(std::string_view(" \t\r\n\0", 5)) + 1);
  const Owned<bson_json_reader_t, bson_json_reader_destroy> reader(bson_json_data_reader_new(true, 0));
  bson_json_data_reader_ingest(reader.get(), reinterpret_cast<const std::uint8_t*>(json.data()), json.size());
  Document document(bson_new());
  bson_error_t error{0, 0, "incomplete JSON"};
  if (bson_json_reader_read(reader.get(), document.get(), &error) != 1)
    return fail(Errc::malformed, error.message);
  if (document->len > document_bytes_max) return fail(Errc::malformed, "it exceeds 16 MB");
  const Document further(bson_new());
  if (bson_json_reader_read(reader.get(), further.get(), &error) != 0)
    return fail(Errc::malformed, "text follows the JSON object");
  bson_iter_t top;
  if (json.find(rule::mongo_literal_marker) != json.npos && bson_iter_init(&top, document.get()))
    return without_literal_markers(top);
  return document;
}

}  // namespace meshmq::db
