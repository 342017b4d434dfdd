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

/// The share of auth.max_pending that a client uses: share_of() its address.
std::string share_of_address(std::string_view address);

/// Threads get only enough checks to keep them busy, so that PasswordQueue decides the order. ADR 0037
/// explains why a storm ends. Limit: Config::auth_pending_max checks. Thread rule: one owner.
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
  /// A running check still needs its finished().
  void cancel(AuthQuestionId id);
  /// Does nothing for the id of any other request.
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
  std::map<AuthQuestionId, Check> waiting_;  ///< those in the queue, and those that are left to time out
  std::set<std::pair<LoginDigest, AuthQuestionId>> waiting_logins_;
  std::map<AuthQuestionId, Check> running_;  ///< including cancelled ones
  std::size_t places_ = 0;
  std::deque<Action> skipped_;
  std::deque<Action> background_;
  VerifiedLogins for_retries_;
  VerifiedLogins cache_;
  Duration check_time_{};      ///< a moving average
  Duration client_timeout_{};  ///< after which a client last left during its check
  TimePoint client_timeout_expires_{};
  PasswordCounters counters_;
};

}  // namespace meshmq::node
