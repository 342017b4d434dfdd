#include "node/access/access_admin.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "broker/contract/reports/backend_text.hpp"
#include "node/access/revocation.hpp"
#include "node/contract/ports.hpp"
#include "node/tables/shared_writer.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::node {

void AccessAdmin::set_file_acl(broker::AclRulesPtr rules, bool built_in) {
  policy_.file = std::move(rules);
  policy_.file_is_built_in = built_in;
  affected_ = {};
  policy_changed_ = true;
}

void AccessAdmin::add_backend(std::unique_ptr<AuthBackend> backend, OnError on_error) {
  const AuthTraits traits = backend->traits();
  log_.info("Enabled the authentication backend {} ({})", traits.name, traits.server);
  const bool is_open = config_.broker.in_any_zone(
      [](const broker::Config& zone) { return zone.allow_anonymous && !zone.bypass_auth; });
  if (is_open && traits.name != broker::dynsec_member &&
      traits.questions.contains(AuthQuestion::About::connect))
    log_.warning("clients unknown to {} are accepted as anonymous: set allow_anonymous = false", traits.name);
  if (traits.name == broker::dynsec_member) reserve_control_topics(true);
  chain_.add(std::move(backend), on_error);
}

void AccessAdmin::forget(const broker::Forgetting& what, Now now) {
  if (!chain_.has_backends()) return;
  tell_workers(ports_, config_.workers, AnswersForgotten{what});
  chain_.forget(what, now);
  what.client_id.empty() ? affected_.add(broker::AclSubject::username, what.username)
                         : affected_.add(broker::AclSubject::client_id, what.client_id);
}

void AccessAdmin::disconnect_users(AccessRevoked::Names usernames, Now now) {
  const AccessRevoked whom{.reason = mqtt::ReasonCode::administrative_action,
                           .usernames = std::move(usernames)};
  tell_workers(ports_, config_.workers, AnswersForgotten{{.connecting_only = true}});
  tell_workers(ports_, config_.workers, whom);
  chain_.restart_if(
      [&](const broker::AdmissionRequest& request) { return whom.usernames.contains(request.username); },
      now);
  note_affected(whom);
}

void AccessAdmin::note_affected(const AccessRevoked& whom) {
  for (const std::string& name : whom.client_ids) affected_.add(broker::AclSubject::client_id, name);
  for (const std::string& name : whom.usernames) affected_.add(broker::AclSubject::username, name);
}

void AccessAdmin::reserve_control_topics(bool reserved) {
  if (std::exchange(policy_.reserves_control, reserved) != reserved)
    tell_workers(ports_, config_.workers, AccessChanged{policy_});
}

void AccessAdmin::suspend(Now now) {
  chain_.suspend(now);
  affected_ = {};
  if (!std::exchange(policy_.ask, true)) tell_workers(ports_, config_.workers, AccessChanged{policy_});
}

void AccessAdmin::keep_backends(const std::vector<std::string>& names, Now now) {
  for (const AuthMember& member : chain_.members()) {
    if (std::ranges::count(names, member.name) == 0) alarms_.set("auth_backend_down/" + member.name, {}, now);
  }
  chain_.keep_only(names);
}

bool AccessAdmin::reorders_acl() const {
  return config_.broker.in_any_zone([this](const broker::Config& zone) {
    return !zone.acl_order.empty() &&
           (lacks_built_in(zone.acl_order) ||
            (config_.access.strict_acl_order && is_after_file(zone.acl_order, built_in_member)));
  });
}

bool AccessAdmin::has_acl_backends() {
  return reorders_acl() || std::ranges::any_of(chain_.members(), &AuthMember::authorizes);
}

bool AccessAdmin::has_cluster_tables(Now now) const {
  const std::vector<std::string> awaited = cluster_.contact().awaited(now);
  return awaited.empty() ||
         std::ranges::any_of(cluster_.membership().others(), [&](const std::string& member) {
           return cluster_.running(member) && std::ranges::count(awaited, member) == 0;
         });
}

std::vector<std::string> AccessAdmin::members_without_live_access() const {
  constexpr std::uint64_t feature_live_access = cluster::wire::feature_free_space;
  std::vector<std::string> older;
  for (const std::string& member : cluster_.membership().others()) {
    const auto& recorded = cluster_.membership().features();
    const bool was_older = recorded.contains(member) && (recorded.at(member) & feature_live_access) == 0;
    if (!cluster_.has_feature(member, feature_live_access) && (was_older || cluster_.running(member)))
      older.push_back(member);
  }
  return older;
}

void AccessAdmin::tick(Now now) {
  for (const AuthMember& member : chain_.members()) {
    if (!member.gate) continue;
    const std::string trouble = member.gate->trouble();
    alarms_.set("auth_backend_down/" + member.name,
                trouble.empty() ? trouble : broker::backend_down_text(member.name, trouble), now);
  }
}

std::string AccessAdmin::salt() {
  return entropy().bytes(sasl::salt_bytes);
}

void AccessAdmin::handle(const ClientFlapping& m, Now now) {
  const auto& [client_id, peername, count, within] = m.client;
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(config_.broker.flapping.ban).count();
  log_.warning(
      "client '{}' ({}) has disconnected {} times in {} ms: banned for {} s (flapping_detect_policy)",
      client_id, peername, count, within.count(), seconds);
  const std::int64_t at = now.wall / 1000;
  tables_.put_ban(
      {SubjectKind::client_id, client_id},
      {.by = "flapping detector", .reason = "flapping is detected", .at_s = at, .until_s = at + seconds},
      now);
}

void AccessAdmin::send_revoked(Now now) {
  for (AccessRevoked& whom : tables_.take_revoked(now, config_.access.protect_usernames)) {
    if (whom.reason != mqtt::ReasonCode::banned) note_affected(whom);
    if (whom.reason == mqtt::ReasonCode::bad_user_name_or_password) {
      const auto checks_old_hash = [&](const broker::AdmissionRequest& request) {
        return whom.client_ids.contains(request.client_id) || whom.usernames.contains(request.username);
      };
      chain_.restart_if(checks_old_hash, now);
      continue;
    }
    for (const ConfiguredUser& user : config_.users) {
      if (whom.reason != mqtt::ReasonCode::banned)
        (user.by_client_id ? whom.client_ids : whom.usernames).erase(user.name);
    }
    tell_workers(ports_, config_.workers, whom);
    // Workers disconnect only the clients that are already connected.
    const auto is_selected = [&](const broker::AdmissionRequest& login) {
      return loses_access(config_, whom, {login.client_id, login.username, login.peername, login.zone});
    };
    chain_.refuse_if(is_selected, {.reason = whom.reason, .why = "its access was revoked during the login"},
                     now);
  }
}

void AccessAdmin::write_rows(Now now) {
  tables_.restore_displaced_users(now);
  accounts_.restore_displaced_applications(now);
  send_acl();
  send_revoked(now);
  const bool ask = tables_.anybody() || !config_.users.empty() || chain_.has_backends() ||
                   chain_.sets_attributes() || config_.access.require_password || !chain_.is_open() ||
                   reorders_acl();
  policy_changed_ = policy_changed_ || ask != policy_.ask;
  if (!std::exchange(policy_changed_, false)) return;
  policy_.ask = ask;
  tell_workers(ports_, config_.workers, AccessChanged{policy_});
}

void AccessAdmin::warn_of_unknown_placeholders(const Subject& subject, const broker::AclRules& rules) const {
  for (const broker::AclRule& rule : rules) {
    const broker::AclTopic& where = rule.topics.front();
    if (where.unknown_placeholder().empty()) continue;
    log_.warning("stored ACL rule \"{}\" for {} {} {}: {}", to_string(rule), to_string(subject.kind),
                 subject.name, rule.allow ? "allows nothing" : "denies every topic from that level on",
                 unknown_placeholder_error(where));
  }
}

void AccessAdmin::send_acl() {
  AclChanged changed;
  for (const Subject& subject : tables_.take_changed_acl()) {
    broker::AclRulesPtr rules = tables_.acl_of(subject);
    if (rules) warn_of_unknown_placeholders(subject, *rules);
    if (subject.kind == SubjectKind::everybody) {
      policy_.everybody = std::move(rules);
      affected_ = {};
      policy_changed_ = true;
    } else {
      const bool by_client_id = subject.kind == SubjectKind::client_id;
      changed.changes.push_back({by_client_id ? broker::AclSubject::client_id : broker::AclSubject::username,
                                 subject.name, std::move(rules)});
      affected_.add(changed.changes.back().whom, subject.name);
    }
  }
  if (changed.changes.empty()) return;
  tell_workers(ports_, config_.workers, changed);
}

AccessAdmin::AccessAdmin(const Config& config, SharedTables& shared, SharedWriter& writer,
                         ControlPorts& ports, Alarms& alarms, Logger log)
    : config_(config),
      cluster_(writer.cluster()),
      ports_(ports),
      alarms_(alarms),
      log_(log),
      tables_(shared, writer),
      accounts_(shared, writer),
      mock_salt_key_(SharedTable::mock_salt_keys, shared, writer, ports.entropy()),
      sso_key_(SharedTable::sso_keys, shared, writer, ports.entropy()),
      chain_(config, new_secret(), [&ports](const AuthChain::Asker& asker, broker::Admission admission) {
        ports.to_worker(asker.first, Admitted{asker.second, std::move(admission)});
      }) {}

void AccessAdmin::disconnect_all() {
  tell_workers(ports_, config_.workers, AccessPolicyFailed{});
}

void AccessAdmin::outdate_rights() {
  tell_workers(ports_, config_.workers, AclSourcesChanged{has_acl_backends()});
}

Entropy& AccessAdmin::entropy() {
  return ports_.entropy();
}

}  // namespace meshmq::node
