#include "admin/dynsec/entity_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <set>

namespace meshmq::admin::dynsec {

namespace {

constexpr std::array<std::string_view, 6> acl_type_names = {"publishClientSend",  "publishClientReceive",
                                                            "subscribeLiteral",   "subscribePattern",
                                                            "unsubscribeLiteral", "unsubscribePattern"};

std::string_view type_name(AclType type) {
  return acl_type_names.at(static_cast<std::size_t>(type));
}

Json links_json(const Entity& entity, Kind kind) {
  return Json::array(entity.links(kind), [kind](const Link& link) {
    Members members{{terms(kind).key, link.name}};
    if (link.priority != -1) members.emplace_back("priority", link.priority);
    return Json::object(members);
  });
}

Json acl_json(const Acl& acl) {
  return Json::object({{"acltype", type_name(acl.type)},
                       {"topic", acl.topic},
                       {"priority", acl.priority},
                       {"allow", acl.allow}});
}

/// mosquitto skips what it cannot read, and looks up the last of equal literals.
std::vector<Acl> readable_acls(std::span<const boost::json::value> list) {
  std::vector<Acl> acls;
  std::map<std::string, std::size_t> literals;
  for (const boost::json::value& item : list) {
    auto acl = Fields(item).acl();
    if (!acl) continue;
    const std::size_t place = acl->type == AclType::subscribe_literal
                                  ? literals.emplace(acl->topic, acls.size()).first->second
                                  : acls.size();
    if (place == acls.size()) acls.emplace_back();
    acls[place] = *std::move(acl);
  }
  return acls;
}

}  // namespace

const Terms& terms(Kind kind) {
  static const Terms client{"client", "Client", "username", "Username"};
  static const Terms group{"group", "Group", "groupname", "Group name"};
  static const Terms role{"role", "Role", "rolename", "Role name"};
  if (kind == Kind::client) return client;
  return kind == Kind::group ? group : role;
}

bool is_same_word(std::string_view a, std::string_view b) {
  return std::ranges::equal(
      a, b, [](unsigned char x, unsigned char y) { return std::tolower(x) == std::tolower(y); });
}

const boost::json::value* Fields::find(std::string_view name) const {
  if (object_ == nullptr) return nullptr;
  for (const auto& member : *object_) {
    if (is_same_word(member.key(), name)) return &member.value();
  }
  return nullptr;
}

std::optional<std::string> Fields::text(std::string_view name) const {
  const auto* value = find(name);
  if (value == nullptr || !value->is_string()) return std::nullopt;
  return std::string(value->get_string());
}

std::int32_t Fields::integer(std::string_view name, std::int32_t otherwise) const {
  const auto* value = find(name);
  if (value == nullptr || !value->is_number()) return otherwise;
  return static_cast<std::int32_t>(std::clamp<double>(value->to_number<double>(), INT32_MIN, INT32_MAX));
}

std::optional<bool> Fields::flag(std::string_view name) const {
  const auto* value = find(name);
  return value != nullptr && value->is_bool() ? std::optional(value->get_bool()) : std::nullopt;
}

std::span<const boost::json::value> Fields::list(std::string_view name) const {
  if (!has_list(name)) return {};
  return {find(name)->get_array().data(), find(name)->get_array().size()};
}

Links Fields::links(Kind kind) const {
  Links found;
  std::set<std::string> seen;
  for (const boost::json::value& item : list(terms(kind).one + "s")) {
    const auto name = Fields(item).text(terms(kind).key);
    if (name && seen.insert(*name).second) found.push_back({*name, Fields(item).integer("priority", -1)});
  }
  return found;
}

Result<Acl> Fields::acl() const {
  const auto type = text("acltype");
  if (!type) return fail(Errc::invalid_argument, "Invalid/missing acltype");
  const auto* known =
      std::ranges::find_if(acl_type_names, [&](std::string_view name) { return is_same_word(name, *type); });
  if (known == acl_type_names.end()) return fail(Errc::invalid_argument, "Unknown acltype");
  const auto filter = text("topic");
  if (!filter) return fail(Errc::invalid_argument, "Invalid/missing topic");
  return Acl{static_cast<AclType>(known - acl_type_names.begin()), *filter, integer("priority", 0),
             flag("allow").value_or(false)};
}

void Fields::copy_to(Entity& entity, Kind kind) const {
  if (auto value = text("textname")) entity.text_name = std::move(value);
  if (auto value = text("textdescription")) entity.text_description = std::move(value);
  if (kind == Kind::client) entity.client_id = text("clientid").value_or(entity.client_id);
  if (kind != Kind::role) return;
  entity.allows_wildcards = flag("allowwildcardsubs").value_or(entity.allows_wildcards);
  if (has_list("acls")) entity.acls = readable_acls(list("acls"));
}

std::string_view default_name(AclType type) {
  return type_name(type).substr(0, type_name(type).find("Pattern"));
}

Members entity_members(Kind kind, std::string_view name, const Entity& entity) {
  Members members{{terms(kind).key, name}};
  if (!entity.client_id.empty()) members.emplace_back("clientid", entity.client_id);
  if (entity.text_name) members.emplace_back("textname", *entity.text_name);
  if (entity.text_description) members.emplace_back("textdescription", *entity.text_description);
  if (entity.disabled) members.emplace_back("disabled", true);
  if (!entity.allows_wildcards) members.emplace_back("allowwildcardsubs", false);
  if (kind == Kind::role) members.emplace_back("acls", Json::array(entity.acls, acl_json));
  if (kind != Kind::role) members.emplace_back("roles", links_json(entity, Kind::role));
  if (kind == Kind::client) members.emplace_back("groups", links_json(entity, Kind::group));
  return members;
}

Json defaults_json(const Entity& defaults) {
  Members members;
  for (const Acl& acl : defaults.acls) members.emplace_back(default_name(acl.type), acl.allow);
  return Json::object(members);
}

Result<void> check_limits(std::string_view name, const Entity& entity) {
  if (name.empty() || name.size() > node::dynsec::name_bytes_max)
    return fail(Errc::limit_exceeded,
                fmt::format("A name must be 1 to {} bytes long", node::dynsec::name_bytes_max));
  if (entity.acls.size() > node::dynsec::client_rules_max)
    return fail(Errc::limit_exceeded,
                fmt::format("A role can have at most {} ACLs", node::dynsec::client_rules_max));
  if (entity.encode().size() > node::dynsec::entity_bytes_max)
    return fail(Errc::limit_exceeded,
                fmt::format("An entry can have at most {} bytes", node::dynsec::entity_bytes_max));
  return {};
}

bool denies_unsubscribing(const Entity& entity) {
  return std::ranges::any_of(
      entity.acls, [](const Acl& acl) { return acl.type >= AclType::unsubscribe_literal && !acl.allow; });
}

}  // namespace meshmq::admin::dynsec
