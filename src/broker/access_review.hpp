#pragma once
// Checks a worker's clients and subscriptions against the current access policy.

#include <string>
#include <string_view>

#include "base/cursor.hpp"
#include "broker/access_findings.hpp"
#include "broker/channel/connect/closing.hpp"
#include "broker/channel/connect/session_life.hpp"
#include "broker/channel/subscribe/session_checks.hpp"

namespace meshmq::broker {

/// A pass over the sessions of a ReviewScope, which also splits a large one into slices. Thread rule: the
/// owner of the World.
class AccessReview {
 public:
  AccessReview(World& world, Closing& closing, SessionLife& life, Authorizing& authorizing,
               ReviewOptions options);

  /// True: the pass is complete.
  bool advance(Budget& budget, Now now);
  const AccessFindings& findings() const { return findings_; }

 private:
  /// Enforcement visits the connected clients first, because only they can receive anything.
  enum class Phase : std::uint8_t { all, connected, offline };

  bool is(ReviewMode mode) const { return options_.mode == mode; }
  /// Advances `next_` to the first client ID in the scope that has a session. False: there is none.
  bool find_next();
  void list_login(const Channel& channel);
  /// False: the session needs another slice.
  bool visit(Budget& budget, Now now);
  /// The zone that the client would get now.
  const Config& zone_for(const Channel& channel) const;
  /// Why the client could not connect again with the same rights; empty if no local rule says so.
  std::string_view login_denial(const Channel& channel) const;
  std::string_view candidate_denial(const Channel& channel) const;
  void check_login(Session& session, Now now);
  void renew_login(Channel& channel, Now now);
  SubscriptionCheck new_check();
  void note(const Session& session, std::string_view what);

  World& world_;
  Closing& closing_;
  SessionLife& life_;
  Authorizing& authorizing_;
  ReviewOptions options_;  ///< the user names of its scope are replaced by client IDs
  Phase phase_ = Phase::all;
  AccessFindings findings_;
  std::string next_;
  std::string begun_;  ///< the client ID to which `check_` belongs
  SubscriptionCheck check_;
};

}  // namespace meshmq::broker
