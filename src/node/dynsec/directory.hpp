#pragma once
// The current entities of dynamic security, decoded and indexed.

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/cursor.hpp"
#include "node/dynsec/entity.hpp"

namespace meshmq::node::dynsec {

/// Thread rule: one owner.
class Directory {
 public:
  using Names = std::set<std::string, std::less<>>;
  /// Valid during the visit.
  using Entry = std::pair<std::string_view, const Entity*>;

  /// Called when an entity appears, disappears or grants something else.
  std::function<void(Kind, std::string_view name, bool is_new)> on_change;

  /// Nothing removes the entity. Links to it stay, and have no effect.
  void set(Kind kind, std::string_view name, std::optional<Entity> entity);

  const Entity* find(Kind kind, std::string_view name) const;
  const Entity& defaults() const;
  /// Empty if there is none.
  std::string_view anonymous_group() const;
  std::size_t size(Kind kind) const { return entities_.at(kind).size(); }
  /// In the order of their names.
  Cursor<Entry> scan(Kind kind) const;
  /// The entities of the kind `holder` that link to this group or role.
  const Names& holders(Kind kind, std::string_view name, Kind holder) const;
  /// Adds the users whose rights depend on the entity. An empty name stands for anonymous clients.
  void add_users(Kind kind, std::string_view name, Names& users) const;

 private:
  void index(Kind holder, const std::string& name, const Entity& entity, bool adds);

  std::map<Kind, std::map<std::string, Entity, std::less<>>> entities_{
      {Kind::client, {}}, {Kind::group, {}}, {Kind::role, {}}, {Kind::setting, {}}};
  std::map<std::tuple<Kind, std::string, Kind>, Names> holders_;
  const Names nobody_{};
  const Entity initial_defaults_ = initial_defaults();
};

}  // namespace meshmq::node::dynsec
