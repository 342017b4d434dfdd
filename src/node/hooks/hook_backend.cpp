#include "node/hooks/hook_backend.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "exhook/hook_server.hpp"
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
                    .parallel = exhook::HookServer::running_max / 2,
                    .takes_missing_values = true};
  // The servers' own timeouts must come first, because they apply request_failed_action.
  for (const exhook::ServerStatus& server : status_) {
    traits.timeout += server.settings.timeout;
    traits.server.append(traits.server.empty() ? "" : ", ").append(server.settings.url);
  }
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
  job.result = !connects && zones_.in_any_zone([&](const broker::Config& zone) {
    return zone.acl_nomatch_allow && zone.configured_zone() == question.zone;
  });
  send_(std::move(job));
  return std::nullopt;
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
