#pragma once
// Judges a reader of a stream by its client's current rights.

#include <string>
#include <vector>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// History is a right of its own, so that a device's new owner cannot read the former owner's data.
class ReaderRights {
 public:
  /// `filter` lacks the mountpoint.
  ReaderRights(std::string_view stream, std::string_view filter, mqtt::QoS qos);

  /// The names that the ACL must allow: `$stream/NAME/FILTER` and FILTER.
  std::vector<std::string> subjects() const { return {history_, filter_}; }
  Judgment subscription(World& world, Channel& channel) const;
  /// A rule may deny single topics of an allowed filter. `topic` has the mountpoint.
  Judgment message(World& world, Channel& channel, std::string_view topic) const;

 private:
  std::string history_;
  std::string filter_;
  mqtt::QoS qos_;
};

}  // namespace meshmq::broker
