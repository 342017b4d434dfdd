#pragma once
// Messages that wait for a node, on their way to the sessions that have left it.

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_set>
#include <vector>

#include "node/contract/worker_context.hpp"
#include "node/forwarding/forward_links.hpp"

namespace meshmq::node {

/// A session may wake or move while a message waits for its node. So the message is also offered to all
/// nodes, once that node's sessions run somewhere; sessions take it by their Lineage. It stays on disk until
/// all have kept it while every session was in reach. The limits are those of Outbox. Thread rule: one owner.
class LateMessages {
 public:
  /// `deliver_here` gives a parcel to this node's workers; true: kept_here() follows.
  LateMessages(const WorkerContext& worker, ForwardLinks& links,
               std::function<bool(const Parcel&)> deliver_here)
      : worker_(worker), links_(links), deliver_here_(std::move(deliver_here)) {}

  /// Parcels without a row are written.
  void restore(std::vector<broker::JournalParcel> parcels);
  void set_whereabouts(std::shared_ptr<const Whereabouts> whereabouts);
  bool complete() const { return whereabouts_->complete; }
  const std::vector<Slot>& audience() const { return whereabouts_->audience; }
  const std::vector<std::string>& unsure() const { return whereabouts_->unsure; }
  const std::vector<std::string>& unheard() const { return whereabouts_->unheard; }
  /// A message that is written has to be waited for: true.
  bool keep(const std::string& node, const mqtt::MessagePtr& message);
  /// Sessions have left this node's disk while a link stood still. What is held up there now is late when it
  /// comes: their stubs relay from memory only.
  void expect_stragglers(Now now) { stragglers_before_ = now.wall - held_up_min; }
  bool keep_if_straggler(const mqtt::MessagePtr& message) {
    return message->created_at() < stragglers_before_ && !are_in(*message) &&
           keep(worker_.config.name, message);
  }
  /// `has_all(node)`: nothing waits for that node itself any more.
  void advance(const std::function<bool(const std::string&)>& has_all, Now now);
  void kept_here() { --unkept_here_; }

  static bool are_in(const mqtt::Message& message) {
    return message.topic() == late_topic && message.publisher().empty();
  }
  /// Hands them to this worker's sessions.
  void take(const mqtt::Message& wrapped, Now now);

 private:
  /// No client can publish to it [MQTT-1.5.4-2].
  static constexpr std::string_view late_topic{"$\0late", 6};
  /// Half of SessionMoves::settle_wait; the other half is for the error of clocks.
  static constexpr WallMillis held_up_min = 100;

  struct Box {
    std::deque<broker::JournalParcel> parcels;
    std::unordered_set<std::uint64_t> ids;
    std::size_t bytes = 0;
    std::size_t offered = 0;  ///< the first of them, since the whereabouts are as they are
  };

  void add(broker::JournalParcel parcel);
  void erase_first(Box& box);
  void offer(Box& box, Now now);
  bool all_have_kept() const;

  const WorkerContext worker_;
  ForwardLinks& links_;
  std::function<bool(const Parcel&)> deliver_here_;
  std::shared_ptr<const Whereabouts> whereabouts_ =
      std::make_shared<const Whereabouts>(Whereabouts{.complete = false});
  std::map<std::string, Box> boxes_;
  std::map<Slot, std::uint64_t> last_offers_;  ///< by their numbers on the links
  std::size_t unkept_here_ = 0;
  WallMillis stragglers_before_ = 0;
};

}  // namespace meshmq::node
