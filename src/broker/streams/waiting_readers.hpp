#pragma once
// Clients that have subscribed to a stream while it was deleted.

#include <set>
#include <string>
#include <tuple>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

class Closing;

/// Deleting a stream disconnects its readers. Most subscribe again at once, and get an ordinary subscription
/// that would stay silent for ever. They are therefore disconnected once more when the stream is declared
/// again. Thread rule: one owner.
class WaitingReaders {
 public:
  WaitingReaders(World& world, Closing& closing) : world_(world), closing_(closing) {}

  /// Remembers a subscription that is about to be added, if it names a deleted stream.
  void note(Session& session, std::string_view subscription);
  void tick(Now now);

 private:
  bool is_subscribed(Session& session, std::string_view subscription) const;

  World& world_;
  Closing& closing_;
  /// Each element has a connection, its generation and a subscription.
  std::set<std::tuple<ConnId, std::uint32_t, std::string>> waiting_;
};

}  // namespace meshmq::broker
