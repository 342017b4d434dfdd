#pragma once
// The layer in front of every backend: cache, coalescing, queue, timeout and circuit breaker.

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "base/fair_slots.hpp"
#include "node/access/answer_cache.hpp"
#include "node/access/auth_backend.hpp"
#include "node/access/circuit_breaker.hpp"
#include "node/contract/config.hpp"

namespace meshmq::node {

/// What a client proves if this member of the chain accepts it.
using ProofSource = std::function<broker::LoginProof(const std::string& member, const AuthQuestion&)>;

/// What the gates of a chain share.
struct GateContext {
  const Config& config;
  const std::string secret;  ///< cache keys are keyed hashes, because some contain passwords
  Now now{};
  std::uint64_t last_id = 0;
  /// Deferred results. The chain takes them after the gate has returned.
  std::deque<std::pair<AuthQuestionId, AuthAnswer>> answers{};
  InitialAttributes initial_attributes{};
  Preconditions preconditions{};
  ProofSource proofs{};
  std::string refusal{};             ///< why no client is accepted; empty: the chain decides
  AuthSource* suspension = nullptr;  ///< if set, all walks wait for it
};

struct GateStats {
  std::uint64_t queries = 0;  ///< sent to the backend
  std::uint64_t cache_hits = 0;
  std::uint64_t coalesced = 0;
  std::uint64_t errors = 0;  ///< failed queries, including timeouts
  std::uint64_t timeouts = 0;
  std::uint64_t query_ms = 0;  ///< total duration of finished queries
  std::string last_error;
  WallMillis last_error_at = 0;
};

/// Requests with the same values share one query. Limits: AuthTraits::parallel queries run, and
/// Config::auth_pending_max wait, shared fairly between addresses. Thread rule: one owner.
class BackendGate final : public AuthSource {
 public:
  BackendGate(GateContext& context, std::unique_ptr<AuthBackend> backend)
      : context_(context), backend_(std::move(backend)), traits_(backend_->traits()) {}

  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override;
  void cancel(AuthQuestionId id) override;
  bool abandon(AuthQuestionId id) override;
  /// Handles the backend's result. Does nothing if the query is not one of this gate's.
  void answered(AuthQuestionId query, const AuthAnswer& answer);
  /// Running queries are no longer cached or shared with new requests.
  void forget(const broker::Forgetting& what);
  bool take_withdrawn_key() { return backend_->take_withdrawn_key(); }
  void tick();

  const AuthTraits& traits() const { return traits_; }
  bool serves(AuthQuestion::About about) const {
    return traits_.questions.contains(about) && backend_->serves(about);
  }
  const GateStats& stats() const { return stats_; }
  /// Why the backend is down; empty if it is up.
  std::string trouble() const;
  std::size_t pending() const { return queries_.size(); }
  std::size_t cached() const { return cache_.size(); }

 private:
  struct Query {
    std::string key;  ///< empty: invalidated while it ran
    AuthQuestion question;
    std::set<AuthQuestionId> askers;
  };
  /// Ordered by AuthQuestion::since.
  using Queue = std::set<std::pair<TimePoint, AuthQuestionId>>;

  /// nullopt if the client lacks a value that the backend needs.
  std::optional<std::string> key_of(const AuthQuestion& question) const;
  AnswerScope scope_of(const AuthQuestion& question) const;
  std::string describe(const AuthQuestion& question) const;
  Duration lifetime(const Query& query, const AuthAnswer& answer) const;
  AuthAnswer ask_local(AuthQuestionId id, const AuthQuestion& question);
  Queue& queue_of(const AuthQuestion& question) {
    return question.about == AuthQuestion::About::connect ? queued_logins_ : queued_others_;
  }
  /// Notes that this running query started too late for its clients.
  void shorten_login_wait(AuthQuestionId query);
  /// Requires a queued query.
  AuthQuestionId next_queued() const;
  void run_queued();
  /// Completes a query that was sent.
  void settle(AuthQuestionId id, AuthAnswer answer);
  /// Completes any query.
  void finish(AuthQuestionId id, const AuthAnswer& answer);

  GateContext& context_;
  const std::unique_ptr<AuthBackend> backend_;
  const AuthTraits traits_;
  AnswerCache cache_;
  CircuitBreaker breaker_;
  std::map<AuthQuestion::About, int> unusable_in_a_row_;
  GateStats stats_;
  std::map<AuthQuestionId, Query> queries_;
  std::map<std::string, AuthQuestionId> query_by_key_;
  std::map<AuthQuestionId, AuthQuestionId> query_by_asker_;
  Queue queued_logins_;
  Queue queued_others_;
  Duration login_wait_max_{};  ///< logins that have waited longer yield to newer ones
  TimePoint login_wait_expires_{};
  FairSlots<AuthQuestionId> places_{0};          ///< of both queues
  std::map<AuthQuestionId, TimePoint> running_;  ///< with their start times
};

}  // namespace meshmq::node
