#include "admin/monitor/node_findings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>

#include "admin/context/accounts.hpp"
#include "admin/context/diagnostics.hpp"
#include "admin/context/formats.hpp"
#include "node/access/access_admin.hpp"
#include "node/access/access_reviews.hpp"
#include "node/backup/last_backup.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::admin {

namespace {

void suggest_login_cache(Context& context, std::uint64_t connections, Findings& found) {
  constexpr std::uint64_t logins_min = 100;
  constexpr double share_min = 1.0 / 3;
  node::AccessAdmin& access = context.control.access();
  // The cache saves nothing for clients that connect once and stay.
  const bool reconnect = access.chain().password_checks().counters().matched >= logins_min + connections;
  const double share = context.host.hashing_share();
  if (access.config().login_cache.ttl > Duration(0) || !reconnect || share < share_min) return;
  found.push_back({"password_hashing", Severity::advice,
                   fmt::format("hashing passwords has taken {:.0f}% of the node's CPU time", 100 * share),
                   "If devices reconnect often, set auth.login_cache.ttl, for example to 1h."});
}

void report_fast_hashes(std::size_t count, Findings& found) {
  if (count == 0) return;
  found.push_back(
      {"fast_password_hashes", Severity::advice,
       fmt::format("{} accounts have a fast password hash, which protects only long random passwords", count),
       "With auth.mnesia.password_hash = argon2id, run `meshmq_ctl user import <File> background "
       "overwrite`."});
}

/// Scans the built-in users in slices. `connections`: the clients that are connected to this node.
void find_password_problems(Context& context, std::uint64_t connections, Now now,
                            const std::function<void(const Findings&)>& done) {
  const node::AccessTables& tables = context.control.access().tables();
  const auto users = chained<node::UserEntry>(
      {tables.scan_users(node::SubjectKind::username), tables.scan_users(node::SubjectKind::client_id)});
  auto step = [&context, connections, users, done, fast = std::size_t{0}](Budget& budget, Now) mutable {
    const auto count = [&](const node::UserEntry& user) { fast += sasl::is_fast_hash(user.second.hash); };
    if (!users.advance(budget, count)) return false;
    Findings found;
    report_fast_hashes(fast, found);
    suggest_login_cache(context, connections, found);
    done(found);
    return true;
  };
  context.control.jobs().run("counting password hashes", std::move(step), now);
}

struct AlarmRemedy {
  std::string_view prefix;
  Severity severity;
  const char* remedy;  ///< nullptr: another finding reports the same
};

/// The first that matches applies.
constexpr AlarmRemedy alarm_remedies[] = {
    {"default_password", Severity::serious, nullptr},
    {node::store_damaged_alarm, Severity::serious, nullptr},
    {"access_policy", Severity::serious, nullptr},
    {"node_unreachable/", Severity::serious, nullptr},
    {"nodes_missing", Severity::serious, nullptr},
    {"certificate_expiry", Severity::serious,
     "Replace the file; the node reloads it. `meshmq init --renew` renews the certificates that it created."},
    {"config_drift", Severity::warning,
     "Give these keys the same value on all nodes, and run `meshmq_ctl conf reload`."},
    {"session_copies_missing", Severity::serious,
     "Start the nodes that are down, and check the disks of the others."},
    {"too_many_descriptors", Severity::serious,
     "Raise the limit (LimitNOFILE or `ulimit -n`), or add nodes."},
    {"listener_full/", Severity::warning, "Raise the listener's max_connections, or add nodes."},
    {"store_failing", Severity::serious, "Free space in node.data_dir, or replace the disk."},
    {"session_store_full", Severity::serious,
     "Drain or delete the longest queues, free disk space, or raise node.session_store_max."},
    {"session_store_damaged", Severity::serious,
     "Restart the node, and follow \"Damaged store\" in the manual."},
    {"messages_evicted", Severity::serious,
     "Find the clients with `meshmq_ctl clients refusals`, and raise the limit that it names. A session "
     "gets its new limit when the client reconnects. This finding ends five minutes after the last "
     "eviction."},
    {"memory_mark", Severity::serious, "Add memory or nodes, or raise node.memory_mark."},
    {"partition_handling_differs", Severity::warning,
     "Set the same cluster.partition_handling on all nodes."},
    {"partition", Severity::serious, "Repair the network between the nodes."},
    {"minority_paused", Severity::serious, "Start the other nodes, or repair the network between them."},
    {"cluster_links", Severity::serious,
     "Correct the named cause; see \"Nodes do not form a cluster\" under \"Troubleshooting\" in the manual."},
    {"forward_buffer_full/", Severity::serious, "Repair the link, or start or remove that node."},
    {"auth_backend_down/", Severity::serious, "Repair the backend; see `meshmq_ctl auth status`."},
    {"resource/", Severity::warning, "Repair the destination; see `meshmq_ctl sinks list`."},
    {"clock_in_doubt", Severity::warning, "Check this machine's clock, and start the other nodes."},
    {"clocks", Severity::warning, "Synchronize the clocks with NTP."},
    {"high_", Severity::advice, "If this lasts, use a larger machine or add nodes."},
    {"", Severity::warning, "Look this alarm up under \"Monitoring\" in the manual."},
};

void add_alarm_findings(Context& context, Findings& found) {
  for (const node::Alarm& alarm : context.control.alarms().active()) {
    const AlarmRemedy& row = *std::ranges::find_if(
        alarm_remedies, [&](const AlarmRemedy& one) { return alarm.name.starts_with(one.prefix); });
    if (row.remedy != nullptr) found.push_back({alarm.name, row.severity, alarm.message, row.remedy});
  }
}

void add_listener_findings(const Host& host, Findings& found) {
  const auto is_for_clients = [](const ListenerInfo& listener) { return listener.id.starts_with("mqtt:"); };
  std::vector<std::string> stopped;
  for (const ListenerInfo& listener : host.stopped_listeners()) {
    if (is_for_clients(listener)) stopped.push_back(listener.id);
  }
  if (stopped.empty() || host.stopping()) return;
  Finding finding{
      "listener_stopped", Severity::warning,
      fmt::format("listeners are stopped, and accept no clients ({})", fmt::join(stopped, ", ")),
      "Run `meshmq_ctl listeners start <Identifier>`, or disable listeners that you do not need."};
  if (std::ranges::none_of(host.listeners(), is_for_clients)) finding.severity = Severity::serious;
  found.push_back(std::move(finding));
}

/// Once a list has expired, the alarm certificate_expiry reports it.
void add_crl_findings(const Host& host, Now now, Findings& found) {
  std::vector<std::string> lists;
  for (const CertificateExpiry& file : host.certificates()) {
    if (!file.revocation_list || now.wall < file.warn_at_s * 1000 || now.wall >= file.at_s * 1000) continue;
    lists.push_back(fmt::format("{}: a revocation list in {} expires on {}", file.setting, file.path,
                                format_datetime(file.at_s * 1000)));
  }
  if (lists.empty()) return;
  found.push_back({"crl_expiry", Severity::warning, fmt::format("{}", fmt::join(lists, "; ")),
                   "Install a new list before then, or all clients of its CA will be refused."});
}

void add_backup_findings(Context& context, Now now, Findings& found) {
  const std::optional<Duration> age = context.control.last_backup().age(now);
  if (!age) {
    // A cluster that is being set up has nothing to lose yet.
    if (context.control.stats().session_store_bytes == 0 &&
        now.mono < context.started.mono + std::chrono::days(1))
      return;
    found.push_back({"no_backup", Severity::advice, "the cluster has never been backed up",
                     "Run `meshmq_ctl data backup <Directory>` every day."});
  } else if (const auto days = std::chrono::floor<std::chrono::days>(*age).count(); days >= 2) {
    found.push_back({"backup_overdue", Severity::warning, fmt::format("the last backup is {} days old", days),
                     "Check the job that runs `meshmq_ctl data backup`."});
  }
}

struct ClientCheck {
  broker::AffectedClients broker::ClientProblems::*clients;
  const char* id;
  const char* problem;
  const char* remedy;
};

constexpr ClientCheck client_checks[] = {
    {&broker::ClientProblems::duplicate_ids, "duplicate_client_ids",
     "connections with the same client ID keep replacing each other",
     "Give each device its own client ID. `meshmq_ctl clients history <ClientId>` shows their addresses."},
    {&broker::ClientProblems::held_by_max_inflight, "inflight_window",
     "messages are queued behind a full in-flight window",
     "If the consumer is distant rather than busy, raise zone.*.max_inflight, for example to 1000, and "
     "reconnect it."},
    {&broker::ClientProblems::held_by_receive_maximum, "receive_maximum",
     "messages are queued behind the client's own Receive Maximum",
     "If the consumer is distant rather than busy, raise the Receive Maximum in its CONNECT."},
    {&broker::ClientProblems::expired_with_messages, "sessions_expired",
     "sessions expired with undelivered messages in the last 24 hours",
     "Raise zone.*.session_expiry_interval for MQTT 3 clients, or the Session Expiry Interval that MQTT 5 "
     "clients send."},
};

void add_client_findings(const std::vector<node::QueryReply>& replies, Findings& found) {
  for (const ClientCheck& check : client_checks) {
    std::uint64_t count = 0;
    std::vector<std::string> names;
    for (const node::QueryReply& reply : replies) {
      const broker::AffectedClients& clients = reply.problems.*check.clients;
      count += clients.count;
      names.insert(names.end(), clients.examples.begin(), clients.examples.end());
    }
    if (count == 0) continue;
    std::ranges::sort(names);
    names.resize(std::min(names.size(), broker::AffectedClients::examples_max));
    const std::string more = count > names.size() ? fmt::format(" and {} more", count - names.size()) : "";
    found.push_back({check.id, Severity::warning,
                     fmt::format("{}: '{}'{}", check.problem, fmt::join(names, "', '"), more), check.remedy});
  }
}

Findings all_findings(Context& context, const std::vector<node::QueryReply>& replies, Now now) {
  Findings found = access_findings(context);
  if (context.diagnostics != nullptr)
    std::ranges::move(context.diagnostics->checklist_findings(), std::back_inserter(found));
  add_alarm_findings(context, found);
  add_listener_findings(context.host, found);
  add_crl_findings(context.host, now, found);
  add_backup_findings(context, now, found);
  add_client_findings(replies, found);
  if (const std::string why = context.not_ready_reason(); !why.empty()) {
    found.push_back({"not_ready", Severity::warning, "the node is not ready for clients: " + why,
                     "Finish the maintenance, or resolve the other findings of this node."});
  }
  if (replies.size() < context.control.access().config().workers) {
    found.push_back({"not_checked", Severity::warning, "a worker was too busy to check its clients",
                     "Run the check again."});
  }
  return found;
}

}  // namespace

std::optional<Finding> default_password_finding(Context& context) {
  if (!context.defaults.remote_management) return std::nullopt;
  std::vector<std::string> users;
  if (context.diagnostics != nullptr) users = context.diagnostics->users_with_default_password();
  // A stored password overrides the configured one.
  const char* remedy = users.empty()
                           ? "Set dashboard.default_user.password, or run `meshmq_ctl admins passwd`."
                           : "Run `meshmq_ctl admins passwd`.";
  const Defaults::Pair& configured = context.defaults.user;
  if (configured.secret == well_known_password && is_configured_user(context, configured.id))
    users.insert(users.begin(), configured.id);
  if (users.empty()) return std::nullopt;
  const std::string who = users.size() == 1 ? fmt::format("user {} has", users.front())
                                            : fmt::format("users {} have", fmt::join(users, ", "));
  return Finding{"default_password", Severity::serious,
                 "the dashboard " + who +
                     " the default password, and anyone who can reach the management listener can change it",
                 remedy};
}

Findings access_findings(Context& context) {
  Findings found = {{"store_damaged", Severity::serious,
                     context.control.alarms().message(node::store_damaged_alarm),
                     "Follow \"Damaged store\" in the manual."}};
  if (context.access != nullptr) {
    found.push_back({"access_policy", Severity::serious, context.access->not_ready_reason(),
                     "Provide what the setting needs on this node, or change it for the cluster."});
    found.push_back(
        {"revoked_access", Severity::serious, context.access->warning(), "Run `meshmq_ctl auth revoke`."});
  }
  if (const std::size_t count = context.control.reviews().suspended(); count != 0) {
    found.push_back({"suspended_subscriptions", Severity::warning,
                     fmt::format("{} subscriptions are suspended, because the ACL denies them", count),
                     "Correct the ACL, or remove them with `meshmq_ctl auth revoke`."});
  }
  std::erase_if(found, [](const Finding& finding) { return finding.message.empty(); });
  if (context.diagnostics != nullptr)
    std::ranges::move(context.diagnostics->exposure_findings(), std::back_inserter(found));
  if (auto finding = default_password_finding(context)) found.push_back(*std::move(finding));
  return found;
}

void find_on_this_node(Context& context, Now now, const std::function<void(const Findings&)>& done) {
  const auto collect = [&context, done, now](std::vector<node::QueryReply> replies) {
    const auto report = [&context, done, now, replies = std::move(replies)] {
      std::uint64_t connections = 0;
      for (const node::QueryReply& reply : replies) connections += reply.stats.connections;
      find_password_problems(context, connections, now, [&context, done, replies, now](const Findings& more) {
        Findings found = all_findings(context, replies, now);
        found.insert(found.end(), more.begin(), more.end());
        done(found);
      });
    };
    if (context.diagnostics == nullptr) return report();
    context.diagnostics->check_files(
        [&context, report] { context.diagnostics->check_stored_passwords(report); });
  };
  context.query(node::QueryKind::client_problems, {}, now, collect);
}

}  // namespace meshmq::admin
