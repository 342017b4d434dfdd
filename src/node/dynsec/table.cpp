#include "node/dynsec/table.hpp"

#include <utility>

#include "base/bytes.hpp"
#include "base/hash.hpp"
#include "node/dynsec/properties.hpp"

namespace meshmq::node::dynsec {

namespace {

// Rows are loaded and synchronized in this order, so a seeded row never applies before its edit.
constexpr char marker_row = '!';
constexpr char property_row = 'd';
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

/// The row with which the entity was created; nullptr if it does not exist.
const std::string* base_of(const LwwRows& rows, std::uint64_t seed, std::string_view id) {
  const std::string* value = rows.find(edited_row + std::string(id));
  if (value == nullptr) value = rows.find(seed_prefix(seed).append(id));
  return value == nullptr || *value == deleted_value ? nullptr : value;
}

/// It names the base, so that a late change to a deleted client does not apply to its successor.
std::string property_prefix(std::string_view id, std::string_view base) {
  std::string prefix(1, property_row);
  ByteWriter(prefix).bytes32(id);
  ByteWriter(prefix).u64(hash_bytes(base));
  return prefix;
}

/// A removed link needs more than a tombstone only if the base has it.
Properties changed_properties(const Entity& base, const Entity& before, const Entity& after) {
  const Properties original = properties_of(base);
  Properties changes = properties_of(after);
  for (const auto& [name, value] : properties_of(before)) {
    const auto [change, is_removed] = changes.emplace(name, original.contains(name) ? deleted_value : "");
    if (!is_removed && change->second == value) changes.erase(change);
  }
  return changes;
}

}  // namespace

Table::Table(Directory& directory, Write write) : directory_(directory), write_(std::move(write)) {
  rows_.on_change = std::bind_front(&Table::changed, this);
}

/// Only what has changed is written, so that a concurrent change of a membership on another node cannot undo
/// a deletion, a new password or the removal of another role.
void Table::put(Kind kind, std::string_view name, const Entity& entity, Now now) {
  // Each row makes every node decode the entity again.
  constexpr std::size_t changes_max = 256;
  const std::string id = id_of(kind, name);
  const std::string* base = base_of(rows_, seed_, id);
  if (base == nullptr || kind == Kind::setting) return edit(id, entity.encode(), now);
  const Properties changes = changed_properties(Entity::decode(*base), *directory_.find(kind, name), entity);
  if (changes.size() > changes_max) return edit(id, entity.encode(), now);
  const std::string prefix = property_prefix(id, *base);
  if (!has_reached(Stage::edited)) mark(Stage::edited, seed_, now);
  for (const auto& [property, value] : changes) write_(prefix + property, value, now);
}

void Table::erase(Kind kind, std::string_view name, Now now) {
  const std::string id = id_of(kind, name);
  edit(id, rows_.find(seed_prefix(seed_) + id) != nullptr ? deleted_value : "", now);
}

void Table::edit(const std::string& id, std::string_view value, Now now) {
  if (!has_reached(Stage::edited)) mark(Stage::edited, seed_, now);
  write_(edited_row + id, value, now);
  std::string of_any_base = property_prefix(id, "");
  of_any_base.resize(of_any_base.size() - sizeof(std::uint64_t));
  for (const auto& [key, unused] : all_rows(rows_.scan(of_any_base))) write_(key, "", now);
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
  if (key.starts_with(property_row)) return refresh(ByteReader(key.substr(1)).bytes32());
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
  const std::string* base = base_of(rows_, seed_, id);
  if (base == nullptr) return directory_.set(kind, id.substr(1), std::nullopt);
  const std::string prefix = property_prefix(id, *base);
  const auto changes = all_rows(rows_.scan(prefix));
  if (changes.empty()) return directory_.set(kind, id.substr(1), Entity::decode(*base));
  Properties properties = properties_of(Entity::decode(*base));
  for (const auto& [key, value] : changes) properties[std::string(key.substr(prefix.size()))] = value;
  std::erase_if(properties, [](const auto& property) { return property.second == deleted_value; });
  directory_.set(kind, id.substr(1), entity_of(properties));
}

}  // namespace meshmq::node::dynsec
