#include "node/dynsec/entity.hpp"

#include <algorithm>
#include <tuple>

#include "base/bytes.hpp"

namespace meshmq::node::dynsec {

namespace {

constexpr std::uint8_t entity_format = 1;

void read_acls(ByteReader& r, Entity& entity) {
  for (std::uint32_t left = r.u32(); left > 0 && r.ok(); --left) {
    entity.acls.push_back({static_cast<AclType>(r.u8()), std::string(r.bytes32()),
                           static_cast<std::int32_t>(r.u32()), r.u8() != 0});
    if (entity.acls.back().type <= AclType::unsubscribe_pattern) continue;
    entity.acls.pop_back();
    entity.disabled = true;
  }
  std::ranges::stable_sort(entity.acls, [](const Acl& a, const Acl& b) {
    return std::tie(a.type, b.priority) < std::tie(b.type, a.priority);
  });
}

/// Few entities have any, so they are optional.
void write_generations(ByteWriter& w, const Entity& entity) {
  const auto is_later = [](const Link& link) { return link.generation != 0; };
  if (entity.generation == 0 && std::ranges::none_of(entity.roles, is_later) &&
      std::ranges::none_of(entity.groups, is_later))
    return;
  w.u32(entity.generation);
  for (const Links* list : {&entity.roles, &entity.groups}) {
    for (const Link& link : *list) w.u32(link.generation);
  }
}

void read_generations(ByteReader& r, Entity& entity) {
  if (r.at_end()) return;
  entity.generation = r.u32();
  for (Links* list : {&entity.roles, &entity.groups}) {
    for (Link& link : *list) link.generation = r.u32();
  }
}

}  // namespace

bool Entity::grants_the_same(const Entity& other) const {
  const auto rights = [](const Entity& e) {
    return std::tie(e.client_id, e.password_hash, e.disabled, e.allows_wildcards, e.roles, e.groups, e.acls);
  };
  return rights(*this) == rights(other);
}

std::string Entity::encode() const {
  std::string bytes;
  ByteWriter w(bytes);
  w.u8(entity_format);
  for (const auto* text : {&text_name, &text_description}) {
    w.u8(text->has_value() ? 1 : 0);
    if (*text) w.bytes32(**text);
  }
  w.bytes32(client_id);
  w.bytes32(password_hash);
  w.u8(disabled ? 1 : 0);
  w.u8(allows_wildcards ? 1 : 0);
  for (const Links* list : {&roles, &groups}) {
    w.u32(static_cast<std::uint32_t>(list->size()));
    for (const Link& link : *list) {
      w.bytes32(link.name);
      w.u32(static_cast<std::uint32_t>(link.priority));
    }
  }
  w.u32(static_cast<std::uint32_t>(acls.size()));
  for (const Acl& acl : acls) {
    w.u8(static_cast<std::uint8_t>(acl.type));
    w.bytes32(acl.topic);
    w.u32(static_cast<std::uint32_t>(acl.priority));
    w.u8(acl.allow ? 1 : 0);
  }
  write_generations(w, *this);
  return bytes;
}

Entity Entity::decode(std::string_view bytes) {
  ByteReader r(bytes);
  if (r.u8() != entity_format) return {.disabled = true};
  Entity entity;
  for (auto* text : {&entity.text_name, &entity.text_description}) {
    if (r.u8() != 0) text->emplace(r.bytes32());
  }
  entity.client_id = r.bytes32();
  entity.password_hash = r.bytes32();
  entity.disabled = r.u8() != 0;
  entity.allows_wildcards = r.u8() != 0;
  for (Links* list : {&entity.roles, &entity.groups}) {
    for (std::uint32_t left = r.u32(); left > 0 && r.ok(); --left)
      list->push_back({std::string(r.bytes32()), static_cast<std::int32_t>(r.u32())});
  }
  read_acls(r, entity);
  read_generations(r, entity);
  if (!r.ok()) return {.disabled = true};
  sort_links(entity.roles);
  sort_links(entity.groups);
  return entity;
}

void sort_links(Links& links) {
  const auto precedes = [](const Link& a, const Link& b) {
    return std::tie(b.priority, a.name) < std::tie(a.priority, b.name);
  };
  if (!std::ranges::is_sorted(links, precedes)) std::ranges::sort(links, precedes);
}

const Link* find_link(const Links& links, std::string_view name) {
  const auto found = std::ranges::find(links, name, &Link::name);
  return found == links.end() ? nullptr : &*found;
}

Entity initial_defaults() {
  return {.acls = {{AclType::send},
                   {.type = AclType::receive, .allow = true},
                   {AclType::subscribe_pattern},
                   {.type = AclType::unsubscribe_pattern, .allow = true}}};
}

}  // namespace meshmq::node::dynsec
