#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "admin/context/accounts.hpp"
#include "admin/context/acl_json.hpp"
#include "admin/context/bulk.hpp"
#include "admin/context/formats.hpp"
#include "admin/data/backup.hpp"
#include "admin/data/declaration_data.hpp"
#include "admin/data/rule_data.hpp"
#include "admin/dynsec/file.hpp"
#include "node/dynsec/dynamic_security.hpp"
#include "node/retained_and_delayed.hpp"
#include "node/tables/shared_settings.hpp"
#include "sasl/base64.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::admin {

namespace {

using node::Subject;
using node::SubjectKind;
using sasl::to_base64;

Json exported_ban(const node::BanEntry& ban) {
  const auto& [subject, row] = ban;
  return Json::object({{"who", Json::object({{std::string(to_string(subject.kind)), subject.name}})},
                       {"by", row.by},
                       {"reason", row.reason},
                       {"at", row.at_s},
                       {"until", row.until_s == 0 ? Json("infinity") : Json(row.until_s)}});
}

/// Each role has its own sections, which a version without it does not import.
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

Json exported_user(const node::UserEntry& user) {
  const auto& [subject, row] = user;
  return Json::object({{"login", subject.name},
                       {"type", to_string(subject.kind)},
                       {"password_hash", row.hash},
                       {"superuser", row.superuser},
                       {"created_at", row.created_at}});
}

template <sasl::Digest digest>
Json exported_scram_user(const node::ScramEntry& user) {
  const auto& [name, row] = user;
  return Json::object({{"username", name},
                       {"mechanism", std::string(sasl::scram_mechanism(digest))},
                       {"salt", to_base64(row.verifier.salt)},
                       {"iterations", row.verifier.iterations},
                       {"stored_key", to_base64(row.verifier.stored_key)},
                       {"server_key", to_base64(row.verifier.server_key)},
                       {"created_at", row.created_at}});
}

Json exported_acl_rule(const node::AclEntry& rule) {
  const auto& [key, row] = rule;
  std::vector<std::pair<std::string, Json>> members;
  const bool all = key.subject.kind == SubjectKind::everybody;
  members.emplace_back("type", all ? "all" : to_string(key.subject.kind));
  if (!all) members.emplace_back("type_value", key.subject.name);
  members.emplace_back("topic", key.topic);
  members.emplace_back("action", std::string(action_word(row.action)));
  members.emplace_back("access", row.allow ? "allow" : "deny");
  members.emplace_back("created_at", row.created_at);
  return Json::object(members);
}

Json exported_acl_list(const node::AclListEntry& list) {
  const auto& [kind, name] = list.first;
  return Json::object({{"type", kind == SubjectKind::everybody ? "all" : to_string(kind)},
                       {"type_value", name},
                       {"rules", acl_rules_json(list.second)}});
}

/// Imports read `message`; the other members are for other programs.
Json exported_message(const mqtt::MessagePtr& message) {
  std::string bytes;
  message->encode(bytes);
  const auto base64 = [](std::string_view data) { return Json::raw('"' + to_base64(data) + '"'); };
  return Json::object({{"topic", message->topic()},
                       {"qos", static_cast<int>(message->qos())},
                       {"payload", base64(message->payload())},
                       {"message", base64(bytes)}});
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

/// Text of the document. It owns a copy of its row, and is formatted on a background thread.
using ExportText = std::function<std::string()>;

template <class Row>
Cursor<ExportText> exported(Cursor<Row> rows, Json (*format)(const Row&)) {
  return {[rows = std::move(rows), format](Budget& budget, const Cursor<ExportText>::Visit& visit) {
    return rows.advance(budget, [&](const Row& row) {
      if constexpr (std::is_same_v<Row, mqtt::MessagePtr>) budget.spend(0, row->footprint());
      visit([row, format] { return format(row).text(); });
    });
  }};
}

/// Lays out a JSON object as a sequence of texts.
class ExportLayout {
 public:
  void member(std::string_view name, const Json& value) {
    literal(fmt::format("{}\"{}\":{}", parts_.empty() ? '{' : ',', name, value.text()));
  }
  void list(std::string_view name, std::vector<Cursor<ExportText>> tables) {
    member(name, Json::raw("["));
    parts_.push_back({[rows = chained(std::move(tables)), first = true](
                          Budget& budget, const Cursor<ExportText>::Visit& visit) mutable {
      return rows.advance(budget, [&](const ExportText& row) {
        if (!std::exchange(first, false)) visit([] { return ","; });
        visit(row);
      });
    }});
    literal("]");
  }
  Cursor<ExportText> finish() {
    literal("}\n");
    return chained(std::move(parts_));
  }

 private:
  void literal(std::string text) {
    parts_.push_back(cursor_over<ExportText>({[text = std::move(text)] { return text; }}));
  }

  std::vector<Cursor<ExportText>> parts_;
};

void lay_out_client_access(ExportLayout& layout, const node::AccessTables& tables) {
  using enum SubjectKind;
  using enum sasl::Digest;
  layout.list("auth_mnesia", {exported(tables.scan_users(client_id), exported_user),
                              exported(tables.scan_users(username), exported_user)});
  layout.list("auth_scram", {exported(tables.scan_scram_users(sha256), exported_scram_user<sha256>),
                             exported(tables.scan_scram_users(sha512), exported_scram_user<sha512>)});
  layout.list("acl_mnesia", {exported(tables.scan_rules_by_key(), exported_acl_rule)});
  layout.list("acl_lists", {exported(tables.scan_acl_lists(client_id), exported_acl_list),
                            exported(tables.scan_acl_lists(username), exported_acl_list),
                            exported(tables.scan_acl_lists(everybody), exported_acl_list)});
}

Cursor<ExportText> export_document(Context& context, Now now) {
  const node::AccessTables& tables = context.control.access().tables();
  const auto of_clients = [](const mqtt::MessagePtr& message) { return !topic::is_system(message->topic()); };
  ExportLayout layout;
  layout.member("product", "meshmq");
  layout.member("version", context.host.version());
  layout.member("date", format_datetime(now.wall));
  layout.list("blacklist", {exported(tables.scan_bans(now), exported_ban)});
  layout.member("apps", applications(context, node::Role::administrator));
  layout.member("users", administrators(context, node::Role::administrator));
  layout.member("viewer_apps", applications(context, node::Role::viewer));
  layout.member("publisher_apps", applications(context, node::Role::publisher));
  layout.member("viewer_users", administrators(context, node::Role::viewer));
  lay_out_client_access(layout, tables);
  if (context.control.dynsec().table().is_initialized())
    layout.list("dynsec", {exported(dynsec::scan_for_export(context.control.dynsec().directory()),
                                    dynsec::export_row)});
  layout.list("retained",
              {exported(only(context.control.messages().retained_store().scan_all(now.wall), of_clients),
                        exported_message)});
  layout.member("resources", export_definitions(context, rule::DefinitionKind::resource));
  layout.member("shared_actions", export_definitions(context, rule::DefinitionKind::action));
  layout.member("rules", export_definitions(context, rule::DefinitionKind::rule));
  layout.member("queues", export_queues(context));
  if (const auto streams = export_streams(context); !streams.empty())
    layout.member("streams", Json::array(streams));
  layout.member("settings", settings(context));
  return layout.finish();
}

/// Alternates between copying a slice of rows, and formatting and writing it in the background.
class Export : public std::enable_shared_from_this<Export> {
 public:
  Export(Context& context, std::shared_ptr<DraftFile> draft, Now now, Exported done)
      : context_(context),
        draft_(std::move(draft)),
        document_(export_document(context, now)),
        file_{name_for(now), 0, now.wall},
        done_(std::move(done)) {}

  void next_slice() {
    context_.control.jobs().start("data export", [this, self = shared_from_this()](Budget& budget, Now) {
      complete_ = document_.advance(budget, [this](const ExportText& text) { slice_.push_back(text); });
      in_background(
          context_, [this] { return write_slice(); },
          [self](const Result<void>& result) { self->written(result); });
      return true;
    });
  }

 private:
  Result<void> write_slice() {
    std::string bytes;
    for (const ExportText& text : std::exchange(slice_, {})) bytes += text();
    file_.bytes += bytes.size();
    const auto appended = draft_->append(bytes);
    return appended && complete_ ? draft_->commit(file_.name) : appended;
  }
  void written(const Result<void>& result) {
    if (!result) return done_(tl::unexpected(result.error()));
    complete_ ? done_(file_) : next_slice();
  }

  Context& context_;
  const std::shared_ptr<DraftFile> draft_;
  const Cursor<ExportText> document_;
  BackupFiles::File file_;
  const Exported done_;
  std::vector<ExportText> slice_;
  bool complete_ = false;
};

}  // namespace

bool is_backup_name(std::string_view name) {
  return name.size() <= 200 && name.ends_with(".json") && !name.starts_with('.') && !name.starts_with('-') &&
         std::all_of(name.begin(), name.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
                  c == '_' || c == '.';
         });
}

void write_backup(Context& context, Now now, Exported done) {
  if (context.backups == nullptr) return done(fail(Errc::not_found, "this node has no backup directory"));
  const auto draft = context.backups->create();
  if (!draft) return done(tl::unexpected(draft.error()));
  std::make_shared<Export>(context, *draft, now, std::move(done))->next_slice();
}

}  // namespace meshmq::admin
