#pragma once
// Checks a worker's clients and subscriptions against the current access policy.

#include <optional>
#include <string>
#include <string_view>

#include "base/cursor.hpp"
#include "broker/access_findings.hpp"
#include "broker/channel/connect/closing.hpp"
#include "broker/channel/connect/session_life.hpp"

namespace meshmq::broker {

/// A pass over all sessions, which also splits a large one into slices. Thread rule: the owner of the World.
class AccessReview {
 public:
  AccessReview(World& world, Closing& closing, SessionLife& life, ReviewOptions options)
      : world_(world), closing_(closing), life_(life), options_(std::move(options)) {}

  /// True: the pass is complete.
  bool advance(Budget& budget, Now now);
  const AccessFindings& findings() const { return findings_; }

 private:
  const Config& current_zone(const Session& session) const;
  /// For an offline session, `stand_in` takes its place.
  Channel& channel_of(Session& session, Channel& stand_in) const;
  /// Empty if the client would get the same connection again.
  std::string_view objection_to(const Channel& channel) const;
  bool denies_will(Channel& channel);
  void check_login(Session& session, Now now);
  /// False: the session needs another slice.
  bool check_subscriptions(Session& session, Budget& budget, Now now);
  /// False if it takes a backend, or the next login.
  bool can_decide(Channel& channel, AclAction action, std::string_view name, AclFlags flags);
  /// Nothing: it cannot be decided here.
  std::optional<bool> allows(Channel& channel, std::string_view stored, mqtt::QoS qos);
  void check_subscription(Channel& channel, std::string_view stored, mqtt::QoS qos);
  void note(const Session& session, std::string_view what);

  World& world_;
  Closing& closing_;
  SessionLife& life_;
  const ReviewOptions options_;
  AccessFindings findings_;
  std::string next_;
  std::string begun_;  ///< the client ID to which the two counts belong
  std::size_t ordinary_left_ = 0;
  std::size_t shared_left_ = 0;
};

}  // namespace meshmq::broker
