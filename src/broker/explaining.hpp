#pragma once
// A dry run of a message's path, which reports what would happen to it.

#include <string>
#include <string_view>
#include <vector>

#include "broker/channel/world.hpp"
#include "broker/explain.hpp"

namespace meshmq::broker {

class Publishing;

/// Changes no state and no metrics. Thread rule: the owner of the World.
class Explaining {
 public:
  Explaining(World& world, const Publishing& publishing) : world_(world), publishing_(publishing) {}

  /// Topic, ACL and rewriting. On success, the last step `topic` holds the topic that is routed.
  std::vector<ExplainStep> publish(const ExplainQuestion& question, Now now);
  /// Session, subscriptions, window, queue and limits; `topic` is the one that is routed. Empty if there is
  /// no session.
  std::vector<ExplainStep> delivery(const ExplainQuestion& question, Now now);

 private:
  /// The subscriptions of a session that the topic matches.
  struct Matched {
    std::vector<std::string> filters;
    bool direct = false;  ///< one of them delivers to this client for certain
    mqtt::QoS qos = mqtt::QoS::at_most_once;
    std::vector<const SharedGroup*> groups;
  };

  void add(std::string_view step, bool ok, std::string text);
  Matched match(Session& session, const ExplainQuestion& question) const;
  void say_session(const Session& session, Now now);
  bool say_stream(const Session& session, std::string_view topic);
  bool say_subscriptions(Session& session, const ExplainQuestion& question, const Matched& matched);
  std::string why_unsubscribed(const Session& session, const ExplainQuestion& question) const;
  bool passes_filter(Session& session, std::string_view topic, Now now);
  void say_groups(const Matched& matched);
  void say_access(Session& session, const Matched& matched, Now now);
  void say_way_out(const Session& session, std::string_view topic, mqtt::QoS qos);

  World& world_;
  const Publishing& publishing_;
  std::vector<ExplainStep> steps_;
};

}  // namespace meshmq::broker
