#pragma once
// The authentication chain: backends are queried in order until one recognizes the client.

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "base/time.hpp"
#include "node/access/auth_backend.hpp"
#include "node/access/auth_walk.hpp"
#include "node/access/password_checks.hpp"
#include "node/contract/config.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

/// Runs `work` on another thread, and hands its result to AuthChain::backend_answered().
using AuthOffload = std::function<void(AuthQuestionId, std::function<AuthAnswer()> work)>;

/// Implemented as a backend, so that a gate caches and coalesces its work: a thousand clients with the same
/// name and password cost one bcrypt.
class SlowHashes final : public AuthBackend {
 public:
  using Skip = std::function<void(AuthQuestionId, PasswordChecks::Skipped)>;
  SlowHashes(PasswordChecks& checks, AuthOffload offload, Skip skip)
      : checks_(checks), offload_(std::move(offload)), skip_(std::move(skip)) {}

  AuthTraits traits() const override {
    return {.name = "hashes",
            .questions = {{AuthQuestion::About::connect, {"", "P"}}},
            .parallel = SIZE_MAX,
            .timeout = std::chrono::hours(1)};
  }
  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override {
    const auto compare = [fits = question.stored.fits, password = question.password.value_or("")] {
      return fits(password) ? AuthAnswer::allow() : AuthAnswer::unknown();
    };
    checks_.submit(id, question, question.stored.identity,
                   {[this, id, compare] { offload_(id, compare); }, std::bind_front(skip_, id)});
    return std::nullopt;
  }
  bool abandon(AuthQuestionId id) override { return checks_.abandon(id); }
  bool withdraw(AuthQuestionId id) override {
    if (!checks_.abandon(id)) return false;
    checks_.cancel(id);
    return true;
  }

 private:
  PasswordChecks& checks_;
  const AuthOffload offload_;
  const Skip skip_;
};

/// Passes requests and results between the clients' AuthWalks and the members of the chain. Limit:
/// Config::auth_timeout for a whole walk. Thread rule: one owner.
class AuthChain {
 public:
  using Asker = std::pair<WorkerIndex, Token>;
  /// Receives the decisions. It must not call back.
  using Decided = std::function<void(const Asker&, broker::Admission)>;
  using Tried = std::function<void(const AuthOutcome&, Duration took)>;

  /// `secret` keys the hashes under which results are cached.
  AuthChain(const Config& config, std::string secret, Decided decided);

  /// `source` becomes the last part of the built-in member, and must outlive the last event.
  void add_built_in(AuthSource& source) { members_.front().sources.push_back(&source); }
  /// Starts `backend`. If the configured order does not list it, it is queried last.
  void add(std::unique_ptr<AuthBackend> backend, OnError on_error = OnError::deny);
  /// Makes all requests wait, the running ones too. They start again with the chain that resume() finds.
  void suspend(Now now);
  /// With a `refusal`, all clients are refused with Server unavailable.
  void resume(std::string refusal, Now now);
  bool is_open() const { return context_.suspension == nullptr && context_.refusal.empty(); }
  /// Keeps only these backends, in this default order. The chain must be suspended.
  void keep_only(const std::vector<std::string>& names);
  /// Starts the running requests of these clients again.
  void restart_if(const std::function<bool(const broker::AdmissionRequest&)>& selects, Now now);
  /// Refuses the waiting logins of these clients.
  void refuse_if(const std::function<bool(const broker::AdmissionRequest&)>& selects,
                 const broker::Admission& refusal, Now now);
  void set_proofs(ProofSource proofs) { context_.proofs = std::move(proofs); }
  void set_preconditions(Preconditions conditions) { context_.preconditions = std::move(conditions); }
  void set_offload(AuthOffload offload);
  void set_initial_attributes(InitialAttributes compute) { context_.initial_attributes = std::move(compute); }
  bool sets_attributes() const { return context_.initial_attributes != nullptr; }
  std::deque<AuthMember>& members() { return members_; }
  PasswordChecks& password_checks() { return password_checks_; }
  bool has_backends() const { return members_.size() > 1; }

  /// Exactly one decision follows, immediately or later, unless the request is withdrawn.
  void ask(const Asker& asker, AuthWalk::Plan plan, Now now);
  /// Tests a client against the chain, or against its member `only`.
  void try_out(broker::AdmissionRequest request, std::string only, Now now, Tried tried);
  void withdraw(const Asker& asker);
  /// The client has closed its side of the connection. It may still read a response, so it is refused only
  /// if it has timed out or would wait in a queue, and only with auth.drop_closed_logins.
  void abandon(const Asker& asker, Now now);
  /// How many logins have stayed in a queue because auth.drop_closed_logins is off.
  std::uint64_t closed_logins_kept() const { return closed_logins_kept_; }
  /// Delivers an asynchronous result of a built-in source.
  void answered(AuthQuestionId id, AuthAnswer answer);
  /// Delivers an asynchronous result of a backend.
  void backend_answered(AuthQuestionId id, const AuthAnswer& answer, Now now);
  /// Ensures that no later decision about these clients uses the result of an earlier backend query.
  void forget(const broker::Forgetting& what, Now now);
  void tick(Now now);

 private:
  struct Suspension final : AuthSource {
    std::optional<AuthAnswer> ask(AuthQuestionId, const AuthQuestion&) override { return std::nullopt; }
  };
  struct Client {
    Asker asker;
    std::unique_ptr<AuthWalk> walk;
    TimePoint since;
    Tried tried{};
    bool abandoned = false;
  };

  std::unique_ptr<AuthWalk> make_walk(AuthWalk::Plan plan);
  void go_on(Client client);
  void refuse_if_queued(AuthQuestionId id);
  void refuse_closed(AuthQuestionId id);
  void give_up_late(Now now);
  void take_answers();
  Client take_waiting(AuthQuestionId id);
  /// Returns the clients whose requests were cancelled.
  std::vector<Client> cancel_if(const std::function<bool(const Client&)>& is_over);
  void for_each_gate(const std::function<void(BackendGate&)>& visit);

  Suspension suspension_;
  GateContext context_;
  const Decided decided_;
  std::deque<AuthMember> members_;
  PasswordChecks password_checks_{context_.config, context_.secret, context_.now.mono};
  std::unique_ptr<BackendGate> hashes_;
  std::map<AuthQuestionId, Client> waiting_;
  std::map<Asker, AuthQuestionId> question_of_;
  TimePoint oldest_since_ = TimePoint::max();  ///< no client has waited longer
  std::uint64_t closed_logins_kept_ = 0;
  bool takes_answers_ = false;
};

}  // namespace meshmq::node
