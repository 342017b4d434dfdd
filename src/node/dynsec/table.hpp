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

/// A node may read its bootstrap file before it joins a cluster, where the file's clients have long been
/// changed or deleted. Its rows would be the newer ones. So the rows of a file, a seed, have their own keys,
/// and edits override them whatever their age. Of several seeds, only one applies. Thread rule: one owner.
class Table {
 public:
  /// Applies a row to rows() and replicates it.
  using Write = std::function<void(std::string_view key, std::string_view value, Now)>;

  Table(Directory& directory, Write write);
  Table(const Table&) = delete;
  Table& operator=(const Table&) = delete;

  LwwRows& rows() { return rows_; }
  const Directory& directory() const { return directory_; }
  void put(Kind kind, std::string_view name, const Entity& entity, Now now);
  void erase(Kind kind, std::string_view name, Now now);

  /// Whether a seed is complete, or anything was ever edited.
  bool is_initialized() const;
  /// Whether only a part of the seed is here.
  bool is_seeding() const { return !markers_.empty() && !is_initialized(); }
  /// `seed` is a hash of the file.
  void begin_seed(std::uint64_t seed, Now now);
  void put_seeded(std::uint64_t seed, const NamedEntity& one, Now now);
  void end_seed(std::uint64_t seed, Now now);
  /// The seed that applies; 0: none.
  std::uint64_t seed() const { return seed_; }
  /// If anything was ever edited, this seed outranks those that a joining node brings.
  void defend_seed(Now now);

 private:
  /// The seed with the first marker applies: by stage, and then by time.
  enum class Stage : char { defended = '/', edited = '0', complete = '1', begun = '2' };

  bool has_reached(Stage stage) const;
  void mark(Stage stage, std::uint64_t seed, Now now);
  void edit(const std::string& id, std::string_view value, Now now);
  void changed(std::string_view key, std::string_view value);
  void choose_seed();
  /// `id` is an entity's kind and name.
  void refresh(std::string_view id);
  /// Of a group or role; 0 if it does not exist.
  std::uint32_t generation_of(Kind kind, std::string_view name) const;
  Entity with_generations(Entity entity, std::uint32_t own) const;
  void drop_stale_links(std::string_view id, Entity& entity);
  void refresh_holders(Kind kind, std::string_view name);

  Directory& directory_;
  const Write write_;
  LwwRows rows_;
  std::set<std::string> markers_;
  /// By the ID of a group or role: the IDs of the entities whose links to it were dropped.
  std::map<std::string, std::set<std::string>> stale_holders_;
  std::uint64_t seed_ = 0;  ///< 0: none
};

}  // namespace meshmq::node::dynsec
