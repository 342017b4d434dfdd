#include "node/access/auth_chain.hpp"

#include <fmt/format.h>

namespace meshmq::node {

using mqtt::ReasonCode;

void AuthChain::ask(const Asker& asker, broker::AdmissionRequest request, Now now) {
  Client client{asker, std::move(request), now.mono + config_.auth_timeout};
  if (config_.broker.zone(client.request.zone).bypass_auth) return decide_unknown(client);
  ask_members(std::move(client));
}

void AuthChain::ask_members(Client client) {
  for (; client.member < members_.size(); ++client.member) {
    Member& member = members_[client.member];
    if (member.open >= config_.auth_pending_max && !member.backend->limits_itself())
      return decide(client, AuthAnswer::busy());
    // Ids differ from member to member, so that one that answers twice does not speak for the next.
    const AuthQuestionId id(++last_question_);
    auto answer = member.backend->ask(id, client.request);
    if (!answer) {
      ++member.open;
      waiting_.emplace(id, std::move(client));
      return;
    }
    if (answer->says != AuthAnswer::Says::unknown) return decide(client, *std::move(answer));
  }
  decide_unknown(client);
}

void AuthChain::answered(AuthQuestionId id, AuthAnswer answer) {
  const auto question = waiting_.extract(id);
  if (!question) return;
  Client& client = question.mapped();
  --members_[client.member].open;
  if (answer.says != AuthAnswer::Says::unknown) return decide(client, std::move(answer));
  ++client.member;
  ask_members(std::move(client));
}

void AuthChain::decide(const Client& client, AuthAnswer answer) {
  if (answer.says == AuthAnswer::Says::allow) return decided_(client.asker, {});
  if (answer.says == AuthAnswer::Says::failed) {
    answer.reason = ReasonCode::server_unavailable;
    answer.why = fmt::format("{} has failed: {}", members_[client.member].backend->name(), answer.why);
  }
  // Workers go by the code alone: a denial with a harmless one would let the client in.
  if (!mqtt::is_error(answer.reason)) answer.reason = ReasonCode::not_authorized;
  decided_(client.asker, {.reason = answer.reason, .why = std::move(answer.why)});
}

void AuthChain::decide_unknown(const Client& client) {
  if (config_.broker.zone(client.request.zone).allow_anonymous)
    return decided_(client.asker, {.anonymous = true});
  decided_(client.asker,
           {.reason = ReasonCode::not_authorized, .why = "nobody knows it, and allow_anonymous is false"});
}

void AuthChain::withdraw(const Asker& asker) {
  cancel_if([&](const Client& client) { return client.asker == asker; });
}

void AuthChain::tick(Now now) {
  for (const Asker& asker : cancel_if([&](const Client& client) { return client.deadline <= now.mono; })) {
    decided_(asker, {.reason = ReasonCode::server_unavailable,
                     .why = "its password was not checked within auth.timeout"});
  }
}

std::vector<AuthChain::Asker> AuthChain::cancel_if(const std::function<bool(const Client&)>& is_over) {
  // Questions leave the table before backends hear of it, because a backend may answer from within cancel().
  std::vector<decltype(waiting_)::node_type> over;
  for (auto next = waiting_.begin(); next != waiting_.end();) {
    const auto question = next++;
    if (is_over(question->second)) over.push_back(waiting_.extract(question));
  }
  std::vector<Asker> askers;
  for (const auto& question : over) {
    Member& member = members_[question.mapped().member];
    --member.open;
    member.backend->cancel(question.key());
    askers.push_back(question.mapped().asker);
  }
  return askers;
}

}  // namespace meshmq::node
