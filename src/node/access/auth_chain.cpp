#include "node/access/auth_chain.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "broker/acl/acl_source.hpp"

namespace meshmq::node {

AuthChain::AuthChain(const Config& config, std::string secret, Decided decided)
    : context_{config, std::move(secret)}, decided_(std::move(decided)) {
  members_.push_back({.name = std::string(built_in_member)});
}

void AuthChain::add(std::unique_ptr<AuthBackend> backend, OnError on_error) {
  MESHMQ_ASSERT(members_.size() < broker::file_acl_source, "the configuration limits the number of backends");
  backend->start();
  AuthMember member{.name = backend->traits().name,

                    .on_error = on_error};
  while (std::ranges::count(members_, member.number, &AuthMember::number) > 0) ++member.number;
  member.gate = std::make_unique<BackendGate>(context_, std::move(backend));
  if (member.is_asked(AuthQuestion::About::connect)) member.sources.push_back(member.gate.get());
  members_.push_back(std::move(member));
}

void AuthChain::suspend(Now now) {
  if (std::exchange(context_.suspension, &suspension_) == nullptr)
    restart_if([](const broker::AdmissionRequest&) { return true; }, now);
}

void AuthChain::resume(std::string refusal, Now now) {
  context_.refusal = std::move(refusal);
  if (std::exchange(context_.suspension, nullptr) != nullptr)
    restart_if([](const broker::AdmissionRequest&) { return true; }, now);
}

void AuthChain::keep_only(const std::vector<std::string>& names) {
  MESHMQ_ASSERT(context_.suspension != nullptr, "running walks point to the members");
  // The built-in member stays in place: suspended walks point to it.
  std::map<std::string, AuthMember> former;
  for (; members_.size() > 1; members_.pop_back()) std::swap(former[members_.back().name], members_.back());
  for (const std::string& name : names) {
    if (auto member = former.extract(name)) members_.push_back(std::move(member.mapped()));
  }
}

void AuthChain::set_offload(AuthOffload offload) {
  const auto skip = [this](AuthQuestionId id, PasswordChecks::Skipped why) {
    AuthAnswer answer = why == PasswordChecks::Skipped::busy ? AuthAnswer::busy() : AuthAnswer::allow();
    answer.keep = Duration(0);
    hashes_->answered(id, answer);
  };
  hashes_ = std::make_unique<BackendGate>(
      context_, std::make_unique<SlowHashes>(password_checks_, std::move(offload), skip));
}

std::unique_ptr<AuthWalk> AuthChain::make_walk(AuthWalk::Plan plan) {
  return std::make_unique<AuthWalk>(context_, members_, hashes_.get(), std::move(plan));
}

void AuthChain::ask(const Asker& asker, AuthWalk::Plan plan, Now now) {
  context_.now = now;
  go_on({asker, make_walk(std::move(plan)), now.mono});
  take_answers();
}

void AuthChain::try_out(broker::AdmissionRequest request, std::string only, Now now, Tried tried) {
  context_.now = now;
  go_on({Asker(), make_walk({.request = std::move(request), .trial = true, .only = std::move(only)}),
         now.mono, std::move(tried)});
  take_answers();
}

void AuthChain::go_on(Client client) {
  while (AuthSource* source = client.walk->source()) {
    // Each step has its own id, so that a source that responds twice cannot answer for the next one.
    const AuthQuestionId id(++context_.last_id);
    auto answer = source->ask(id, client.walk->question());
    if (!answer) {
      if (!client.tried) question_of_[client.asker] = id;
      oldest_since_ = std::min(oldest_since_, client.since);
      if (waiting_.emplace(id, std::move(client)).first->second.abandoned) refuse_if_queued(id);
      return;
    }
    client.walk->take(*std::move(answer));
  }
  if (client.tried) return client.tried(client.walk->finish(), context_.now.mono - client.since);
  decided_(client.asker, client.walk->finish().admission);
}

void AuthChain::answered(AuthQuestionId id, AuthAnswer answer) {
  context_.answers.emplace_back(id, std::move(answer));
  take_answers();
}

void AuthChain::backend_answered(AuthQuestionId id, const AuthAnswer& answer, Now now) {
  context_.now = now;
  password_checks_.finished(id, answer.decision == AuthAnswer::Decision::allow);
  for_each_gate([&](BackendGate& gate) { gate.answered(id, answer); });
  take_answers();
}

void AuthChain::take_answers() {
  // A built-in source may respond for one client while it is being queried for another.
  if (std::exchange(takes_answers_, true)) return;
  while (!context_.answers.empty() || password_checks_.report_skipped()) {
    if (context_.answers.empty()) continue;
    auto [id, answer] = std::move(context_.answers.front());
    context_.answers.pop_front();
    if (!waiting_.contains(id)) continue;
    Client client = take_waiting(id);
    client.walk->take(std::move(answer));
    go_on(std::move(client));
  }
  takes_answers_ = false;
}

AuthChain::Client AuthChain::take_waiting(AuthQuestionId id) {
  Client client = std::move(waiting_.extract(id).mapped());
  if (!client.tried) question_of_.erase(client.asker);
  return client;
}

void AuthChain::withdraw(const Asker& asker) {
  const auto found = question_of_.find(asker);
  if (found == question_of_.end()) return;
  const AuthQuestionId id = found->second;
  take_waiting(id).walk->source()->cancel(id);
}

void AuthChain::abandon(const Asker& asker, Now now) {
  context_.now = now;
  const auto found = question_of_.find(asker);
  if (found == question_of_.end()) return;
  waiting_.at(found->second).abandoned = true;
  refuse_if_queued(found->second);
}

void AuthChain::refuse_if_queued(AuthQuestionId id) {
  AuthSource& source = *waiting_.at(id).walk->source();
  if (!source.abandon(id)) return;
  if (!context_.config.drop_closed_logins) {
    ++closed_logins_kept_;
    return;
  }
  const Asker asker = take_waiting(id).asker;
  source.cancel(id);
  decided_(asker, {.reason = mqtt::ReasonCode::server_busy,
                   .why = "the client closed the connection while its login was queued"});
}

void AuthChain::forget(const broker::Forgetting& what, Now now) {
  context_.now = now;
  for (const AuthMember& member : members_) {
    if (member.gate) member.gate->forget(what);
  }
  restart_if(
      [&](const broker::AdmissionRequest& request) {
        return what.means(request.client_id, request.username);
      },
      now);
}

void AuthChain::restart_if(const std::function<bool(const broker::AdmissionRequest&)>& selects, Now now) {
  context_.now = now;
  for (Client& client : cancel_if([&](const Client& one) { return selects(one.walk->plan().request); })) {
    client.walk = make_walk(client.walk->plan());
    go_on(std::move(client));
  }
  take_answers();
}

void AuthChain::refuse_if(const std::function<bool(const broker::AdmissionRequest&)>& selects,
                          const broker::Admission& refusal, Now now) {
  context_.now = now;
  const auto is_refused = [&](const Client& one) {
    const broker::AdmissionRequest& request = one.walk->plan().request;
    return !one.tried && request.purpose == broker::AdmissionPurpose::connect && selects(request);
  };
  for (const Client& client : cancel_if(is_refused)) decided_(client.asker, refusal);
  take_answers();
}

void AuthChain::tick(Now now) {
  context_.now = now;
  for_each_gate([](BackendGate& gate) { gate.tick(); });
  take_answers();
  give_up_late(now);
  password_checks_.tick();
  take_answers();
}

void AuthChain::give_up_late(Now now) {
  const Duration limit = context_.config.auth_timeout;
  // Scanning all clients of a storm takes a millisecond.
  if (oldest_since_ > now.mono - limit) return;
  oldest_since_ = TimePoint::max();
  const auto is_late = [&](const Client& one) {
    const bool late = now.mono - one.since >= limit;
    if (!late) oldest_since_ = std::min(oldest_since_, one.since);
    return late;
  };
  for (Client& client : cancel_if(is_late)) {
    client.walk->give_up();
    go_on(std::move(client));
  }
}

std::vector<AuthChain::Client> AuthChain::cancel_if(const std::function<bool(const Client&)>& is_over) {
  std::vector<AuthQuestionId> ids;
  for (const auto& [id, client] : waiting_) {
    if (is_over(client)) ids.push_back(id);
  }
  // Requests leave the table before their sources are told, because a source may respond from within
  // cancel().
  std::vector<Client> over;
  over.reserve(ids.size());
  for (const AuthQuestionId id : ids) over.push_back(take_waiting(id));
  for (std::size_t i = 0; i < ids.size(); ++i) over[i].walk->source()->cancel(ids[i]);
  return over;
}

void AuthChain::for_each_gate(const std::function<void(BackendGate&)>& visit) {
  for (const AuthMember& member : members_) {
    if (member.gate) visit(*member.gate);
  }
  if (hashes_) visit(*hashes_);
}

}  // namespace meshmq::node
