#pragma once
// Judges what one session holds against the current access policy.

#include <string_view>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// Reviews, resumptions, merges and previews all ask this class, for connected and offline sessions alike. It
/// changes nothing and queries no backend. It must not outlive the current event.
class Judge {
 public:
  Judge(World& world, Session& session);

  /// The client is waiting for new rights, so judgments are by its former ones.
  bool awaits_rights() const;
  /// `stored` is the filter as the session stores it: mounted, and with its group.
  Judgment subscription(std::string_view stored, mqtt::QoS qos);
  /// A message is allowed by an active subscription, or by the right to subscribe to its topic.
  Judgment message(const Outgoing& outgoing);
  /// A suspended subscription matches the message, and no active one does.
  bool is_suspended(const Outgoing& outgoing);
  Judgment will();

 private:
  bool is_subscribed(const Outgoing& outgoing);
  Judgment topic_name(std::string_view mounted, mqtt::QoS qos);

  World& world_;
  Session& session_;
  const Config& zone_;  ///< the current settings of the session's zone
  Channel stand_in_;    ///< replaces the channel of an offline session
  Channel& channel_;
  bool knows_rights_;
};

}  // namespace meshmq::broker
