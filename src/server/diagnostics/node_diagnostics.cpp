#include "server/diagnostics/node_diagnostics.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/utsname.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "admin/commands/doctor.hpp"
#include "base/finding.hpp"
#include "base/text.hpp"
#include "cluster/cluster.hpp"
#include "config/anonymous.hpp"
#include "config/contract/config.hpp"
#include "config/schema/schema.hpp"
#include "config/schema/secrecy.hpp"
#include "config/secret_findings.hpp"
#include "json/value.hpp"
#include "node/access/access_admin.hpp"
#include "node/integration/integration.hpp"
#include "node/queues/queue_control.hpp"
#include "node/streams/stream_control.hpp"
#include "rest/server/redaction.hpp"
#include "server/diagnostics/crash_report.hpp"
#include "server/diagnostics/log_redaction.hpp"
#include "server/diagnostics/recommendations.hpp"
#include "store/free_space.hpp"

namespace meshmq::server {

namespace {

bool selects_by_username(const broker::AclWho& who) {
  using Kind = broker::AclWho::Kind;
  return who.kind == Kind::username || who.kind == Kind::username_pattern ||
         std::ranges::any_of(who.parts, selects_by_username);
}

bool trusts_username(const broker::AclRule& rule) {
  return selects_by_username(rule.who) || std::ranges::any_of(rule.topics, [](const broker::AclTopic& one) {
           return one.filter.find("%u") != std::string::npos ||
                  one.filter.find("${username}") != std::string::npos;
         });
}

bool has_client_id_accounts(const node::AccessAdmin& access) {
  return std::ranges::any_of(access.config().users, &node::ConfiguredUser::by_client_id) ||
         (access.config().access.lookup != node::AccessSettings::Lookup::username &&
          access.tables().scan_users(node::SubjectKind::client_id).size.value_or(0) > 0);
}

/// Members that ignore auth.bind_sessions.
Findings check_binding(const node::AccessAdmin& access) {
  const cluster::Cluster& members = access.cluster_view();
  std::vector<std::string> older = members.available_peers();
  std::erase_if(older, [&](const std::string& peer) {
    return members.has_feature(peer, cluster::wire::feature_binding);
  });
  if (older.empty() || !access.config().broker.bind_sessions) return {};
  return {{"binding_ignored", Severity::warning,
           fmt::format("nodes of an earlier version ignore auth.bind_sessions ({})", fmt::join(older, ", ")),
           "Upgrade them."}};
}

/// Accounts of client IDs, whose usernames `rules` trust. `rules` may be nullptr.
Findings check_usernames(const node::AccessAdmin& access, const broker::AclRulesPtr& rules) {
  const bool names_can_differ = access.config().broker.in_any_zone(
      [](const broker::Config& zone) { return zone.enable_acl && !zone.use_username_as_clientid; });
  if (!rules || !names_can_differ || !has_client_id_accounts(access) ||
      std::ranges::none_of(*rules, trusts_username))
    return {};
  return {{"unproven_usernames", Severity::warning,
           "the ACL trusts usernames, but a client that logs in by its client ID can choose one",
           "Replace the accounts of `meshmq_ctl clientid list` with users, or match client IDs in the ACL."}};
}

/// A member that has lost its data serves clients by `files` alone, until the cluster finds it.
Findings check_empty_start(const config::Config& running, const config::Config& files) {
  if (config::anonymous_access(running) || !config::anonymous_access(files)) return {};
  return {{"open_without_data", Severity::warning,
           "after losing its data, this node would accept anonymous clients until it has rejoined",
           "Set allow_anonymous = false in the configuration file too."}};
}

constexpr std::size_t bundled_file_bytes_max = 1024 * 1024;

/// Whole lines only, because the rest of a line cannot be redacted without its beginning.
void add_file_tail(admin::BundleFiles& files, const std::string& name, const std::string& path) {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error) return;
  std::ifstream file(path, std::ios::binary);
  std::string text(std::min<std::uintmax_t>(size, bundled_file_bytes_max), '\0');
  const std::uintmax_t skipped = size - text.size();
  file.seekg(static_cast<std::streamoff>(skipped)).read(text.data(), std::ssize(text));
  text.resize(static_cast<std::size_t>(file.gcount()));
  if (skipped != 0) text.replace(0, text.find('\n'), fmt::format("[{} earlier bytes are left out]", skipped));
  files[name] = file.is_open() ? std::move(text) : "[the file cannot be read]";
}

std::string describe_build() {
  utsname system{};
  ::uname(&system);
  return fmt::format("MeshMQ {}\ncommit {}\n{} {} {}\n", MESHMQ_VERSION, build_commit(), system.sysname,
                     system.release, system.machine);
}

std::uint64_t sum_of_backlog_limits(node::Control& control) {
  std::uint64_t sum = 0;
  for (const auto& [name, queue] : control.queues().catalog().all())
    sum += queue.holds_dead_letters ? 0 : queue.bytes_max;
  for (const auto& [name, stream] : control.streams().catalog().all()) sum += stream.bytes_max;
  for (const auto& [id, resource] : control.integration().catalog().resources)
    sum += static_cast<std::uint64_t>(effective_settings(resource)["max_backlog_bytes"].integer());
  return sum;
}

}  // namespace

void NodeDiagnostics::attach(admin::Context& context) {
  context_ = &context;
  context.diagnostics = this;
  // These were among the warnings of the configuration.
  logged_ = config::secret_findings(conf_.current());
  log_new_findings();
}

void NodeDiagnostics::log_new_findings() {
  const Findings former = std::exchange(logged_, exposure_findings());
  for (const Finding& finding : logged_) {
    if (std::ranges::count(former, finding) == 0) Logger(&log_).warning("{}", finding.log_line());
  }
}

NodeFacts NodeDiagnostics::facts() const {
  node::Control& control = context_->control;
  NodeFacts known{
      .members = control.status().running_nodes,
      .acl = {control.access().tables().acl_of({node::SubjectKind::everybody, {}}), acl_.own_rules()},
      .has_acl_backends = control.access().has_acl_backends(),
      .stored_bytes = control.stats().session_store_bytes,
      .backlog_limits = sum_of_backlog_limits(control),
      .descriptors_max = context_->host.runtime().descriptors_max};
  std::ranges::move(admin::members_that_are_down(*context_), std::back_inserter(known.members));
  if (conf_.value_of("cluster.discovery") == "static")
    known.seeds = split_list(conf_.value_of("cluster.static.seeds"));
  if (const auto bytes = store::free_space(conf_.current().data_dir)) known.free_disk_bytes = *bytes;
  for (const admin::ConfigEntry& entry : conf_.entries()) {
    if (!entry.pending.empty()) known.pending_keys.push_back(entry.key);
  }
  return known;
}

Findings NodeDiagnostics::checklist_findings() const {
  node::Control& control = context_->control;
  const config::Loaded loaded = config::load(conf_.running(), conf_.sources().environment);
  Findings found = check_deployment(conf_.current(), facts());
  std::ranges::move(
      check_recommendations(loaded, control.queues().catalog(), control.integration().catalog()),
      std::back_inserter(found));
  std::ranges::move(check_binding(control.access()), std::back_inserter(found));
  std::ranges::move(check_usernames(control.access(), acl_.own_rules()), std::back_inserter(found));
  if (!control.alone())
    std::ranges::move(check_empty_start(conf_.current(), conf_.without_saved()), std::back_inserter(found));
  std::ranges::copy(files_.last_outcome().findings, std::back_inserter(found));
  return found;
}

void NodeDiagnostics::check_files(const std::function<void()>& done) {
  files_.run(*context_, [this, done] {
    log_new_file_errors();
    done();
  });
}

/// The finding does not quote them, because viewers see it.
void NodeDiagnostics::log_new_file_errors() {
  const std::vector<std::string>& errors = files_.last_outcome().errors;
  if (std::exchange(logged_file_errors_, errors) == errors) return;
  const Redact redact = redactor();
  for (const std::string& error : errors) {
    std::string line = redact(error);
    if (line.ends_with('\n')) line.pop_back();
    Logger(&log_).error("The next start would fail: {}", line);
  }
}

void NodeDiagnostics::check_stored_passwords(const std::function<void()>& done) {
  // On a loopback address, the default password is no finding.
  context_->defaults.remote_management ? passwords_.check(*context_, done) : done();
}

std::vector<std::string> NodeDiagnostics::users_with_default_password() const {
  return passwords_.users_with_default(*context_);
}

std::function<admin::BundleFiles()> NodeDiagnostics::file_reader() const {
  return [recent = log_.recent_lines(), log_file = log_.file(), data_dir = conf_.current().data_dir] {
    admin::BundleFiles files = {{"version.txt", describe_build()}, {"log.txt", recent}};
    if (!log_file.empty()) {
      add_file_tail(files, "log.txt", log_file);
      add_file_tail(files, "log.1.txt", log_file + ".1");
    }
    add_file_tail(files, logged_report_name, data_dir + "/" + logged_report_name);
    return files;
  };
}

admin::Diagnostics::Redact NodeDiagnostics::redactor() const {
  // A client may send a secret as its name. Masking a short, common word would reveal it instead.
  constexpr std::size_t secret_bytes_min = 8;
  std::vector<std::string> secrets;
  for (const auto& [key, setting] : conf_.running().settings) {
    if (setting.value.size() >= secret_bytes_min && config::is_secret(key)) secrets.push_back(setting.value);
  }
  return std::bind_front(redact_log, std::move(secrets));
}

bool NodeDiagnostics::is_confidential(const admin::ConfigEntry& entry) const {
  // Services take keys in the body of a request, and signatures in the user name.
  if (entry.key.ends_with(".body") || entry.key.ends_with("_tmpl") ||
      (entry.key.ends_with(".username") && entry.value.find('?') != std::string::npos))
    return true;
  return rest::is_hidden_from_viewers(entry, entry.value) ||
         config::loggable(entry.key, entry.value, "") != entry.value;
}

}  // namespace meshmq::server
