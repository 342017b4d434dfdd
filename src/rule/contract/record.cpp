#include "rule/contract/record.hpp"

#include "base/bytes.hpp"

namespace meshmq::rule {

namespace {

constexpr std::uint8_t record_version = 1;

}  // namespace

RecordWriter::RecordWriter(std::string& out, std::string_view rule_id, std::string_view action_id,
                           std::string_view columns)
    : out_(out) {
  ByteWriter(out_).u8(record_version);
  add(rule_id);
  add(action_id);
  add(columns);
}

void RecordWriter::add(std::string_view field) {
  ByteWriter writer(out_);
  writer.varint(field.size() + 1);
  writer.bytes(field);
}

void RecordWriter::add_null() {
  ByteWriter(out_).varint(0);
}

bool Record::decode(const mqtt::Message& message) {
  ByteReader reader(message.payload());
  if (reader.u8() != record_version) return false;
  const auto next = [&]() -> std::optional<std::string_view> {
    const std::uint64_t size = reader.varint();
    if (size == 0) return std::nullopt;
    return reader.bytes(size - 1);
  };
  id = message.id();
  key = message.publisher();
  created_at = message.created_at();
  rule_id = next().value_or("");
  action_id = next().value_or("");
  columns = next().value_or("");
  fields.clear();
  while (reader.ok() && !reader.at_end()) fields.push_back(next());
  return reader.ok();
}

}  // namespace meshmq::rule
