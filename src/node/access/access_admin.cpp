#include "node/access/access_admin.hpp"

#include <chrono>
#include <utility>

#include "broker/contract/backend_text.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::node {

void AccessAdmin::set_file_acl(broker::AclRulesPtr rules, bool built_in) {
  policy_.file = std::move(rules);
  policy_.file_is_built_in = built_in;
  policy_changed_ = true;
}

void AccessAdmin::add_backend(std::unique_ptr<AuthBackend> backend, OnError on_error) {
  const AuthTraits traits = backend->traits();
  log_.info("Enabled the authentication backend {} ({})", traits.name, traits.server);
  const bool is_open = config_.broker.in_any_zone(
      [](const broker::Config& zone) { return zone.allow_anonymous && !zone.bypass_auth; });
  if (is_open && traits.questions.contains(AuthQuestion::About::connect))
    log_.warning("clients unknown to {} are accepted as anonymous: set allow_anonymous = false", traits.name);
  chain_.add(std::move(backend), on_error);
}

void AccessAdmin::forget(const broker::Forgetting& what, Now now) {
  if (!chain_.has_backends()) return;
  tell_workers(ports_, config_.workers, AnswersForgotten{what});
  chain_.forget(what, now);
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

void AccessAdmin::write_rows(Now now) {
  tables_.restore_displaced_users(now);
  send_acl();
  for (AccessRevoked& whom : tables_.take_revoked(now)) {
    for (const ConfiguredUser& user : config_.users) {
      if (whom.reason != mqtt::ReasonCode::banned)
        (user.by_client_id ? whom.client_ids : whom.usernames).erase(user.name);
    }
    tell_workers(ports_, config_.workers, whom);
  }
  const auto has_early_file = [](const broker::Config& zone) {
    return is_after_file(zone.acl_order, built_in_member);
  };
  const bool ask = tables_.anybody() || !config_.users.empty() || chain_.has_backends() ||
                   chain_.sets_attributes() || config_.access.require_password ||
                   (config_.access.strict_acl_order && config_.broker.in_any_zone(has_early_file));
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
      policy_changed_ = true;
    } else {
      const bool by_client_id = subject.kind == SubjectKind::client_id;
      changed.changes.push_back({by_client_id ? broker::AclSubject::client_id : broker::AclSubject::username,
                                 subject.name, std::move(rules)});
    }
  }
  if (changed.changes.empty()) return;
  tell_workers(ports_, config_.workers, changed);
}

}  // namespace meshmq::node
