#include "rule/contract/record.hpp"

#include "base/bytes.hpp"
#include "base/hash.hpp"

namespace meshmq::rule {

namespace {

constexpr std::uint8_t record_version = 1;

enum class NoteTag : std::uint8_t { revision = 1, values, source, nanos, identity, error, description };

constexpr std::pair<NoteTag, std::string_view RecordNotes::*> text_notes[] = {
    {NoteTag::revision, &RecordNotes::revision},
    {NoteTag::values, &RecordNotes::values},
    {NoteTag::source, &RecordNotes::source},
    {NoteTag::error, &RecordNotes::error},
    {NoteTag::description, &RecordNotes::description}};

}  // namespace

RecordNotes RecordNotes::of(const mqtt::Message& message) {
  RecordNotes notes;
  for (ByteReader all(message.properties()); !all.at_end();) {
    const auto tag = static_cast<NoteTag>(all.u8());
    ByteReader note(all.bytes(all.varint()));
    if (!all.ok()) return {};
    if (tag == NoteTag::nanos) notes.nanos = note.u32();
    if (tag == NoteTag::identity) notes.identity = Identity{note.u64(), note.time()};
    for (const auto& [known, member] : text_notes) {
      if (tag == known) notes.*member = note.rest();
    }
  }
  return notes;
}

void RecordNotes::write(std::string& out) const {
  ByteWriter writer(out);
  const auto begin = [&](NoteTag tag, std::size_t size) {
    writer.u8(static_cast<std::uint8_t>(tag));
    writer.varint(size);
  };
  for (const auto& [tag, member] : text_notes) {
    if ((this->*member).empty()) continue;
    begin(tag, (this->*member).size());
    writer.bytes(this->*member);
  }
  if (nanos) {
    begin(NoteTag::nanos, sizeof(std::uint32_t));
    writer.u32(*nanos);
  }
  if (identity) {
    begin(NoteTag::identity, 2 * sizeof(std::uint64_t));
    writer.u64(identity->id);
    writer.u64(static_cast<std::uint64_t>(identity->created_at));
  }
}

std::uint64_t action_key(const mqtt::Message& record) {
  ByteReader reader(record.payload());
  (void)reader.u8();
  const std::string_view rule_id = reader.bytes(reader.varint() - 1);
  return hash_bytes(reader.bytes(reader.varint() - 1), hash_bytes(rule_id));
}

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
  const RecordNotes notes = RecordNotes::of(message);
  id = notes.identity ? notes.identity->id : message.id();
  key = message.publisher();
  created_at = notes.identity ? notes.identity->created_at : message.created_at();
  nanos = static_cast<std::uint32_t>((notes.nanos ? *notes.nanos : id) % 1'000'000);
  rule_id = next().value_or("");
  action_id = next().value_or("");
  columns = next().value_or("");
  fields.clear();
  while (reader.ok() && !reader.at_end()) fields.push_back(next());
  return reader.ok();
}

}  // namespace meshmq::rule
