#pragma once
// The checks and transformations from the topic in a PUBLISH to the topic that is routed.

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "broker/channel/world.hpp"
#include "topic/placeholders.hpp"

namespace meshmq::broker {

/// The client that publishes.
struct Publisher {
  const Config& zone;  ///< the limits that apply
  topic::ClientNames names;
  Channel* channel;  ///< nullptr: not connected here, so its ACL is not checked and its mountpoint is unknown
};

/// The fields of a PUBLISH that the checks need.
struct PublishHeader {
  std::string_view topic;
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  bool retain = false;
};

/// PublishTarget::refusal of a topic for which Access::is_reserved() holds.
inline constexpr mqtt::ReasonCode reserved_topic = mqtt::ReasonCode::implementation_specific_error;

/// Where a message goes, or why it is refused.
struct PublishTarget {
  std::string_view topic;
  std::optional<WallMillis> due{};                       ///< set for a delayed message
  mqtt::ReasonCode refusal = mqtt::ReasonCode::success;  ///< an error code: the message is refused
  const Fatal* fatal = nullptr;                          ///< set if the connection must be closed too
};

/// The checks that PUBLISH applies and `trace explain` reports: limits, delay, ACL, rewriting and mountpoint,
/// in this order. They are implemented only here. Thread rule: one owner.
class PublishChecks {
 public:
  /// Called for every step; the last one is `ok` if the message is accepted.
  using Listener = std::function<void(std::string_view step, bool ok, std::string text)>;

  explicit PublishChecks(World& world) : world_(world) {}

  /// The result's topic is valid until the next call. With a listener this is a dry run: nothing is counted.
  PublishTarget locate(const Publisher& publisher, const PublishHeader& header, Now now,
                       const Listener* listener = nullptr);
  /// Strips `$delayed/<when>/` from the topic. False: the time or the target topic is missing, invalid or
  /// reserved.
  bool take_delay(PublishTarget& target, Now now) const;

 private:
  /// One message passing through the checks.
  struct Way {
    const Publisher& publisher;
    const PublishHeader& header;
    Now now;
    const Listener* listener;
    PublishTarget target;
  };

  // Each returns false if the message goes no further.
  static bool keeps_limits(Way& way);
  bool has_usable_prefix(Way& way) const;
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
