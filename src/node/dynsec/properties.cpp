#include "node/dynsec/properties.hpp"

#include <utility>

namespace meshmq::node::dynsec {

Properties properties_of(const Entity& entity) {
  Properties all{{"a", Entity{.acls = entity.acls}.encode()},
                 {"d", Entity{.disabled = entity.disabled}.encode()},
                 {"i", Entity{.client_id = entity.client_id}.encode()},
                 {"p", Entity{.password_hash = entity.password_hash}.encode()},
                 {"t", Entity{entity.text_name, entity.text_description}.encode()},
                 {"w", Entity{.allows_wildcards = entity.allows_wildcards}.encode()}};
  for (const Link& link : entity.roles) all["r" + link.name] = Entity{.roles = {link}}.encode();
  for (const Link& link : entity.groups) all["g" + link.name] = Entity{.groups = {link}}.encode();
  return all;
}

Entity entity_of(const Properties& properties) {
  Entity entity;
  for (const auto& [name, value] : properties) {
    Entity part = Entity::decode(value);
    entity.disabled = entity.disabled || part.disabled || name.find_first_of("adiptwrg") != 0;
    entity.allows_wildcards = entity.allows_wildcards && part.allows_wildcards;
    entity.client_id += part.client_id;
    entity.password_hash += part.password_hash;
    entity.roles.insert(entity.roles.end(), part.roles.begin(), part.roles.end());
    entity.groups.insert(entity.groups.end(), part.groups.begin(), part.groups.end());
    if (!part.acls.empty()) entity.acls = std::move(part.acls);
    if (part.text_name) entity.text_name = part.text_name;
    if (part.text_description) entity.text_description = part.text_description;
  }
  sort_links(entity.roles);
  sort_links(entity.groups);
  return entity;
}

}  // namespace meshmq::node::dynsec
