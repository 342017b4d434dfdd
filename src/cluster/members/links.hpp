#pragma once
// The life cycle of control links: dialing, handshake, establishment and loss.

#include <string>
#include <string_view>

#include "cluster/members/world.hpp"

namespace meshmq::cluster {

/// Observes members coming and going, and can keep them separate.
class LinkObserver {
 public:
  virtual ~LinkObserver() = default;
  /// Returns false if the linked peer must not be established now.
  virtual bool may_establish(const std::string& node, const Peer& peer) = 0;
  virtual void established(const std::string& node, const Peer& peer, Now now) = 0;
  virtual void lost(const std::string& node, const Peer& peer, LinkError error, Now now) = 0;
};

/// All members keep dialing each other, which is how a restarted node finds its cluster. Autocleaned nodes
/// are dialed occasionally too, because they may return. Thread rule: one owner.
class Links {
 public:
  /// How long a linked non-member has to send its request.
  static constexpr Duration non_member_wait = std::chrono::seconds(5);
  static constexpr Duration cleaned_pause = std::chrono::seconds(30);
  /// A peer that has rejected this node and is unreachable now may just be restarting.
  static constexpr Duration rejection_memory = std::chrono::seconds(30);

  explicit Links(World& world) : world_(world) {}
  /// Call before any event.
  void observe(LinkObserver& observer) { observer_ = &observer; }

  void up(const std::string& node, Now now);
  /// Returns whether the peer was established.
  bool down(const std::string& node, LinkError error, std::string_view detail, Now now);
  void hang_up(const std::string& node, Peer& peer);
  void hang_up_all();
  void dial(const std::string& node, Peer& peer, Now now);
  void dial_members(Now now);
  void say_hello(const std::string& node);
  /// Call after this node has joined another cluster, whose members may have connected earlier.
  void say_hello_to_all();
  /// Call when both nodes know that they are in one cluster. Returns whether the peer is now established.
  bool establish(const std::string& node, Peer& peer, Now now);
  void lose(const std::string& node, Peer& peer, LinkError error, Now now);

 private:
  World& world_;
  LinkObserver* observer_ = nullptr;
};

}  // namespace meshmq::cluster
