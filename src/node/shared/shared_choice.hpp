#pragma once
// Which destination gets a message for a shared group.

#include <array>
#include <cstdint>
#include <functional>
#include <optional>

#include "base/random.hpp"
#include "broker/contract/messages/shared_pick.hpp"
#include "broker/delivery/sticky_table.hpp"
#include "cluster/routing/route_match.hpp"
#include "mqtt/message.hpp"

namespace meshmq::node {

/// A destination of a group, and the pick that it must carry out.
struct SharedChoice {
  cluster::Slot slot;
  broker::SharedPick pick;
};

/// Implements broker.shared_subscription_strategy as arithmetic: a group's members are numbered across all
/// destinations in rank order, and a strategy yields a number. The choice is therefore fair per member,
/// however they are spread over nodes and workers, and the same on every node for the same number. Offline
/// members are included only if no member is connected. Thread rule: one owner.
class SharedChooser {
 public:
  /// True if a message may go there now.
  using Usable = std::function<bool(cluster::Slot)>;

  /// Slots below `own_slots` are this node's.
  SharedChooser(broker::SharedStrategy strategy, std::uint32_t own_slots, std::uint64_t seed);

  /// For a message that was published here.
  std::optional<SharedChoice> choose(const cluster::RouteMatch::Group& group, const mqtt::Message& message,
                                     const Usable& usable);
  /// Finds the usable destination for a pick that was made elsewhere. The pick's number is reduced to the
  /// members of that destination.
  std::optional<SharedChoice> resolve(const cluster::RouteMatch::Group& group, broker::SharedPick pick,
                                      const Usable& usable);
  /// Any member of the usable destinations.
  std::optional<SharedChoice> any(const cluster::RouteMatch::Group& group, broker::SharedPick pick,
                                  const Usable& usable);
  /// For a message whose member has failed: any(), but the hash strategies keep each key together.
  std::optional<SharedChoice> again(const cluster::RouteMatch::Group& group, const mqtt::Message& message,
                                    broker::SharedPick pick, const Usable& usable);

 private:
  std::uint32_t number_for(const cluster::RouteMatch::Group& group, const mqtt::Message& message);

  broker::SharedStrategy strategy_;
  std::uint32_t own_slots_;
  Random random_;
  std::uint64_t seed_;
  /// Counters of round_robin, by the hash of publisher and group; colliding pairs share one.
  std::array<std::uint32_t, 4096> turns_;
  broker::StickyTable sticky_;  ///< -> slot
};

}  // namespace meshmq::node
