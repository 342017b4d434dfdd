#include "node/hooks/hook_backend.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "exhook/call_limits.hpp"
#include "node/access/auth_member.hpp"

namespace meshmq::node {

bool may_have_hook(const exhook::Status& status, exhook::Hook hook) {
  return std::ranges::any_of(status, [&](const exhook::ServerStatus& server) {
    return !server.version || server.hooks.contains(hook);
  });
}

AuthTraits HookBackend::traits() const {
  // With the peer's port in the key, no two connections share a result.
  AuthTraits traits{.name = std::string(hook_member),
                    .questions = {{AuthQuestion::About::connect, {"OnClientAuthenticate", "cuaepmCdP"}},
                                  {AuthQuestion::About::topic, {"OnClientAuthorize", "cuaepmCdzot"}}},
                    .parallel = exhook::CallLimits::access_max,
                    // The dispatcher always answers, and its timeouts apply request_failed_action.
                    .timeout = std::chrono::hours(24),
                    .takes_missing_values = true};
  for (const exhook::ServerStatus& server : status_)
    traits.server.append(traits.server.empty() ? "" : ", ").append(server.settings.url);
  return traits;
}

bool HookBackend::serves(AuthQuestion::About about) const {
  return may_have_hook(status_, about == AuthQuestion::About::connect ? exhook::Hook::client_authenticate
                                                                      : exhook::Hook::client_authorize);
}

std::optional<AuthAnswer> HookBackend::ask(AuthQuestionId id, const AuthQuestion& question) {
  const std::string peername = fmt::format("[{}]:{}", question.address, question.peer_port);
  const mqtt::EventClient client{.client_id = question.client_id,
                                 .username = question.username,
                                 .peername = peername,
                                 .mountpoint = question.mountpoint,
                                 .listener_port = question.port,
                                 .cn = question.cn,
                                 .dn = question.dn};
  const bool connects = question.about == AuthQuestion::About::connect;
  exhook::Job job =
      connects ? requests_.authenticate(client, question.password.value_or(""))
               : requests_.authorize(client, question.action == broker::AclAction::subscribe, question.topic);
  job.token = id.value;
  job.result = !connects && config_.broker.in_any_zone([&](const broker::Config& zone) {
    return zone.acl_nomatch_allow && zone.configured_zone() == question.zone;
  });
  const auto zone_has = [&](bool anonymous) {
    return config_.broker.in_any_zone([&](const broker::Config& zone) {
      return zone.allow_anonymous == anonymous && zone.configured_zone() == question.zone;
    });
  };
  job.allows_anonymous = connects && zone_has(true) && !zone_has(false);
  job.overtakes_at = question.since + order_wait();
  send_(std::move(job));
  return std::nullopt;
}

/// The wait for the client's events must leave the calls themselves enough of auth.timeout.
Duration HookBackend::order_wait() const {
  Duration spare = config_.auth_timeout;
  for (const exhook::ServerStatus& server : status_) spare -= server.settings.timeout;
  return std::min<Duration>(std::max(spare / 2, config_.auth_timeout / 10), std::chrono::seconds(2));
}

AuthAnswer HookBackend::answer_of(const exhook::Outcome& outcome) {
  using enum exhook::Outcome::Verdict;
  // Neither opens the chain's circuit breaker: each server has its own.
  if (outcome.verdict == failed) return AuthAnswer::unusable(outcome.why);
  if (outcome.verdict == provoked) return AuthAnswer::provoked_error(outcome.why);
  AuthAnswer answer = outcome.verdict == allow ? AuthAnswer::allow()
                      : outcome.verdict == deny
                          ? AuthAnswer::deny(mqtt::ReasonCode::not_authorized, outcome.why)
                          : AuthAnswer::unknown();
  answer.forbids_anonymous = outcome.forbids_anonymous;
  if (outcome.is_provisional) answer.keep = std::chrono::seconds(1);
  if (outcome.hook == exhook::Hook::client_authenticate) answer.keep = Duration(0);
  return answer;
}

}  // namespace meshmq::node
