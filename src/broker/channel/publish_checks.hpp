#pragma once
// Where a PUBLISH goes: from the topic that its client names to the one that is routed.

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "broker/channel/world.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::broker {

/// Who publishes.
struct Publisher {
  const Config& zone;  ///< whose limits count
  topic::ClientNames names;
  Channel*
      channel;  ///< nullptr: not connected here. Its rules are not asked then, its mountpoint is not known
};

/// What a PUBLISH says, as far as rules ask.
struct PublishHeader {
  std::string_view topic;
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  bool retain = false;
};

/// Where a message goes, or why it goes nowhere.
struct PublishTarget {
  std::string_view topic;
  std::optional<WallMillis> due{};                       ///< when, if not now
  mqtt::ReasonCode refusal = mqtt::ReasonCode::success;  ///< an error: the message ends here
  const Fatal* fatal = nullptr;                          ///< and its connection, for this reason
};

/// The rules that PUBLISH keeps to and `trace explain` tells: limits, delay, access, rewriting, mountpoint,
/// in this order. Nobody else knows them. Thread rule: one owner.
class PublishChecks {
 public:
  /// Hears of every step; the last one is `ok` if the message goes on.
  using Listener = std::function<void(std::string_view step, bool ok, std::string text)>;

  explicit PublishChecks(World& world) : world_(world) {}

  /// The topic of the result lives until the next call. Whoever listens only asks: nothing is counted.
  PublishTarget locate(const Publisher& publisher, const PublishHeader& header, Now now,
                       const Listener* listener = nullptr);
  /// Takes `$delayed/<when>/` off the topic. False: it does not say when or where.
  bool take_delay(PublishTarget& target, Now now) const;

 private:
  /// One message on its way through the rules.
  struct Way {
    const Publisher& publisher;
    const PublishHeader& header;
    Now now;
    const Listener* listener;
    PublishTarget target;
  };

  // Each returns false if the message goes no further.
  static bool keeps_limits(Way& way);
  bool is_delayed_well(Way& way) const;
  bool is_allowed(Way& way);
  bool is_rewritten_well(Way& way);
  bool is_mounted_well(Way& way);
  bool explain_access(const Way& way);
  bool may_publish(const Way& way, std::string_view topic);

  World& world_;
  std::string rewritten_;  ///< scratch
  std::string mounted_;    ///< scratch
};

}  // namespace meshmq::broker
