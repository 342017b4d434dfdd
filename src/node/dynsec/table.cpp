#include "node/dynsec/table.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "node/dynsec/entity.hpp"

namespace meshmq::node::dynsec {

namespace {

/// Every link and every ACL is a property of its own.
struct Property {
  std::string name;
  std::string value;  ///< an encoded entity that has only this property; empty: it was removed
};
using Properties = std::vector<Property>;

Properties properties_of(const Entity& entity) {
  Properties all{{"d", Entity{.disabled = entity.disabled}.encode()},
                 {"i", Entity{.client_id = entity.client_id}.encode()},
                 {"p", Entity{.password_hash = entity.password_hash}.encode()},
                 {"t", Entity{entity.text_name, entity.text_description}.encode()},
                 {"w", Entity{.allows_wildcards = entity.allows_wildcards}.encode()}};
  for (const Link& link : entity.roles) all.push_back({"r" + link.name, Entity{.roles = {link}}.encode()});
  for (const Link& link : entity.groups) all.push_back({"g" + link.name, Entity{.groups = {link}}.encode()});
  for (const Acl& acl : entity.acls)
    all.push_back(
        {std::string{'a', static_cast<char>(acl.type)} + acl.topic, Entity{.acls = {acl}}.encode()});
  return all;
}

Entity entity_of(const Properties& properties) {
  Entity entity;
  for (const auto& [name, value] : properties) {
    if (value.empty()) continue;
    const Entity part = Entity::decode(value);
    entity.disabled = entity.disabled || part.disabled || name.find_first_of("adiptwrg") != 0;
    entity.allows_wildcards = entity.allows_wildcards && part.allows_wildcards;
    entity.client_id += part.client_id;
    entity.password_hash += part.password_hash;
    entity.roles.insert(entity.roles.end(), part.roles.begin(), part.roles.end());
    entity.groups.insert(entity.groups.end(), part.groups.begin(), part.groups.end());
    entity.acls.insert(entity.acls.end(), part.acls.begin(), part.acls.end());
    if (part.text_name) entity.text_name = part.text_name;
    if (part.text_description) entity.text_description = part.text_description;
  }
  return Entity::decode(entity.encode());  // which sorts
}

std::map<std::string_view, std::string_view> values_by_name(const Properties& properties) {
  std::map<std::string_view, std::string_view> values;
  for (const Property& one : properties) values.emplace(one.name, one.value);
  return values;
}

/// The properties that differ. They do not express a new order of ACLs.
Properties changes_between(const Entity& before, const Entity& after) {
  const Properties former = properties_of(before);
  auto remaining = values_by_name(former);
  Properties changes;
  for (const Property& one : properties_of(after)) {
    const auto old = remaining.extract(one.name);
    if (!old || old.mapped() != one.value) changes.push_back(one);
  }
  for (const auto& [name, value] : remaining) changes.push_back({std::string(name), {}});
  // Disabling it again must outrank an enabling that this node has not heard of.
  if (changes.empty() && after.disabled) changes.push_back({"d", Entity{.disabled = true}.encode()});
  return changes;
}

/// Of ACLs with equal priorities, changed ones come last. An unreadable or unknown property disables the
/// entity.
Entity with_changes(const Entity& base, const Properties& changes) {
  if (changes.empty()) return base;
  Properties all = properties_of(base);
  const auto changed = values_by_name(changes);
  std::erase_if(all, [&](const Property& one) { return changed.contains(one.name); });
  all.insert(all.end(), changes.begin(), changes.end());
  Entity entity = entity_of(all);
  entity.generation = base.generation;
  return entity;
}

// Rows are loaded and synchronized in this order, so a seeded row never applies before its edit.
constexpr char marker_row = '!';
constexpr char property_row = 'd';
constexpr char edited_row = 'e';
constexpr char seeded_row = 's';
constexpr std::size_t marker_bytes = 18;
/// Hides a seeded row for good, which a tombstone would not. The entity's generation may follow.
constexpr std::string_view deleted_value = "-";

bool is_deletion(std::string_view value) {
  return value.starts_with(deleted_value) && value.size() < sizeof(std::uint64_t);
}

std::string id_of(Kind kind, std::string_view name) {
  return static_cast<char>(kind) + std::string(name);
}

std::string seed_prefix(std::uint64_t seed) {
  std::string prefix(1, seeded_row);
  ByteWriter(prefix).u64(seed);
  return prefix;
}

std::string property_prefix(std::string_view id) {
  std::string prefix(1, property_row);
  ByteWriter(prefix).bytes32(id);
  return prefix;
}

std::string versioned(std::uint64_t version, std::string_view value) {
  std::string bytes;
  ByteWriter(bytes).u64(version);
  return bytes.append(value);
}

/// An entity as it was written whole, and the changes since then.
struct StoredEntity {
  std::optional<std::string_view> base{};  ///< nothing: it does not exist
  Properties changes{};                    ///< oldest first
  std::uint64_t version = 0;               ///< the highest of its rows

  /// Follows the wall clock, which orders the commands of nodes that have not heard of each other.
  std::uint64_t next_version(Now now) {
    return version = std::max(version + 1, static_cast<std::uint64_t>(now.wall) * 1000);
  }
};

/// A change that is older than the base was meant for an earlier entity of the same name.
StoredEntity read_stored(const LwwRows& rows, std::uint64_t seed, std::string_view id) {
  StoredEntity stored;
  const std::string* edited = rows.find(edited_row + std::string(id));
  if (edited == nullptr) {
    if (const std::string* seeded = rows.find(seed_prefix(seed).append(id))) stored.base = *seeded;
  } else if (ByteReader r(*edited); !is_deletion(*edited)) {
    stored.version = r.u64();
    stored.base = r.rest();
  }
  const std::string prefix = property_prefix(id);
  std::multimap<std::uint64_t, Property> later;
  for (const auto& [key, value] : all_rows(rows.scan(prefix))) {
    ByteReader r(value);
    if (const std::uint64_t version = r.u64(); version > stored.version)
      later.emplace(version, Property{std::string(key.substr(prefix.size())), std::string(r.rest())});
  }
  for (auto& [version, change] : later) {
    stored.version = version;
    stored.changes.push_back(std::move(change));
  }
  return stored;
}

/// Of a group or role that is being created. A tombstone stays for as long as a member has not seen it, and
/// so could still link to the deleted one. Nodes that create it concurrently choose the same generation.
std::uint32_t next_generation(const LwwRows& rows, const std::string& id) {
  if (!rows.holds(edited_row + id)) return 0;
  const std::string* deletion = rows.find(edited_row + id);
  if (deletion == nullptr || *deletion == deleted_value) return 1;
  return ByteReader(std::string_view(*deletion).substr(deleted_value.size())).u32() + 1;
}

/// Several ACLs must change in one row, because their role could allow too much in between.
bool fit_rows(const Properties& changes, const Entity& before, const Entity& after) {
  const auto is_acl = [](const Property& one) { return one.name.starts_with('a'); };
  const auto fits_key = [](const Property& one) { return one.name.size() <= 2 * name_bytes_max; };
  return std::ranges::count_if(changes, is_acl) <= 1 && std::ranges::all_of(changes, fits_key) &&
         with_changes(before, changes).acls == Entity::decode(after.encode()).acls;
}

}  // namespace

Table::Table(Directory& directory, Write write) : directory_(directory), write_(std::move(write)) {
  rows_.on_change = std::bind_front(&Table::changed, this);
}

/// Only what has changed is written, so that a concurrent change of a membership on another node cannot undo
/// a deletion, a new password or the removal of another role.
void Table::put(Kind kind, std::string_view name, const Entity& wanted, Now now) {
  // Each row makes every node decode the entity again.
  constexpr std::size_t changes_max = 256;
  const std::string id = id_of(kind, name);
  StoredEntity stored = read_stored(rows_, seed_, id);
  const bool is_new_target = !stored.base && (kind == Kind::group || kind == Kind::role);
  const Entity entity =
      with_generations(wanted, is_new_target ? next_generation(rows_, id) : generation_of(kind, name));
  const auto replace = [&] { edit(id, versioned(stored.next_version(now), entity.encode()), now); };
  if (!stored.base || kind == Kind::setting) return replace();
  const Entity& before = *directory_.find(kind, name);
  const Properties changes = changes_between(before, entity);
  if (stored.changes.size() + changes.size() > changes_max || !fit_rows(changes, before, entity))
    return replace();
  if (!has_reached(Stage::edited)) mark(Stage::edited, seed_, now);
  for (const Property& change : changes)
    write_(property_prefix(id) + change.name, versioned(stored.next_version(now), change.value), now);
}

void Table::erase(Kind kind, std::string_view name, Now now) {
  const std::string id = id_of(kind, name);
  const std::uint32_t generation = generation_of(kind, name);
  std::string value(generation != 0 || is_seeded(kind, name) ? deleted_value : "");
  if (generation != 0) ByteWriter(value).u32(generation);
  edit(id, value, now);
}

std::uint32_t Table::generation_of(Kind kind, std::string_view name) const {
  const Entity* entity = directory_.find(kind, name);
  return entity == nullptr ? 0 : entity->generation;
}

Entity Table::with_generations(Entity entity, std::uint32_t own) const {
  entity.generation = own;
  for (const Kind kind : {Kind::role, Kind::group}) {
    for (Link& link : entity.links(kind))
      link.generation = std::max(link.generation, generation_of(kind, link.name));
  }
  return entity;
}

void Table::edit(const std::string& id, std::string_view value, Now now) {
  if (!has_reached(Stage::edited)) mark(Stage::edited, seed_, now);
  write_(edited_row + id, value, now);
  for (const auto& [key, unused] : all_rows(rows_.scan(property_prefix(id)))) write_(key, "", now);
}

bool Table::has_reached(Stage stage) const {
  return !markers_.empty() && (*markers_.begin())[1] <= static_cast<char>(stage);
}

bool Table::is_initialized() const {
  return has_reached(Stage::complete);
}

bool Table::is_seeded(Kind kind, std::string_view name) const {
  return rows_.find(seed_prefix(seed_) + id_of(kind, name)) != nullptr;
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

void Table::defend_seed(Now now) {
  if (has_reached(Stage::edited)) mark(Stage::defended, seed_, now);
}

void Table::mark(Stage stage, std::uint64_t seed, Now now) {
  std::string key{marker_row, static_cast<char>(stage)};
  // The joining node may have been joined itself, so the latest defense must come first.
  ByteWriter(key).u64(static_cast<std::uint64_t>(stage == Stage::defended ? ~now.wall : now.wall));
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
  const StoredEntity stored = read_stored(rows_, seed_, id);
  std::optional<Entity> entity;
  if (stored.base)
    drop_stale_links(id, entity.emplace(with_changes(Entity::decode(*stored.base), stored.changes)));
  const std::string_view name = id.substr(1);
  const std::uint32_t former = generation_of(kind, name);
  directory_.set(kind, name, std::move(entity));
  if (generation_of(kind, name) != former) refresh_holders(kind, name);
}

void Table::drop_stale_links(std::string_view id, Entity& entity) {
  for (const Kind kind : {Kind::role, Kind::group}) {
    std::erase_if(entity.links(kind), [&](const Link& link) {
      const bool is_stale = link.generation < generation_of(kind, link.name);
      if (is_stale) stale_holders_[id_of(kind, link.name)].emplace(id);
      return is_stale;
    });
  }
}

/// A generation can also fall, if an older entity wins. The result must not depend on the order of the rows.
void Table::refresh_holders(Kind kind, std::string_view name) {
  std::set<std::string> ids;
  if (auto stale = stale_holders_.extract(id_of(kind, name))) ids = std::move(stale.mapped());
  const std::uint32_t generation = generation_of(kind, name);
  for (const Kind holder : {Kind::client, Kind::group, Kind::setting}) {
    if (generation == 0) break;
    for (const std::string& one : directory_.holders(kind, name, holder)) {
      if (find_link(directory_.find(holder, one)->links(kind), name)->generation < generation)
        ids.insert(id_of(holder, one));
    }
  }
  for (const std::string& id : ids) refresh(id);
}

}  // namespace meshmq::node::dynsec
