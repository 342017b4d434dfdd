#pragma once
// Runs the slow password checks of built-in users and of all backends from one queue.

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <set>

#include "node/access/auth_backend.hpp"
#include "node/access/password_queue.hpp"
#include "node/contract/config.hpp"

namespace meshmq::node {

/// The share of auth.max_pending that a client uses: share_of() its address.
std::string share_of_address(std::string_view address);

/// Threads get only enough checks to keep them busy, so that PasswordQueue decides the order. Limit:
/// Config::auth_pending_max checks. Thread rule: one owner.
class PasswordChecks {
 public:
  using Action = std::function<void()>;

  explicit PasswordChecks(const Config& config) : config_(config) {}

  /// Either `start` hands the check to another thread, and finished() follows, or `refuse` is called.
  void submit(AuthQuestionId id, const AuthQuestion& question, Action start, Action refuse);
  bool is_running(AuthQuestionId id) const { return running_.contains(id); }
  /// A running check still needs its finished().
  void cancel(AuthQuestionId id);
  /// Does nothing for the id of any other request.
  void finished(AuthQuestionId id, bool fits);
  /// Refuses one check that found no room; false: there is none. Separate from submit(), whose caller is
  /// not reentrant.
  bool refuse_next();

 private:
  struct Check {
    PasswordQueue::Job job;
    Action start;
    Action refuse;
  };
  void start_next();

  const Config& config_;
  std::map<AuthQuestionId, Check> checks_;
  PasswordQueue waiting_;
  std::set<AuthQuestionId> running_;  ///< including cancelled ones
  std::deque<Action> refusals_;
};

}  // namespace meshmq::node
