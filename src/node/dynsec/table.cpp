#include "node/dynsec/table.hpp"

#include <utility>

#include "base/bytes.hpp"

namespace meshmq::node::dynsec {

namespace {

// Rows are loaded and synchronized in this order, so a seeded row never applies before its edit.
constexpr char marker_row = '!';
constexpr char edited_row = 'e';
constexpr char seeded_row = 's';
constexpr std::size_t marker_bytes = 18;
/// Hides a seeded row for good, which a tombstone would not.
constexpr std::string_view deleted_value = "-";

std::string id_of(Kind kind, std::string_view name) {
  return static_cast<char>(kind) + std::string(name);
}

std::string seed_prefix(std::uint64_t seed) {
  std::string prefix(1, seeded_row);
  ByteWriter(prefix).u64(seed);
  return prefix;
}

}  // namespace

Table::Table(Directory& directory, Write write) : directory_(directory), write_(std::move(write)) {
  rows_.on_change = std::bind_front(&Table::changed, this);
}

void Table::put(Kind kind, std::string_view name, const Entity& entity, Now now) {
  edit(id_of(kind, name), entity.encode(), now);
}

void Table::erase(Kind kind, std::string_view name, Now now) {
  const std::string id = id_of(kind, name);
  edit(id, rows_.find(seed_prefix(seed_) + id) != nullptr ? deleted_value : "", now);
}

void Table::edit(const std::string& id, std::string_view value, Now now) {
  if (!has_reached(Stage::edited)) mark(Stage::edited, seed_, now);
  write_(edited_row + id, value, now);
}

bool Table::has_reached(Stage stage) const {
  return !markers_.empty() && (*markers_.begin())[1] <= static_cast<char>(stage);
}

bool Table::is_initialized() const {
  return has_reached(Stage::complete);
}

void Table::begin_seed(std::uint64_t seed, Now now) {
  mark(Stage::begun, seed, now);
}

void Table::put_seeded(std::uint64_t seed, const NamedEntity& one, Now now) {
  write_(seed_prefix(seed) + id_of(one.kind, one.name), one.entity.encode(), now);
}

void Table::end_seed(std::uint64_t seed, Now now) {
  mark(Stage::complete, seed, now);
}

void Table::mark(Stage stage, std::uint64_t seed, Now now) {
  std::string key{marker_row, static_cast<char>(stage)};
  ByteWriter(key).u64(static_cast<std::uint64_t>(now.wall));
  ByteWriter(key).u64(seed);
  write_(key, "1", now);
}

void Table::changed(std::string_view key, std::string_view value) {
  if (key.starts_with(edited_row)) return refresh(key.substr(1));
  if (const std::string prefix = seed_prefix(seed_); key.starts_with(prefix))
    return refresh(key.substr(prefix.size()));
  if (!key.starts_with(marker_row) || key.size() != marker_bytes) return;
  markers_.erase(std::string(key));
  if (!value.empty()) markers_.emplace(key);
  choose_seed();
}

void Table::choose_seed() {
  const std::uint64_t former = seed_;
  seed_ =
      markers_.empty() ? 0 : ByteReader(std::string_view(*markers_.begin()).substr(marker_bytes - 8)).u64();
  if (seed_ == former) return;
  for (const std::string& prefix : {seed_prefix(former), seed_prefix(seed_)}) {
    for (const auto& [key, value] : all_rows(rows_.scan(prefix))) refresh(key.substr(prefix.size()));
  }
}

void Table::refresh(std::string_view id) {
  const auto kind = static_cast<Kind>(id.empty() ? '\0' : id.front());
  if (kind != Kind::client && kind != Kind::group && kind != Kind::role && kind != Kind::setting) return;
  const std::string* value = rows_.find(edited_row + std::string(id));
  if (value == nullptr) value = rows_.find(seed_prefix(seed_).append(id));
  const bool exists = value != nullptr && *value != deleted_value;
  directory_.set(kind, id.substr(1), exists ? std::optional(Entity::decode(*value)) : std::nullopt);
}

}  // namespace meshmq::node::dynsec
