#pragma once
// What stands before every backend: cache, coalescing, queue, time limit, circuit breaker.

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

/// What the gates of a chain share.
struct GateContext {
  const Config& config;
  const std::string secret;  ///< keys of the cache are keyed hashes, because passwords are part of some
  Now now{};
  std::uint64_t last_id = 0;
  /// Answers that were put off. The chain takes them when the gate has returned.
  std::deque<std::pair<AuthQuestionId, AuthAnswer>> answers{};
};

struct GateStats {
  std::uint64_t queries = 0;  ///< that the backend got
  std::uint64_t cache_hits = 0;
  std::uint64_t coalesced = 0;
  std::uint64_t errors = 0;  ///< of queries, time-outs included
  std::uint64_t timeouts = 0;
  std::uint64_t query_ms = 0;  ///< of all that have ended
  std::string last_error;
  WallMillis last_error_at = 0;
};

/// Questions with the same values share one query. Limits: AuthTraits::parallel queries run, and
/// Config::auth_pending_max wait, shared by address. Thread rule: one owner.
class BackendGate final : public AuthSource {
 public:
  BackendGate(GateContext& context, std::unique_ptr<AuthBackend> backend)
      : context_(context), backend_(std::move(backend)), traits_(backend_->traits()) {}

  std::optional<AuthAnswer> ask(AuthQuestionId id, const AuthQuestion& question) override;
  void cancel(AuthQuestionId id) override;
  /// The backend's answer; nothing happens if the query is not one of this gate.
  void answered(AuthQuestionId query, const AuthAnswer& answer);
  /// Queries that run are neither cached nor joined any more.
  void forget(const broker::Forgetting& what);
  void tick();

  const AuthTraits& traits() const { return traits_; }
  const GateStats& stats() const { return stats_; }
  /// Why the backend is down; empty: it is not.
  std::string trouble() const;
  std::size_t pending() const { return queries_.size(); }
  std::size_t cached() const { return cache_.size(); }

 private:
  struct Query {
    std::string key;  ///< empty: forgotten while it ran
    AuthQuestion question;
    std::set<AuthQuestionId> askers;
  };

  /// Nothing if the client lacks a value that the backend needs.
  std::optional<std::string> key_of(const AuthQuestion& question) const;
  AnswerScope scope_of(const AuthQuestion& question) const;
  std::string describe(const AuthQuestion& question) const;
  Duration lifetime(const Query& query, const AuthAnswer& answer) const;
  void run_queued();
  /// The end of a query that ran.
  void settle(AuthQuestionId id, AuthAnswer answer);
  /// The end of any query.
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
  std::set<std::pair<TimePoint, AuthQuestionId>> queue_;  ///< by AuthQuestion::since
  FairSlots<AuthQuestionId> places_{0};                   ///< of the queue
  std::map<AuthQuestionId, TimePoint> running_;           ///< since when
};

}  // namespace meshmq::node
