#pragma once
// The replicated rows of dynamic security. docs/wire/control-v1.md has their format.

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "node/dynsec/directory.hpp"
#include "node/tables/lww_rows.hpp"

namespace meshmq::node::dynsec {

/// Stores the clients, groups and roles of dynamic security as replicated rows, and keeps the Directory up to
/// date with them. Any node may write, and the later write of a row wins. With one row for each entity, that
/// could restore rights that were withdrawn, in three ways.
///
/// First, two nodes may change one entity at the same time, so a small change gets a row for each property.
/// Second, a node may link to a group or role that was deleted and created again elsewhere, so links name a
/// generation, and those to an earlier one are dropped. Third, a node may read its bootstrap file before it
/// joins a cluster where the file's clients have long been changed or deleted. The rows of a file, called a
/// seed, therefore have their own keys, and edits override them whatever their age. Of several seeds, only
/// one applies.
///
/// Invariant: the directory depends only on the rows, not on the order in which they arrived.
///
/// For example, node A changes a client's password while node B adds the client to a group. They write
/// different rows, so both changes apply. If a new node then joins with a bootstrap file that has the old
/// password, the new password remains.
///
/// Thread rule: one owner.
class Table {
 public:
  /// Applies a row to rows() and replicates it.
  using Write = std::function<void(std::string_view key, std::string_view value, Now)>;

  Table(Directory& directory, Write write);
  Table(const Table&) = delete;
  Table& operator=(const Table&) = delete;

  LwwRows& rows() { return rows_; }
  const Directory& directory() const { return directory_; }
  /// Creates or changes an entity. Where possible, only the changed properties are written.
  void put(Kind kind, std::string_view name, const Entity& entity, Now now);
  void erase(Kind kind, std::string_view name, Now now);

  /// Whether a seed is complete, or anything was ever edited.
  bool is_initialized() const;
  /// Whether only a part of the seed is here.
  bool is_seeding() const { return !markers_.empty() && !is_initialized(); }
  /// These three functions load a bootstrap file, and are called in this order. `seed` is a hash of the file.
  void begin_seed(std::uint64_t seed, Now now);
  void put_seeded(std::uint64_t seed, const NamedEntity& one, Now now);
  void end_seed(std::uint64_t seed, Now now);
  /// Returns the seed that applies, or 0 if there is none.
  std::uint64_t seed() const { return seed_; }
  /// Whether that seed has an entity of this name.
  bool is_seeded(Kind kind, std::string_view name) const;
  /// If anything was ever edited, makes the current seed outrank those that a joining node brings.
  void defend_seed(Now now);

 private:
  /// A marker row records that a seed has reached a stage. Markers sort by stage and then by time, and the
  /// seed of the first one applies.
  enum class Stage : char { defended = '/', edited = '0', complete = '1', begun = '2' };

  bool has_reached(Stage stage) const;
  void mark(Stage stage, std::uint64_t seed, Now now);
  /// Replaces or deletes a whole entity, and deletes the rows of its properties.
  void edit(const std::string& id, std::string_view value, Now now);
  void changed(std::string_view key, std::string_view value);
  void choose_seed();
  /// Rebuilds an entity of the directory from its rows. `id` is the entity's kind and name.
  void refresh(std::string_view id);
  /// Returns the generation of a group or role, or 0 if it does not exist.
  std::uint32_t generation_of(Kind kind, std::string_view name) const;
  Entity with_generations(Entity entity, std::uint32_t own) const;
  void drop_stale_links(std::string_view id, Entity& entity);
  /// Rebuilds the entities whose links are affected by a changed generation of this group or role.
  void refresh_holders(Kind kind, std::string_view name);

  Directory& directory_;
  const Write write_;
  LwwRows rows_;
  std::set<std::string> markers_;
  /// Maps the ID of a group or role to the IDs of the entities whose links to it were dropped.
  std::map<std::string, std::set<std::string>> stale_holders_;
  std::uint64_t seed_ = 0;  ///< 0: none
};

}  // namespace meshmq::node::dynsec
