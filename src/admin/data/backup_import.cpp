#include "admin/data/backup_import.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "admin/context/accounts.hpp"
#include "admin/context/acl_json.hpp"
#include "admin/context/formats.hpp"
#include "admin/data/declaration_data.hpp"
#include "admin/data/entry_import.hpp"
#include "admin/data/import_row.hpp"
#include "admin/data/rule_data.hpp"
#include "admin/dynsec/file.hpp"
#include "admin/operations/acl.hpp"
#include "base/assert.hpp"
#include "node/dynsec/dynamic_security.hpp"
#include "sasl/base64.hpp"
#include "sasl/password_hash.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

namespace {

using cluster::SharedTable;
using node::Subject;
using node::SubjectKind;

bool is_name(const std::string& name) {
  return ShortString::is_name(name);
}

/// As all versions before 4.3 have them: by login, which is a user name or a client id for all alike.
constexpr std::string_view login_kind = "auth.mnesia.as";
constexpr std::string_view everybodys_login = "$all";

class Import final : public RowImport {
 public:
  Import(Context& context, const JsonOutline& outline, ImportMode mode)
      : context_(context),
        outline_(outline),
        report_{.changes = ImportChanges(mode)},
        ours_(is_own_export(outline)) {
    const ImportRow head(outline.members);
    logins_ = head.text(login_kind) == "clientid" ? SubjectKind::client_id : SubjectKind::username;
    damaged_ = head.text("version") == "4.2";
  }

  void write(const ImportSection& section, const ParsedRow& row, Now now) override {
    now_ = now;
    section_ = section.name;
    if (section.table == SharedTable::queues) return import_queue(context_, row.value, now, report_);
    if (section.table == SharedTable::streams) return import_stream(context_, row.value, now, report_);
    if (section.table == SharedTable::integration)
      return definitions_[section_].get_array().push_back(row.value);
    passed_over_ = false;
    const std::string why = take(section.table, row);
    Tally& tally = tallies_[section_];
    ++tally.rows;
    if (why.empty()) {
      ++report_.imported[section_];
    } else if (passed_over_ && ++tally.passed_over <= listed_max) {
      report_.remarks.push_back(fmt::format("{}, row {}: {}", section_, tally.rows, why));
    } else if (!passed_over_ && ++tally.skipped <= listed_max) {
      report_.notes.push_back(fmt::format("{}, row {}: skipped, {}", section_, tally.rows, why));
    }
  }

  void finish(Now now, const Imported& done) override {
    now_ = now;
    take_superusers();
    import_definitions(context_, definitions_, now_, report_);
    for (const ImportSection& section : import_sections()) note_unlisted(section.name);
    for (const char* name : unsupported_sections) note_unsupported(name);
    if (by_login_ && ImportRow(outline_.members).text(login_kind).empty())
      report_.remarks.push_back(
          fmt::format("Logins were imported as usernames, which is EMQ X's default. If {0} was clientid, "
                      "use: data import <File> --env '{{\"{0}\":\"clientid\"}}'",
                      login_kind));
    report_seeded_clients(context_, std::move(dynsec_clients_), std::move(report_), done);
  }

 private:
  /// One cause may affect a million rows.
  static constexpr std::size_t listed_max = 1000;
  struct Tally {
    std::size_t rows = 0;
    std::size_t skipped = 0;
    std::size_t passed_over = 0;
  };

  EntryImport entry() { return {context_, report_.changes, section_, now_}; }

  /// Returns why the row is left out, or nothing.
  std::string take(SharedTable table, const ParsedRow& parsed) {
    using enum SharedTable;
    if (table == retained) return parsed.message ? entry().retained(parsed.message) : "malformed row";
    if (table == dynamic_security) return dynsec_entry(parsed.value);
    const ImportRow row(parsed.value);
    if (table == bans) return ban(row);
    if (table == users) return user(row, user_kind(row));
    if (table == scram_users) return scram(row);
    if (table == acl) return row.has("allow") && !row.has("access") ? rule_of_login(row) : rule(row);
    if (table == acl_lists) return acl_list(row);
    if (table == publisher_applications) return application(row, node::Role::publisher);
    if (table == applications || table == viewer_applications)
      return application(row, row.text("role") == "publisher" ? node::Role::publisher
                                                              : role_of(row, table == viewer_applications));
    MESHMQ_ASSERT(table == administrators || table == viewers, "every exported table can be imported");
    return administrator(row, role_of(row, table == viewers));
  }

  SubjectKind user_kind(const ImportRow& row) {
    // EMQ X 4.1's tables have the password of each as 4.3's do.
    if (section_ == "auth_clientid") return SubjectKind::client_id;
    if (section_ == "auth_username") return SubjectKind::username;
    return row.has("type") ? kind_of(row.text("type")) : by_login();
  }

  void note_unlisted(const std::string& name) {
    if (const std::size_t skipped = tallies_[name].skipped; skipped > listed_max)
      report_.notes.push_back(fmt::format("{}: {} more skipped", name, skipped - listed_max));
    const boost::json::value* value = outline_.members.if_contains(name);
    const bool is_empty = value == nullptr || value->is_null() || *value == "" ||
                          *value == boost::json::value(boost::json::object());
    if (!is_empty && !value->is_array()) report_.notes.push_back(name + ": skipped, it must be a list");
  }

  void note_unsupported(const std::string& name) {
    const boost::json::value* value = outline_.members.if_contains(name);
    std::size_t rows = value != nullptr && value->is_array() ? value->get_array().size() : 0;
    if (outline_.long_lists.contains(name)) rows = outline_.long_lists.at(name).rows;
    if (rows != 0)
      report_.notes.push_back(fmt::format("{}: {} rows skipped, not supported by MeshMQ", name, rows));
  }

  /// Skips a row without reporting a failure.
  std::string pass_over(std::string_view why) {
    passed_over_ = true;
    return std::string(why);
  }
  SubjectKind by_login() {
    by_login_ = true;
    return logins_;
  }

  static SubjectKind kind_of(const std::string& type) {
    return type == "clientid"   ? SubjectKind::client_id
           : type == "username" ? SubjectKind::username
                                : SubjectKind::everybody;
  }

  std::string ban(const ImportRow& row) {
    const boost::json::value* who = row.find("who");
    const auto* object = who == nullptr ? nullptr : who->if_object();
    if (object == nullptr || object->size() != 1)
      return R"(who must be an object with one member, such as {"clientid":"c1"})";
    const std::string as(object->begin()->key());
    const std::string name = ImportRow(*who).text(as);
    const auto subject = Subject::of_ban(as, name);
    if (!subject) return R"(invalid who, expected {"<as>":"<who>"}: )" + subject.error().message;
    const auto until = row.expiry("until");
    if (!until) return "until must be seconds since 1970";
    if (*until != 0 && *until * 1000 <= now_.wall) return pass_over("the ban has expired");
    const auto stored = entry().ban(
        *subject,
        {.by = row.text("by"), .reason = row.text("reason"), .at_s = row.integer("at"), .until_s = *until});
    return stored ? std::string() : stored.error().message;
  }

  /// A row that names a role itself, as the API shows it, never gets more than that.
  static node::Role role_of(const ImportRow& row, bool is_viewer) {
    const bool is_limited = row.has("role") && row.text("role") != to_string(node::Role::administrator);
    return is_viewer || is_limited ? node::Role::viewer : node::Role::administrator;
  }

  std::string application(const ImportRow& row, node::Role role) {
    const std::string id = row.text("id");
    const bool hashed = row.has("secret_hash");
    const std::string secret = row.text(hashed ? "secret_hash" : "secret");
    if (!is_name(id) || !is_name(secret)) return "missing ID or secret";
    // Every export of EMQ X has one: it would open the API to whoever reaches it.
    if (!ours_ && secret == well_known_password)
      return pass_over(id + " was not imported because it has the default secret");
    const auto expires = row.expiry("expired");
    if (!expires) return "expired must be seconds since 1970";
    const auto name = ShortString::of(row.text("name"), "name");
    const auto comment = ShortString::of(row.text("desc"), "desc");
    if (!name || !comment) return (name ? comment : name).error().message;
    const node::Application read{.secret = secret,
                                 .name = name->str(),
                                 .description = comment->str(),
                                 .enabled = row.boolean("status"),
                                 .expires_s = *expires,
                                 .role = role,
                                 .hashed = hashed};
    const auto stored = entry().application(id, read);
    return stored ? std::string() : stored.error().message;
  }

  std::string administrator(const ImportRow& row, node::Role role) {
    const std::string name = row.text("username");
    const std::string hash = row.password_hash();
    if (!is_name(name) || !is_name(hash)) return "missing name or invalid password hash";
    const auto tags = ShortString::of(row.text("tags"), "tags");
    if (!tags) return tags.error().message;
    if (!ours_ && sasl::password_fits(hash, well_known_password))
      return pass_over(name + " was not imported because it has the default password");
    if (role == node::Role::viewer) {
      if (const auto allowed = may_lose_rights(context_, name); !allowed) return allowed.error().message;
    }
    entry().administrator(name, {.hash = hash, .tags = tags->str(), .role = role});
    return {};
  }

  std::string user(const ImportRow& row, SubjectKind kind) {
    std::string name = row.text("login");
    if (name.empty()) name = row.text(to_string(kind));
    const std::string hash = row.password_hash();
    if (kind == SubjectKind::everybody || !is_name(name)) return "missing name";
    if (hash.empty())
      return damaged_
                 ? "invalid password hash: EMQ X 4.2.0 to 4.2.10 corrupt it on export; export with 4.2.11"
                 : "invalid password hash";
    const bool is_kept =
        report_.changes.mode().add_only && context_.control.access().tables().user({kind, name});
    if (row.boolean("is_superuser") && !is_kept) superusers_.push_back({kind, name});
    const std::int64_t created = row.integer("created_at");
    entry().user({kind, name}, {.created_at = created == 0 ? now_.wall : created,
                                .hash = hash,
                                .superuser = ours_ && row.boolean("superuser")});
    return {};
  }

  std::string scram(const ImportRow& row) {
    const std::string name = row.text("username");
    const auto digest = sasl::scram_digest(row.text("mechanism"));
    const auto salt = sasl::from_base64(row.text("salt"));
    const auto stored = sasl::from_base64(row.text("stored_key"));
    const auto server = sasl::from_base64(row.text("server_key"));
    const std::int64_t iterations = row.integer("iterations");
    const bool good = is_name(name) && digest && salt && stored && server && !stored->empty() &&
                      iterations >= sasl::scram_iterations_min && iterations <= sasl::scram_iterations_max;
    if (!good) return "malformed row";
    entry().scram_user(*digest, name,
                       {.created_at = row.integer("created_at"),
                        .verifier = {*salt, static_cast<std::uint32_t>(iterations), *stored, *server}});
    return {};
  }

  std::string rule(const ImportRow& row) {
    const std::string type = row.text("type");
    const std::string name = row.text("type_value");
    const auto action = action_of(row.text("action"));
    const std::string access = row.text("access");
    const SubjectKind kind = kind_of(type);
    if (kind == SubjectKind::everybody && type != "all" && type != "_all")
      return "type must be clientid, username or all";
    if (kind != SubjectKind::everybody && !is_name(name)) return "type_value must be 1 to 65535 bytes long";
    if (!topic::is_valid_filter(broker::AclTopic::from_text(row.text("topic")).filter))
      return "topic must be a valid topic filter";
    if (access != "allow" && access != "deny") return "access must be allow or deny";
    if (!action) return "action must be pub, sub or pubsub";
    entry().acl_rule(
        {kind, kind == SubjectKind::everybody ? std::string() : name}, row.text("topic"),
        {.created_at = row.integer("created_at"), .action = *action, .allow = access == "allow"});
    return {};
  }

  std::string acl_list(const ImportRow& row) {
    const SubjectKind kind = kind_of(row.text("type"));
    if ((kind == SubjectKind::everybody && row.text("type") != "all") || !row.has("rules"))
      return "malformed row";
    const auto stored = parse_acl_rules(*row.find("rules")).and_then([&](const broker::AclRules& rules) {
      return entry().acl_list({kind, row.text("type_value")}, rules);
    });
    return stored ? std::string() : stored.error().message;
  }

  WallMillis next_rule_time() { return rule_time_ = std::max(rule_time_, now_.wall) + 1; }

  /// The last one of a login is asked first: it was written first, and the export turns them round.
  std::string rule_of_login(const ImportRow& row) {
    const std::string login = row.text("login");
    const auto action = action_of(row.text("action"));
    if (!is_name(login)) return "login must be 1 to 65535 bytes long";
    if (!topic::is_valid_filter(row.text("topic"))) return "topic must be a valid topic filter";
    if (!action) return "action must be pub, sub or pubsub";
    const Subject subject =
        login == everybodys_login ? Subject{SubjectKind::everybody, ""} : Subject{by_login(), login};
    entry().acl_rule(subject, row.text("topic"),
                     {.created_at = next_rule_time(), .action = *action, .allow = row.boolean("allow")});
    return {};
  }

  /// Up to 4.2 no rule holds for them.
  void take_superusers() {
    section_ = "acl_mnesia";
    for (const Subject& subject : superusers_) {
      const std::int64_t newest = next_rule_time();
      entry().acl_rule(subject, "#",
                       {.created_at = newest, .action = broker::AclAction::pubsub, .allow = true});
      entry().acl_rule(subject, "$SYS/#",
                       {.created_at = newest, .action = broker::AclAction::subscribe, .allow = true});
    }
    if (!superusers_.empty())
      report_.remarks.push_back(fmt::format(
          "auth_mnesia: {} superusers were each given an ACL rule that allows #", superusers_.size()));
  }

  std::string dynsec_entry(const boost::json::value& row) {
    const auto one = dynsec::parse_export_row(row);
    if (!one) return one.error().message;
    if (one->kind == node::dynsec::Kind::client) dynsec_clients_.insert(one->name);
    entry().dynsec_entity(*one);
    return {};
  }

  Context& context_;
  const JsonOutline& outline_;
  Now now_{};
  std::string section_;
  std::set<std::string, std::less<>> dynsec_clients_;
  std::map<std::string, Tally> tallies_;
  /// Written together at the end, because they refer to each other.
  boost::json::object definitions_{{"resources", boost::json::array()},
                                   {"shared_actions", boost::json::array()},
                                   {"rules", boost::json::array()}};
  ImportReport report_;
  bool ours_ = false;
  bool damaged_ = false;  ///< by 4.2.0 to 4.2.10: passwords that are no text
  bool passed_over_ = false;
  SubjectKind logins_ = SubjectKind::username;
  bool by_login_ = false;
  std::vector<Subject> superusers_;
  std::int64_t rule_time_ = 0;
};

}  // namespace

std::unique_ptr<RowImport> RowImport::make(Context& context, const JsonOutline& outline, ImportMode mode) {
  return std::make_unique<Import>(context, outline, mode);
}

ParsedRow ParsedRow::of(const ImportSection& section, boost::json::value value, std::size_t bytes) {
  if (section.table != SharedTable::retained) return {std::move(value), {}, bytes};
  const auto message =
      mqtt::Message::decode(sasl::from_base64(ImportRow(value).text("message")).value_or(""));
  return {nullptr, message && !(*message)->payload().empty() ? *message : mqtt::MessagePtr(), bytes};
}

bool is_own_export(const JsonOutline& outline) {
  return ImportRow(outline.members).text("product") == "meshmq";
}

Result<void> check_import_size(const FileSource& file, std::size_t bytes_max) {
  if (file.size <= bytes_max) return {};
  JsonOutliner outliner(file, bytes_max);
  for (Result<bool> complete = false; complete && !*complete;) {
    complete = outliner.advance();
    if (is_own_export(outliner.outline())) return {};
  }
  return file.check_size(bytes_max);
}

Json report_json(const ImportReport& report) {
  std::vector<std::pair<std::string, Json>> counts;
  for (const auto& [section, count] : report.imported) counts.emplace_back(section, count);
  return Json::object({{"imported", Json::object(counts)},
                       {"notes", Json::strings(report.notes)},
                       {"remarks", Json::strings(report.remarks)},
                       {"changes", report.changes.json()}});
}

}  // namespace meshmq::admin
