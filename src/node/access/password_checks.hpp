#pragma once
// Runs the slow password checks of built-in users and of all backends from one queue.

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "node/access/auth_backend.hpp"
#include "node/access/password_counters.hpp"
#include "node/access/password_queue.hpp"
#include "node/access/verified_logins.hpp"
#include "node/contract/config.hpp"

namespace meshmq::node {

/// The name under which clients from this address share auth.max_pending: see share_of().
std::string share_of_address(std::string_view address);

/// A password hash takes milliseconds, and a whole fleet may log in at once. If threads took the checks in
/// order of arrival, each would finish after its client had given up, and the retries would keep the queue
/// full (ADR 0037). This class starts only enough checks to keep the threads busy, lets PasswordQueue choose
/// the next one, and reuses a match for other logins with the same credentials.
///
/// Invariant: each check that is not cancelled gets exactly one call of `start` or `skip`. It is waiting or
/// running, never both, and `places_` is the sum of the places of all checks. If that exceeds
/// auth.max_pending, waiting checks are refused.
///
/// For example, one worker allows two running checks. Devices A, B and C log in, so C waits. A times out,
/// and its retry waits as well. When A's first hash matches, the retry is skipped as verified, and C starts.
///
/// Thread rule: one owner.
class PasswordChecks {
 public:
  using Action = std::function<void()>;
  /// Why a check ends without being started.
  enum class Skipped : std::uint8_t { busy, verified };
  struct Handlers {
    Action start;  ///< hands the check to another thread; finished() follows
    std::function<void(Skipped)> skip;
  };
  static constexpr Duration retry_lifetime = std::chrono::minutes(1);

  /// `secret` keys the digests of logins. The owner keeps `now` current.
  PasswordChecks(const Config& config, std::string secret, const TimePoint& now)
      : config_(config), secret_(std::move(secret)), now_(now) {}

  /// Calls one of the handlers, unless the check is cancelled first. `account` must contain everything that
  /// the password is compared with; if it is empty, the result is not reused.
  void submit(AuthQuestionId id, const AuthQuestion& question, std::string_view account, Handlers handlers);
  /// The client has left. True: the check has not started. Otherwise its result is kept for a retry.
  bool abandon(AuthQuestionId id);
  /// No handler is called afterwards. If the check is running, its thread must still report finished().
  void cancel(AuthQuestionId id);
  /// Reports whether the password of a running check `fits`. Other IDs are ignored.
  void finished(AuthQuestionId id, bool fits);
  /// Calls one Handlers::skip; false: none is due. Separate from submit(), whose caller is not reentrant.
  bool report_skipped();
  /// Calls `action` once no login waits, or with a tick, so that wrong passwords cannot block it for good.
  void after_logins(Action action);
  /// Call after the requests that have exceeded auth.timeout were cancelled.
  void tick();
  const PasswordCounters& counters() const { return counters_; }

 private:
  struct Check {
    PasswordQueue::Job job;
    std::optional<LoginDigest> login;
    Handlers handlers;
    std::size_t places = 0;  ///< of auth.max_pending
    TimePoint started{};
    bool abandoned = false;
  };

  LoginDigest digest_of(std::string_view name, std::string_view account, std::string_view password) const;
  bool is_verified(const LoginDigest& login);
  void remember_match(const Check& check);
  void expire_logins();
  Check take_waiting(AuthQuestionId id);
  void skip(AuthQuestionId id, Skipped why);
  TimePoint cutoff() const;
  bool can_finish(const PasswordQueue::Job& job) const;
  void start_next();
  void run_background();

  const Config& config_;
  const std::string secret_;
  const TimePoint& now_;
  PasswordQueue queue_;
  std::map<AuthQuestionId, Check> waiting_;  ///< in `queue_`, or too old to start in time
  std::set<std::pair<LoginDigest, AuthQuestionId>> waiting_logins_;
  std::map<AuthQuestionId, Check> running_;  ///< including cancelled ones
  std::size_t places_ = 0;
  std::deque<Action> skipped_;
  std::deque<Action> background_;
  VerifiedLogins for_retries_;
  VerifiedLogins cache_;
  Duration check_time_{};      ///< a moving average
  Duration client_timeout_{};  ///< how long the last client that left during its check had waited
  TimePoint client_timeout_expires_{};
  PasswordCounters counters_;
};

}  // namespace meshmq::node
