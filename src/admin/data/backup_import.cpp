#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/parser.hpp>
#include <memory>
#include <optional>
#include <utility>

#include "admin/context/accounts.hpp"
#include "admin/context/acl_json.hpp"
#include "admin/context/client_access.hpp"
#include "admin/context/configuration.hpp"
#include "admin/context/formats.hpp"
#include "admin/data/backup.hpp"
#include "admin/data/emqx5_import.hpp"
#include "admin/data/import_row.hpp"
#include "admin/data/mosquitto_import.hpp"
#include "admin/data/retained_import.hpp"
#include "admin/data/rule_data.hpp"
#include "admin/data/tar_archive.hpp"
#include "base/text.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/base64.hpp"
#include "sasl/password_hash.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

namespace {

namespace json = boost::json;
using node::Subject;
using node::SubjectKind;

constexpr std::size_t imported_name_bytes_max = 65535;

bool is_name(const std::string& name) {
  return !name.empty() && name.size() <= imported_name_bytes_max;
}

/// As all versions before 4.3 have them: by login, which is a user name or a client id for all alike.
constexpr std::string_view login_kind = "auth.mnesia.as";
constexpr std::string_view everybodys_login = "$all";

class Import {
 public:
  Import(Context& context, Now now) : context_(context), now_(now) {}

  ImportReport run(const json::value& whole) {
    const json::object& document = whole.get_object();
    const std::string as = ImportRow(whole).text(login_kind);
    logins_ = as == "clientid" ? SubjectKind::client_id : SubjectKind::username;
    damaged_ = ImportRow(whole).text("version") == "4.2";
    ours_ = ImportRow(whole).text("product") == "meshmq";
    section(document, "blacklist", [this](const ImportRow& row) { return ban(row); });
    accounts(document, "", node::Role::administrator);
    accounts(document, "viewer_", node::Role::viewer);
    section(document, "auth_mnesia", [this](const ImportRow& row) {
      return row.has("type") ? user(row, kind_of(row.text("type"))) : user(row, by_login());
    });
    // EMQ X 4.1's tables have the password of each as 4.3's do.
    section(document, "auth_clientid",
            [this](const ImportRow& row) { return user(row, SubjectKind::client_id); });
    section(document, "auth_username",
            [this](const ImportRow& row) { return user(row, SubjectKind::username); });
    section(document, "auth_scram", [this](const ImportRow& row) { return scram(row); });
    section(document, "acl_mnesia", [this](const ImportRow& row) {
      return row.has("allow") && !row.has("access") ? rule_of_login(row) : rule(row);
    });
    section(document, "acl_lists", [this](const ImportRow& row) { return acl_list(row); });
    take_superusers();
    section(document, "retained", [this](const ImportRow& row) { return retained(row); });
    import_definitions(context_, document, now_, report_);
    for (const char* name : {"schemas", "modules", "configs", "confs"}) {
      const json::value* rows = document.if_contains(name);
      const auto* list = rows == nullptr ? nullptr : rows->if_array();
      if (list != nullptr && !list->empty())
        report_.notes.push_back(
            fmt::format("{}: {} rows skipped, not supported by MeshMQ", name, list->size()));
    }
    if (by_login_ && as.empty())
      report_.remarks.push_back(
          fmt::format("Logins were imported as usernames, which is EMQ X's default. If {0} was clientid, "
                      "use: data import <File> --env '{{\"{0}\":\"clientid\"}}'",
                      login_kind));
    return std::move(report_);
  }

 private:
  /// `take` returns why a row is left out, or nothing.
  template <class Take>
  void section(const json::object& document, const std::string& name, Take&& take) {
    const json::value* value = document.if_contains(name);
    const auto* rows = value == nullptr ? nullptr : value->if_array();
    if (rows == nullptr) {
      const bool is_empty =
          value == nullptr || value->is_null() || *value == "" || *value == json::value(json::object());
      if (!is_empty) report_.notes.push_back(name + ": skipped, it must be a list");
      return;
    }
    for (std::size_t i = 0; i < rows->size(); ++i) {
      passed_over_ = false;
      const std::string why = take(ImportRow((*rows)[i]));
      if (passed_over_) {
        report_.remarks.push_back(fmt::format("{}, row {}: {}", name, i + 1, why));
      } else if (why.empty()) {
        ++report_.imported[name];
      } else {
        report_.notes.push_back(fmt::format("{}, row {}: skipped, {}", name, i + 1, why));
      }
    }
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
    const json::value* who = row.find("who");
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
    const auto stored = put_ban(
        context_, *subject,
        {.by = row.text("by"), .reason = row.text("reason"), .at_s = row.integer("at"), .until_s = *until},
        now_);
    return stored ? std::string() : stored.error().message;
  }

  void accounts(const json::object& document, const std::string& prefix, node::Role of_section) {
    // A row that names a role itself, as the API shows it, never gets more than that.
    const auto role = [&](const ImportRow& row) {
      return row.has("role") && row.text("role") != to_string(of_section) ? node::Role::viewer : of_section;
    };
    section(document, prefix + "apps", [&](const ImportRow& row) { return application(row, role(row)); });
    section(document, prefix + "users", [&](const ImportRow& row) { return administrator(row, role(row)); });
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
    const node::Application read{.secret = secret,
                                 .name = row.text("name"),
                                 .description = row.text("desc"),
                                 .enabled = row.boolean("status"),
                                 .expires_s = *expires,
                                 .role = role,
                                 .hashed = hashed};
    const auto stored = store_application(context_, id, read, now_);
    return stored ? std::string() : stored.error().message;
  }

  std::string administrator(const ImportRow& row, node::Role role) {
    const std::string name = row.text("username");
    const std::string hash = row.password_hash();
    if (!is_name(name) || hash.empty()) return "missing name or invalid password hash";
    if (!ours_ && sasl::password_fits(hash, well_known_password))
      return pass_over(name + " was not imported because it has the default password");
    if (role == node::Role::viewer) {
      if (const auto allowed = may_lose_rights(context_, name); !allowed) return allowed.error().message;
    }
    context_.control.access().accounts().put_administrator(
        name, {.hash = hash, .tags = row.text("tags"), .role = role}, now_);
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
    if (row.boolean("is_superuser")) superusers_.push_back({kind, name});
    const std::int64_t created = row.integer("created_at");
    context_.control.access().tables().put_user({kind, name},
                                                {.created_at = created == 0 ? now_.wall : created,
                                                 .hash = hash,
                                                 .superuser = ours_ && row.boolean("superuser")},
                                                now_);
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
    context_.control.access().tables().put_scram_user(
        *digest, name,
        {.created_at = row.integer("created_at"),
         .verifier = {*salt, static_cast<std::uint32_t>(iterations), *stored, *server}},
        now_);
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
    context_.control.access().tables().put_acl_rule(
        {kind, kind == SubjectKind::everybody ? std::string() : name}, row.text("topic"),
        {.created_at = row.integer("created_at"), .action = *action, .allow = access == "allow"}, now_);
    return {};
  }

  std::string acl_list(const ImportRow& row) {
    const SubjectKind kind = kind_of(row.text("type"));
    if ((kind == SubjectKind::everybody && row.text("type") != "all") || !row.has("rules"))
      return "malformed row";
    const auto stored = parse_acl_rules(*row.find("rules")).and_then([&](const broker::AclRules& rules) {
      return put_acl_list(context_, {kind, row.text("type_value")}, rules, now_);
    });
    return stored ? std::string() : stored.error().message;
  }

  /// The last one of a login is asked first: it was written first, and the export turns them round.
  std::string rule_of_login(const ImportRow& row) {
    const std::string login = row.text("login");
    const auto action = action_of(row.text("action"));
    if (!is_name(login)) return "login must be 1 to 65535 bytes long";
    if (!topic::is_valid_filter(row.text("topic"))) return "topic must be a valid topic filter";
    if (!action) return "action must be pub, sub or pubsub";
    const Subject subject =
        login == everybodys_login ? Subject{SubjectKind::everybody, ""} : Subject{by_login(), login};
    context_.control.access().tables().put_acl_rule(
        subject, row.text("topic"),
        {.created_at = now_.wall + ++rules_of_logins_, .action = *action, .allow = row.boolean("allow")},
        now_);
    return {};
  }

  /// Up to 4.2 no rule holds for them.
  void take_superusers() {
    for (const Subject& subject : superusers_) {
      const std::int64_t newest = now_.wall + rules_of_logins_ + 1;
      node::AccessTables& tables = context_.control.access().tables();
      tables.put_acl_rule(subject, "#",
                          {.created_at = newest, .action = broker::AclAction::pubsub, .allow = true}, now_);
      tables.put_acl_rule(subject, "$SYS/#",
                          {.created_at = newest, .action = broker::AclAction::subscribe, .allow = true},
                          now_);
    }
    if (!superusers_.empty())
      report_.remarks.push_back(fmt::format(
          "auth_mnesia: {} superusers were each given an ACL rule that allows #", superusers_.size()));
  }

  std::string retained(const ImportRow& row) {
    const auto bytes = sasl::from_base64(row.text("message"));
    if (!bytes) return "malformed row";
    const auto message = mqtt::Message::decode(*bytes);
    if (!message || (*message)->payload().empty()) return "malformed row";
    return keep_retained(context_, *message, now_);
  }

  Context& context_;
  const Now now_;
  ImportReport report_;
  bool ours_ = false;
  bool damaged_ = false;  ///< by 4.2.0 to 4.2.10: passwords that are no text
  bool passed_over_ = false;
  SubjectKind logins_ = SubjectKind::username;
  bool by_login_ = false;
  std::vector<Subject> superusers_;
  std::int64_t rules_of_logins_ = 0;
};

/// First as it is, for names may hold any blank; then without what web pages and editors have added.
Result<json::value> parse_object(std::string_view document) {
  constexpr char no_comment = '\x01';
  std::string problem;
  for (const char comment : {'\0', no_comment}) {
    const auto text = checked_text(document, "line", comment);
    if (!text) return tl::unexpected<Error>(text.error());
    boost::system::error_code error;
    json::parser parser;
    const std::string_view read = std::string_view(*text).substr(0, parser.write(*text, error));
    if (!error) {
      json::value value = parser.release();
      if (value.is_object()) return value;
      return fail(Errc::malformed, "the file is not a JSON object");
    }
    problem = fmt::format("line {}: invalid JSON: {}", std::ranges::count(read, '\n') + 1, error.message());
  }
  return fail(Errc::malformed, problem);
}

/// What a member of `overrides` names counts instead of what the document says.
Result<json::value> parse_document(std::string_view document, std::string_view overrides) {
  auto parsed = parse_object(document);
  if (!parsed) return parsed;
  json::value value = *std::move(parsed);
  boost::system::error_code error;
  const json::value other = json::parse(overrides, error);
  if (error || !other.is_object()) return fail(Errc::malformed, "--env must be a JSON object");
  for (const auto& [name, member] : other.get_object()) value.get_object()[name] = member;
  return value;
}

ConfigValues settings_of(const json::object& document) {
  ConfigValues values;
  const json::value* settings = document.if_contains("settings");
  const auto* object = settings == nullptr ? nullptr : settings->if_object();
  if (object == nullptr) return values;
  for (const auto& [key, value] : *object) {
    if (value.is_string() && !value.get_string().empty())
      values.emplace_back(std::string(key), std::string(value.get_string()));
  }
  return values;
}

}  // namespace

void import_data(Context& context, std::string_view document, Now now,
                 std::function<void(const Result<ImportReport>&)> done, std::string_view overrides) {
  if (context.backups != nullptr && (is_gzip(document) || is_tar(document)))
    return import_emqx5(context, document, now, std::move(done), overrides);
  if (auto report = import_mosquitto(context, document, now)) return done(*std::move(report));
  const auto value = parse_document(document, overrides);
  if (!value) return done(tl::unexpected<Error>(value.error()));
  const bool ours = ImportRow(*value).text("product") == "meshmq";
  if (!ours && !ImportRow(*value).text("version").starts_with("4."))
    return done(fail(Errc::invalid_argument, "Unsupported version."));
  ImportReport report = Import(context, now).run(*value);
  const ConfigValues settings = settings_of(value->get_object());
  if (settings.empty() || context.configuration == nullptr) return done(report);
  change_config(
      context, settings, true, now,
      [report = std::move(report), count = settings.size(),
       done = std::move(done)](const std::vector<ConfigChange>& changes) mutable {
        if (!any_refused(changes)) report.imported["settings"] = count;
        for (const ConfigChange& change : changes) {
          if (change.result != ConfigResult::refused) continue;
          report.notes.push_back(fmt::format("settings, {}: skipped, {}", change.key, change.message));
        }
        done(report);
      });
}

Json report_json(const ImportReport& report) {
  std::vector<std::pair<std::string, Json>> counts;
  for (const auto& [section, count] : report.imported) counts.emplace_back(section, count);
  return Json::object({{"imported", Json::object(counts)},
                       {"notes", Json::strings(report.notes)},
                       {"remarks", Json::strings(report.remarks)}});
}

}  // namespace meshmq::admin
