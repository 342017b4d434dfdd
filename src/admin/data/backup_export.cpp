#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "admin/context/accounts.hpp"
#include "admin/context/acl_json.hpp"
#include "admin/context/formats.hpp"
#include "admin/data/backup.hpp"
#include "admin/data/rule_data.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/base64.hpp"

namespace meshmq::admin {

namespace {

using node::Subject;
using node::SubjectKind;
using sasl::to_base64;

Json bans(Context& context, Now now) {
  return Json::array(context.control.access().tables().bans(now), [](const auto& ban) {
    const auto& [subject, row] = ban;
    return Json::object({{"who", Json::object({{std::string(to_string(subject.kind)), subject.name}})},
                         {"by", row.by},
                         {"reason", row.reason},
                         {"at", row.at_s},
                         {"until", row.until_s == 0 ? Json("infinity") : Json(row.until_s)}});
  });
}

/// Viewers have sections of their own, which a version without roles does not import.
template <class Accounts>
Accounts with_role(Accounts accounts, node::Role role) {
  std::erase_if(accounts, [&](const auto& item) { return item.second.role != role; });
  return accounts;
}

/// Only stored applications; the configured one is not exported.
Json applications(Context& context, node::Role role) {
  return Json::array(
      with_role(context.control.access().accounts().applications(), role), [](const auto& item) {
        const auto& [id, app] = item;
        return Json::object({{"id", id},
                             {app.hashed ? "secret_hash" : "secret", app.secret},
                             {"name", app.name},
                             {"desc", app.description},
                             {"status", app.enabled},
                             {"expired", app.expires_s == 0 ? Json("undefined") : Json(app.expires_s)}});
      });
}

Json administrators(Context& context, node::Role role) {
  return Json::array(
      with_role(context.control.access().accounts().administrators(), role), [](const auto& item) {
        return Json::object(
            {{"username", item.first}, {"password_hash", item.second.hash}, {"tags", item.second.tags}});
      });
}

Json users(Context& context) {
  std::vector<Json> rows;
  for (const SubjectKind kind : {SubjectKind::client_id, SubjectKind::username}) {
    for (const auto& [name, row] : context.control.access().tables().users(kind)) {
      rows.push_back(Json::object({{"login", name},
                                   {"type", std::string(to_string(kind))},
                                   {"password_hash", row.hash},
                                   {"superuser", row.superuser},
                                   {"created_at", row.created_at}}));
    }
  }
  return Json::array(rows);
}

Json scram_users(Context& context) {
  std::vector<Json> rows;
  for (const sasl::Digest digest : {sasl::Digest::sha256, sasl::Digest::sha512}) {
    for (const auto& [name, row] : context.control.access().tables().scram_users(digest)) {
      rows.push_back(Json::object({{"username", name},
                                   {"mechanism", std::string(sasl::scram_mechanism(digest))},
                                   {"salt", to_base64(row.verifier.salt)},
                                   {"iterations", row.verifier.iterations},
                                   {"stored_key", to_base64(row.verifier.stored_key)},
                                   {"server_key", to_base64(row.verifier.server_key)},
                                   {"created_at", row.created_at}}));
    }
  }
  return Json::array(rows);
}

Json rules(Context& context) {
  std::vector<Json> rows;
  for (const SubjectKind kind : {SubjectKind::client_id, SubjectKind::username, SubjectKind::everybody}) {
    for (const auto& [key, row] : context.control.access().tables().rules(kind)) {
      std::vector<std::pair<std::string, Json>> members;
      const bool all = kind == SubjectKind::everybody;
      members.emplace_back("type", all ? "all" : std::string(to_string(kind)));
      if (!all) members.emplace_back("type_value", key.subject.name);
      members.emplace_back("topic", key.topic);
      members.emplace_back("action", std::string(action_word(row.action)));
      members.emplace_back("access", row.allow ? "allow" : "deny");
      members.emplace_back("created_at", row.created_at);
      rows.push_back(Json::object(members));
    }
  }
  return Json::array(rows);
}

Json acl_lists(Context& context) {
  std::vector<Json> rows;
  for (const SubjectKind kind : {SubjectKind::client_id, SubjectKind::username, SubjectKind::everybody}) {
    for (const auto& [name, list] : context.control.access().tables().acl_lists(kind)) {
      rows.push_back(Json::object({{"type", kind == SubjectKind::everybody ? "all" : to_string(kind)},
                                   {"type_value", name},
                                   {"rules", acl_rules_json(list)}}));
    }
  }
  return Json::array(rows);
}

/// The broker's own system messages are not exported.
Json retained_messages(Context& context) {
  return Json::array(context.control.messages().retained("#"), [](const mqtt::MessagePtr& message) {
    std::string bytes;
    message->encode(bytes);
    return Json::object({{"topic", message->topic()},
                         {"qos", static_cast<int>(message->qos())},
                         {"payload", to_base64(message->payload())},
                         {"message", to_base64(bytes)}});
  });
}

Json settings(Context& context) {
  std::vector<std::pair<std::string, Json>> members;
  for (const auto& [key, value] : context.control.shared_settings().all()) members.emplace_back(key, value);
  return Json::object(members);
}

std::string name_for(Now now) {
  std::string time = format_datetime(now.wall);
  std::replace(time.begin(), time.end(), ' ', '-');
  std::replace(time.begin(), time.end(), ':', '-');
  return "meshmq-export-" + time + ".json";
}

}  // namespace

bool is_backup_name(std::string_view name) {
  return name.size() <= 200 && name.ends_with(".json") && !name.starts_with('.') && !name.starts_with('-') &&
         std::all_of(name.begin(), name.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
                  c == '_' || c == '.';
         });
}

std::string export_data(Context& context, Now now) {
  return Json::object({{"product", "meshmq"},
                       {"version", context.host.version()},
                       {"date", format_datetime(now.wall)},
                       {"blacklist", bans(context, now)},
                       {"apps", applications(context, node::Role::administrator)},
                       {"users", administrators(context, node::Role::administrator)},
                       {"viewer_apps", applications(context, node::Role::viewer)},
                       {"viewer_users", administrators(context, node::Role::viewer)},
                       {"auth_mnesia", users(context)},
                       {"auth_scram", scram_users(context)},
                       {"acl_mnesia", rules(context)},
                       {"acl_lists", acl_lists(context)},
                       {"retained", retained_messages(context)},
                       {"resources", export_definitions(context, rule::DefinitionKind::resource)},
                       {"shared_actions", export_definitions(context, rule::DefinitionKind::action)},
                       {"rules", export_definitions(context, rule::DefinitionKind::rule)},
                       {"settings", settings(context)}})
      .text();
}

Result<BackupFiles::File> write_backup(Context& context, Now now) {
  if (context.backups == nullptr) return fail(Errc::not_found, "this node has no backup directory");
  const BackupFiles::File file{.name = name_for(now), .bytes = 0, .created_at = now.wall};
  const std::string document = export_data(context, now) + "\n";
  if (auto written = context.backups->write(file.name, document); !written)
    return tl::unexpected<Error>(std::move(written.error()));
  return BackupFiles::File{file.name, document.size(), file.created_at};
}

}  // namespace meshmq::admin
