#include "admin/dynsec/file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <map>

#include "admin/context/json_syntax.hpp"
#include "admin/dynsec/entity_json.hpp"
#include "base/hash.hpp"
#include "base/text.hpp"
#include "sasl/mosquitto_hash.hpp"

namespace meshmq::admin::dynsec {

namespace {

using node::dynsec::anonymous_setting;
using node::dynsec::defaults_setting;

Result<std::string> stored_hash(const Fields& client) {
  auto hash = client.text("encoded_password");
  if (!hash && client.find("password") == nullptr) return std::string();
  if (!hash)
    hash = fmt::format("$7${}${}${}", client.integer("iterations", 0), client.text("salt").value_or(""),
                       client.text("password").value_or(""));
  if (sasl::is_mosquitto_hash(*hash) || hash->starts_with("$argon2id$")) return *std::move(hash);
  return fail(Errc::malformed, "the password is not a hash of mosquitto");
}

Result<NamedEntity> read_entity(Kind kind, const Fields& fields) {
  NamedEntity one{kind, fields.text(terms(kind).key).value_or("")};
  if (one.name.empty()) return fail(Errc::malformed, terms(kind).key + " is missing");
  for (const std::string key : {"roles", "groups", "clients", "acls"}) {
    if (fields.find(key) != nullptr && !fields.has_list(key))
      return fail(Errc::malformed, key + " must be a list");
  }
  for (const boost::json::value& item : fields.list("acls")) {
    if (const auto acl = Fields(item).acl(); !acl) return tl::unexpected(acl.error());
  }
  if (fields.find("disabled") != nullptr && !fields.flag("disabled").has_value())
    return fail(Errc::malformed, "disabled must be true or false");
  fields.copy_to(one.entity, kind);
  one.entity.disabled = fields.flag("disabled").value_or(false);
  if (kind != Kind::role) one.entity.roles = fields.links(Kind::role);
  if (kind == Kind::client) {
    const auto hash = stored_hash(fields);
    if (!hash) return tl::unexpected(hash.error());
    one.entity.password_hash = *hash;
    one.entity.groups = fields.links(Kind::group);
  }
  return check_limits(one.name, one.entity).map([&] { return std::move(one); });
}

/// What the file does not mention is denied.
NamedEntity read_defaults(const Fields& parent) {
  const boost::json::value* flags = parent.find(defaults_setting);
  Entity defaults = node::dynsec::initial_defaults();
  for (Acl& acl : defaults.acls)
    acl.allow = flags != nullptr && Fields(*flags).flag(default_name(acl.type)).value_or(false);
  return {Kind::setting, std::string(defaults_setting), std::move(defaults)};
}

NamedEntity read_anonymous_group(const Fields& parent) {
  NamedEntity one{Kind::setting, std::string(anonymous_setting)};
  if (const std::string group = parent.text(anonymous_setting).value_or(""); !group.empty())
    one.entity.groups.push_back({group});
  return one;
}

/// The file lists the members in each group; the table has them in the clients' rows.
Result<void> read_lists(const Fields& root, File& file) {
  std::map<std::string, Links> memberships;
  for (const Kind kind : {Kind::role, Kind::group, Kind::client}) {
    const std::string key = terms(kind).one + "s";
    if (root.find(key) != nullptr && !root.has_list(key))
      return fail(Errc::malformed, key + " must be a list");
    std::size_t number = 0;
    for (const boost::json::value& item : root.list(key)) {
      ++number;
      auto one = read_entity(kind, Fields(item));
      if (!one)
        return fail(Errc::malformed, fmt::format("{}, entry {}: {}", key, number, one.error().message));
      for (const Link& member : kind == Kind::group ? Fields(item).links(Kind::client) : Links())
        memberships[member.name].push_back({one->name, member.priority});
      if (kind == Kind::client) one->entity.groups = memberships[one->name];
      file.entities.push_back(*std::move(one));
    }
  }
  return {};
}

Result<NamedEntity> read_row(const Fields& row) {
  if (row.find(defaults_setting) != nullptr) return read_defaults(row);
  if (row.find(anonymous_setting) != nullptr) return read_anonymous_group(row);
  if (row.find("rolename") != nullptr) return read_entity(Kind::role, row);
  return read_entity(row.find("groupname") != nullptr ? Kind::group : Kind::client, row);
}

/// Runs before the document is built, which takes some 50 bytes for each value.
Result<void> check_document(std::string_view text) {
  constexpr std::size_t values_of_small_file = 100'000;
  constexpr std::size_t bytes_per_value_min = 8;
  JsonSyntax syntax;
  boost::system::error_code error;
  const std::string_view valid = text.substr(0, syntax.write_some(text.data(), text.size(), error));
  if (error || !syntax.done() || valid.size() < text.size()) {
    const std::string why = error ? error.message() : syntax.done() ? "extra data" : "incomplete JSON";
    return fail(Errc::malformed,
                fmt::format("not valid JSON: {} at line {}, column {}", why,
                            std::ranges::count(valid, '\n') + 1, valid.size() - valid.rfind('\n')));
  }
  if (syntax.elements() > std::max(values_of_small_file, text.size() / bytes_per_value_min))
    return fail(Errc::malformed, "not a file of dynamic security: its values are too short to be entries");
  return {};
}

}  // namespace

Result<File> read_file(std::string_view bytes) {
  const std::string text = plain_text(bytes);
  if (const auto checked = check_document(text); !checked) return tl::unexpected(checked.error());
  boost::system::error_code error;
  const boost::json::value document = boost::json::parse(text, error);
  if (error) return fail(Errc::malformed, "not valid JSON: " + error.message());
  const Fields root(document);
  if (root.find("clients") == nullptr && root.find(defaults_setting) == nullptr)
    return fail(Errc::malformed,
                "not a file of dynamic security: it has neither clients nor defaultACLAccess");
  File file{{read_defaults(root)}, hash_bytes(bytes) | 1U};
  if (const auto read = read_lists(root, file); !read) return tl::unexpected(read.error());
  if (root.text(anonymous_setting)) file.entities.push_back(read_anonymous_group(root));
  if (std::ranges::any_of(file.entities, denies_unsubscribing, &NamedEntity::entity))
    file.warnings.emplace_back(unsubscribe_warning);
  return file;
}

Jobs::Step seeding(node::dynsec::Table& table, File file) {
  return [&table, seed = file.hash, rows = cursor_over(std::move(file.entities)), begun = false](
             Budget& budget, Now now) mutable {
    if (table.is_initialized()) return true;
    if (!std::exchange(begun, true)) table.begin_seed(seed, now);
    const bool complete = rows.advance(budget, [&](const NamedEntity& one) {
      table.put_seeded(seed, one, now);
      budget.spend(Budget::heavy_row + one.entity.acls.size());
    });
    if (complete) table.end_seed(seed, now);
    return complete;
  };
}

Cursor<NamedEntity> scan_for_export(const Directory& directory) {
  std::vector<Cursor<NamedEntity>> parts;
  for (const Kind kind : {Kind::role, Kind::group, Kind::setting, Kind::client}) {
    parts.push_back(transformed<NamedEntity>(directory.scan(kind), [kind](const Directory::Entry& entry) {
      return NamedEntity{kind, std::string(entry.first), *entry.second};
    }));
  }
  return chained(std::move(parts));
}

Json export_row(const NamedEntity& one) {
  const auto& [kind, name, entity] = one;
  if (kind == Kind::setting && name == defaults_setting) return Json::object({{name, defaults_json(entity)}});
  if (kind == Kind::setting)
    return Json::object({{name, entity.groups.empty() ? "" : entity.groups.front().name}});
  Members members = entity_members(kind, name, entity);
  if (!entity.password_hash.empty()) members.emplace_back("encoded_password", entity.password_hash);
  return Json::object(members);
}

Result<NamedEntity> parse_export_row(const boost::json::value& row) {
  return read_row(Fields(row));
}

}  // namespace meshmq::admin::dynsec
