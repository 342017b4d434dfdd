#include "node/dynsec/properties.hpp"

#include <algorithm>
#include <map>
#include <string_view>

namespace meshmq::node::dynsec {

namespace {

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

}  // namespace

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

}  // namespace meshmq::node::dynsec
