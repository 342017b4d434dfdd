#include "node/dynsec/directory.hpp"

namespace meshmq::node::dynsec {

void Directory::set(Kind kind, std::string_view name, std::optional<Entity> entity) {
  auto& all = entities_.at(kind);
  const std::string key(name);
  const auto former = all.extract(key);
  if (!former && !entity) return;
  const bool matters = !former || !entity || !entity->grants_the_same(former.mapped());
  if (former) index(kind, key, former.mapped(), false);
  if (entity) index(kind, key, all.emplace(key, *std::move(entity)).first->second, true);
  if (matters && on_change) on_change(kind, key, !former);
}

void Directory::index(Kind holder, const std::string& name, const Entity& entity, bool adds) {
  for (const Kind kind : {Kind::role, Kind::group}) {
    for (const Link& link : entity.links(kind)) {
      const auto names = holders_.try_emplace({kind, link.name, holder}).first;
      if (adds) names->second.insert(name);
      if (!adds) names->second.erase(name);
      if (names->second.empty()) holders_.erase(names);
    }
  }
}

const Entity* Directory::find(Kind kind, std::string_view name) const {
  const auto& all = entities_.at(kind);
  const auto found = all.find(name);
  return found == all.end() ? nullptr : &found->second;
}

const Entity& Directory::defaults() const {
  const Entity* stored = find(Kind::setting, defaults_setting);
  return stored == nullptr ? initial_defaults_ : *stored;
}

std::string_view Directory::anonymous_group() const {
  const Entity* stored = find(Kind::setting, anonymous_setting);
  return stored == nullptr || stored->groups.empty() ? std::string_view() : stored->groups.front().name;
}

Cursor<Directory::Entry> Directory::scan(Kind kind) const {
  return {[this, kind, next = std::string()](Budget& budget, const Cursor<Entry>::Visit& visit) mutable {
            return scan_map(entities_.at(kind), next, budget,
                            [&](const std::string& name, const Entity& entity) {
                              budget.spend(entity.acls.size());
                              visit({name, &entity});
                            });
          },
          size(kind)};
}

const Directory::Names& Directory::holders(Kind kind, std::string_view name, Kind holder) const {
  const auto found = holders_.find({kind, std::string(name), holder});
  return found == holders_.end() ? nobody_ : found->second;
}

void Directory::add_users(Kind kind, std::string_view name, Names& users) const {
  if (kind == Kind::client || kind == Kind::setting) {
    users.emplace_hint(users.end(), kind == Kind::client ? name : "");
    return;
  }
  for (const Kind holder : {Kind::client, Kind::group, Kind::setting}) {
    // Groups do not nest.
    if (holder == kind) continue;
    for (const std::string& one : holders(kind, name, holder)) add_users(holder, one, users);
  }
}

}  // namespace meshmq::node::dynsec
