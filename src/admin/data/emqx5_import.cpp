#include "admin/data/emqx5_import.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json/parse.hpp>
#include <memory>
#include <set>
#include <type_traits>
#include <utility>

#include "admin/context/accounts.hpp"
#include "admin/context/bulk.hpp"
#include "admin/data/emqx5_export.hpp"
#include "admin/data/entry_import.hpp"
#include "admin/data/rule_data.hpp"
#include "admin/operations/acl.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/foreign_hash.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::admin {

namespace {

/// Writes the rows of an export to the shared tables.
class Emqx5RowWriter {
 public:
  Emqx5RowWriter(Context& context, const Emqx5Settings& settings, Now now, ImportReport& report)
      : context_(context), settings_(settings), now_(now), report_(report) {}

  /// Restrictions come before users, because other nodes apply rows as they arrive.
  node::Jobs::Step steps(Emqx5Export& data) {
    skipped_ = data.skipped;
    drop_unusable_users(data.users);
    add(data.bans, [this](const auto& ban) { write_ban(ban); });
    add(data.acl_lists, [this](const auto& list) {
      count("acl_lists", list.name.empty() ? "all" : list.name, write_acl_list(list));
    });
    add(data.users, [this](const auto& user) { count("auth_mnesia", user.name, write_user(user)); });
    add(data.scram_users,
        [this](const auto& user) { count("auth_scram", user.name, write_scram_user(user)); });
    add(data.api_keys, [this](const auto& key) { write_key(key); });
    add(data.administrators, [this](const auto& account) { write_administrator(account); });
    add(data.retained, [this](const auto& message) { write_retained(message); });
    steps_.emplace_back([this](Budget&, Now) {
      finish();
      return true;
    });
    return in_sequence(std::move(steps_));
  }

 private:
  template <class Row, class Write>
  void add(std::vector<Row>& rows, Write write) {
    steps_.push_back(
        writing_each(cursor_over(std::move(rows)), [this, write](const Row& row, Now now) -> std::size_t {
          now_ = now;
          write(row);
          if constexpr (std::is_same_v<Row, mqtt::MessagePtr>) return row->footprint();
          return sizeof row;
        }));
  }

  void finish() {
    import_definitions(context_, settings_.definitions, now_, report_);
    skipped_.append_to(report_.notes);
    if (expired_ > 0)
      report_.remarks.push_back(fmt::format("Expired bans and retained messages: {}", expired_));
  }

  static node::SubjectKind kind_for(bool by_client_id) {
    return by_client_id ? node::SubjectKind::client_id : node::SubjectKind::username;
  }

  EntryImport entry(const char* section) { return {context_, report_.changes, section, now_}; }

  void count(const std::string& section, std::string_view name, const Result<void>& written) {
    if (!written) return skipped_.add(section, name, written.error().message);
    ++report_.imported[section];
  }

  void write_ban(const Emqx5Export::Ban& ban) {
    const node::BanRow row{ban.by, ban.reason, ban.at_s, ban.until_s};
    if (row.over(now_.wall)) {
      ++expired_;
      return;
    }
    const auto put = [&](const node::Subject& subject) { return entry("blacklist").ban(subject, row); };
    count("blacklist", fmt::format("{} {}", ban.as, ban.who),
          node::Subject::of_ban(ban.as, ban.who).and_then(put));
  }

  Result<void> write_acl_list(const Emqx5Export::AclList& list) {
    if (!settings_.uses_acl_lists)
      return fail(Errc::unsupported, "authorization.sources has no enabled built_in_database");
    const node::Subject subject{
        list.name.empty() ? node::SubjectKind::everybody : kind_for(list.by_client_id), list.name};
    auto written = entry("acl_lists").acl_list(subject, list.rules);
    if (!written && !std::ranges::all_of(list.rules, &broker::AclRule::allow)) {
      entry("acl_lists").deny_all(subject);
      written.error().message += "; all topics are denied instead";
    }
    return written;
  }

  void drop_unusable_users(std::vector<Emqx5Export::User>& users) {
    if (!users.empty() && settings_.hash_scheme.empty()) {
      skipped_.add("auth_mnesia", fmt::format("{} users", users.size()),
                   "no enabled built-in authenticator says how their passwords are hashed; start the "
                   "node with EMQX's configuration, or set auth.mnesia.import_hash");
      users.clear();
    }
  }

  Result<void> write_user(const Emqx5Export::User& user) {
    if (user.chain != settings_.user_chain) {
      return fail(Errc::unsupported, fmt::format("belongs to {}, and the built-in database serves {}",
                                                 user.chain, settings_.user_chain));
    }
    return sasl::import_hash(settings_.hash_scheme, user.hash, user.salt).map([&](const std::string& hash) {
      entry("auth_mnesia")
          .user({kind_for(settings_.users_by_client_id), user.name},
                {.created_at = now_.wall, .hash = hash, .superuser = user.superuser});
    });
  }

  Result<void> write_scram_user(const Emqx5Export::User& user) {
    if (settings_.scram_chain.empty() || user.chain != settings_.scram_chain)
      return fail(Errc::unsupported, "SCRAM is not enabled for " + user.chain);
    const auto digest = user.hash.size() == 32 ? sasl::Digest::sha256 : sasl::Digest::sha512;
    if (user.hash.size() != sasl::digest_size(digest) || user.server_key.size() != user.hash.size())
      return fail(Errc::malformed, "malformed row");
    entry("auth_scram")
        .scram_user(digest, user.name,
                    {.created_at = now_.wall,
                     .verifier = {user.salt, settings_.scram_iterations, user.hash, user.server_key}});
    if (user.superuser)
      skipped_.add("auth_scram", "is_superuser of " + user.name, "ACL rules apply to all SCRAM users");
    return {};
  }

  /// Most exports have such an account, which would open the API to anyone who reaches it.
  bool has_default_password(const Emqx5Export::Account& account) {
    if (!sasl::password_fits(account.hash, well_known_password)) return false;
    report_.remarks.push_back(printable(account.id) +
                              " was not imported because it has the default password");
    return true;
  }

  void write_key(const Emqx5Export::Account& key) {
    if (has_default_password(key)) return;
    const node::Application row{.secret = key.hash,
                                .name = key.name,
                                .description = key.description,
                                .enabled = key.enabled,
                                .expires_s = key.expires_s,
                                .role = key.role,
                                .hashed = true};
    count("apps", key.name, entry("apps").application(key.id, row));
  }

  void write_administrator(const Emqx5Export::Account& account) {
    if (has_default_password(account)) return;
    const auto allowed =
        account.role == node::Role::viewer ? may_lose_rights(context_, account.id) : Result<void>();
    if (allowed) {
      entry("users").administrator(account.id,
                                   {.hash = account.hash, .tags = account.description, .role = account.role});
    }
    count("users", account.id, allowed);
  }

  void write_retained(const mqtt::MessagePtr& message) {
    if (message->expired(now_.wall)) {
      ++expired_;
    } else if (const std::string why = entry("retained").retained(message); !why.empty()) {
      skipped_.add("retained", message->topic(), why);
    } else {
      ++report_.imported["retained"];
    }
  }

  Context& context_;
  const Emqx5Settings& settings_;
  Now now_;
  ImportReport& report_;
  std::vector<node::Jobs::Step> steps_;
  SkippedRows skipped_;
  std::size_t expired_ = 0;
};

/// The steps of an import: read the archive, change the settings of all nodes, write the rows.
class Emqx5Import : public std::enable_shared_from_this<Emqx5Import> {
 public:
  using Done = std::function<void(const Result<ImportReport>&)>;

  Emqx5Import(Context& context, bool with_settings, ImportMode mode, Now now, Done done)
      : context_(context), with_settings_(with_settings), mode_(mode), now_(now), done_(std::move(done)) {}

  void start(std::string archive) {
    context_.host.offload(
        [data = data_, bytes = std::move(archive), limit = context_.backups->bytes_max()] {
          *data = read_emqx5_export(bytes, limit);
        },
        [self = shared_from_this()] { self->change_settings(); });
  }

 private:
  void change_settings() {
    if (!*data_) return done_(tl::unexpected(data_->error()));
    auto translated = context_.backups->translate_emqx5((*data_)->cluster_hocon);
    if (!translated) return done_(tl::unexpected(translated.error()));
    settings_ = *std::move(translated);
    report_ = {.notes = settings_.omitted, .remarks = settings_.remarks, .changes = ImportChanges(mode_)};
    if (!with_settings_) return write_rows();
    if (!settings_.obstacles.empty()) return refuse({settings_.obstacles.begin(), settings_.obstacles.end()});
    report_.notes.insert(report_.notes.end(), settings_.unapplied.begin(), settings_.unapplied.end());
    const SettingsImport values(context_, settings_.changes, mode_);
    if (!values.kept().empty())
      return refuse(
          {fmt::format("--add-only would keep other values of {}", fmt::join(values.kept(), ", "))});
    values.note({}, report_.changes);
    if (values.wanted().empty()) return write_rows();
    change_cluster_config(
        context_, values.wanted(), {.dry_run = mode_.dry_run}, now_,
        [self = shared_from_this()](const auto& changes) { self->settings_changed(changes); });
  }

  void settings_changed(const std::vector<ConfigChange>& changes) {
    std::set<std::string> refusals;
    std::set<std::string> keys;
    std::set<std::string> pending;
    for (const ConfigChange& change : changes) {
      keys.insert(change.key);
      if (change.result == ConfigResult::restart) pending.insert(change.key);
      if (change.result == ConfigResult::refused)
        refusals.insert(fmt::format("{}: {}", change.node, change.message));
    }
    if (!refusals.empty()) return refuse(refusals);
    report_.imported["settings"] = keys.size();
    if (mode_.dry_run) return write_rows();
    report_.remarks.push_back(fmt::format("Set on all nodes: {}", fmt::join(keys, ", ")));
    if (!pending.empty()) {
      report_.notes.push_back(fmt::format(
          "settings: saved, but not in effect until each node is restarted: {}", fmt::join(pending, ", ")));
    }
    context_.when_known(now_, [self = shared_from_this()] { self->write_rows(); });
  }

  void refuse(const std::set<std::string>& reasons) {
    done_(fail(Errc::unsupported,
               fmt::format("nothing was imported, because the export's settings cannot be applied:\n{}\n"
                           "Configure access control with MeshMQ's keys, and then import the rest with "
                           "--env '{{\"settings\":false}}'",
                           fmt::join(reasons, "\n"))));
  }

  void write_rows() {
    const auto writer = std::make_shared<Emqx5RowWriter>(context_, settings_, now_, report_);
    run_writes(context_, "data import", writer->steps(**data_),
               [writer, self = shared_from_this()] { self->done_(self->report_); });
  }

  Context& context_;
  const bool with_settings_;
  const ImportMode mode_;
  const Now now_;
  const Done done_;
  const std::shared_ptr<Result<Emqx5Export>> data_ = std::make_shared<Result<Emqx5Export>>();
  Emqx5Settings settings_;
  ImportReport report_;
};

Result<bool> wants_emqx5_settings(std::string_view overrides) {
  boost::system::error_code error;
  const boost::json::value options = boost::json::parse(overrides, error);
  const auto* object = options.if_object();
  if (object != nullptr && object->empty()) return true;
  const auto* wanted = object != nullptr && object->size() == 1 ? object->if_contains("settings") : nullptr;
  if (wanted != nullptr && wanted->is_bool()) return wanted->get_bool();
  return fail(Errc::invalid_argument, R"(for an EMQX 5 export, --env can only be {"settings":false})");
}

}  // namespace

void import_emqx5(Context& context, std::string archive, Now now,
                  std::function<void(const Result<ImportReport>&)> done, std::string_view overrides,
                  ImportMode mode) {
  const auto with_settings = wants_emqx5_settings(overrides);
  if (!with_settings) return done(tl::unexpected(with_settings.error()));
  std::make_shared<Emqx5Import>(context, *with_settings, mode, now, std::move(done))
      ->start(std::move(archive));
}

}  // namespace meshmq::admin
