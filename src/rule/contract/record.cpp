#include "rule/contract/record.hpp"

#include "base/bytes.hpp"
#include "base/hash.hpp"

namespace meshmq::rule {

namespace {

constexpr std::uint8_t record_version = 1;

enum class NoteTag : std::uint8_t {
  revision = 1,
  values,
  source,
  nanos,
  identity,
  error,
  description,
  order,
  generation
};

constexpr std::pair<NoteTag, std::string_view RecordNotes::*> text_notes[] = {
    {NoteTag::revision, &RecordNotes::revision},
    {NoteTag::values, &RecordNotes::values},
    {NoteTag::source, &RecordNotes::source},
    {NoteTag::error, &RecordNotes::error},
    {NoteTag::description, &RecordNotes::description}};

void read_note(NoteTag tag, ByteReader note, RecordNotes& notes) {
  switch (tag) {
    case NoteTag::revision:
      notes.revision = note.rest();
      break;
    case NoteTag::values:
      notes.values = note.rest();
      break;
    case NoteTag::source:
      notes.source = note.rest();
      break;
    case NoteTag::nanos:
      notes.nanos = note.u32();
      break;
    case NoteTag::identity:
      notes.identity = RecordNotes::Identity{note.u64(), note.time()};
      break;
    case NoteTag::error:
      notes.error = note.rest();
      break;
    case NoteTag::description:
      notes.description = note.rest();
      break;
    case NoteTag::generation:
      notes.generation = note.u8();
      break;
    case NoteTag::order:
      notes.order = note.u64();
      break;
  }
}

}  // namespace

RecordNotes RecordNotes::of(const mqtt::Message& message) {
  RecordNotes notes;
  for (ByteReader all(message.properties()); !all.at_end();) {
    const auto tag = static_cast<NoteTag>(all.u8());
    ByteReader note(all.bytes(all.varint()));
    if (!all.ok()) return {};
    read_note(tag, note, notes);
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
  if (generation != 0) {
    begin(NoteTag::generation, 1);
    writer.u8(generation);
  }
  if (order) {
    begin(NoteTag::order, sizeof(std::uint64_t));
    writer.u64(*order);
  }
  if (identity) {
    begin(NoteTag::identity, 2 * sizeof(std::uint64_t));
    writer.u64(identity->id);
    writer.u64(static_cast<std::uint64_t>(identity->created_at));
  }
}

std::uint64_t order_of(const mqtt::Message& record) {
  return RecordNotes::of(record).order.value_or(hash_bytes(record.publisher()));
}

std::string_view action_prefix(const mqtt::Message& record) {
  ByteReader reader(record.payload());
  if (reader.u8() != record_version) return {};
  (void)reader.bytes(reader.varint() - 1);
  (void)reader.bytes(reader.varint() - 1);
  return record.payload().substr(0, reader.ok() ? record.payload().size() - reader.rest().size() : 0);
}

std::uint64_t action_key(const mqtt::Message& record) {
  return hash_bytes(action_prefix(record));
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
  order = notes.order;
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
