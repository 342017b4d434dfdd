#pragma once
// Deduplication for a session that has moved, failed over or been merged.

#include <boost/unordered/unordered_flat_set.hpp>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include <algorithm>
#include "broker/contract/messages/outgoing.hpp"

namespace meshmq::broker {

/// Version 0.3 and earlier remember each copy of a message under an id of its own.
inline std::uint64_t legacy_copy_id(const mqtt::Message& message, std::uint32_t subscription_id) {
  return message.id() + subscription_id * 0x9E3779B97F4A7C15;
}

/// The test for duplicates: the id of a message stands for all its copies.
template <class Ids>
bool contains_message(const Ids& ids, const Outgoing& outgoing) {
  const auto has_copy = [&](std::uint32_t id) { return ids.contains(legacy_copy_id(*outgoing.message, id)); };
  return ids.contains(outgoing.message->id()) ||
         std::ranges::any_of(outgoing.subscription_ids.values(), has_copy);
}

/// For reading a stored queue, in which the copies of one message follow each other. Only the first is
/// tested.
class SiblingCopies {
 public:
  /// Whether this is a further copy of the message that was accepted last.
  bool contains(const Outgoing& outgoing) const {
    return !outgoing.group && message_ != 0 && outgoing.message->id() == message_ &&
           identifier_of(outgoing) != identifier_;
  }
  void accepted(const Outgoing& outgoing) {
    if (outgoing.group || contains(outgoing)) return;
    message_ = outgoing.message->id();
    identifier_ = identifier_of(outgoing);
  }

 private:
  static std::uint32_t identifier_of(const Outgoing& outgoing) {
    return outgoing.subscription_ids.empty() ? 0 : outgoing.subscription_ids.values().front();
  }

  std::uint64_t message_ = 0;
  std::uint32_t identifier_ = 0;  ///< of its first copy
};

/// A session gets one copy for each of its shared groups, besides that for its other subscriptions.
std::uint64_t received_id(const Outgoing& outgoing);

/// The id of a copy that was sent at QoS 0, which the journal does not record.
inline std::uint64_t downgraded_id(const mqtt::Message& message) {
  return ~message.id();
}

using MessageIds = boost::unordered_flat_set<std::uint64_t>;

/// What was delivered to a session: the messages among `ids`, dispatched on its node, that match `filters`.
struct Delivered {
  MessageIds ids;
  std::vector<std::string> filters;
};

/// Decides whether a direct, relayed or merged message is a duplicate. These ids have no age and end with the
/// Arrival. The journal's DedupWindow ages its ids, and snapshots carry the two in separate fields.
class ReceivedMessages {
 public:
  MessageIds& ids() { return ids_; }
  /// What the local session had delivered when another was merged into it.
  Delivered& before_merge() { return merge().local; }
  /// What the sessions that were merged into it had delivered.
  Delivered& by_merged() { return merge().merged; }
  std::span<const std::string> filters_before_merge() const {
    return merge_ ? merge_->local.filters : std::span<const std::string>();
  }
  bool has_merged_subscriptions() const { return merge_ && !merge_->merged.filters.empty(); }
  /// Frees the ids of before_merge(), of which a session can have thousands.
  void end_relaying() {
    if (merge_) merge_->local.ids = MessageIds();
  }

  bool contains(const Outgoing& outgoing) const;
  /// Records a message as received. Returns false for a duplicate.
  bool insert(const Outgoing& outgoing);
  /// As insert(), for a message from a former owner or from the queue of a merged session.
  bool insert_indirect(const Outgoing& outgoing) {
    return !delivered_before_merge(outgoing) && insert(outgoing);
  }
  bool delivered_before_merge(const Outgoing& outgoing) const;
  bool delivered_by_merged(const Outgoing& outgoing) const;

 private:
  struct Merge {
    Delivered local;
    Delivered merged;
  };
  Merge& merge();

  MessageIds ids_;
  std::unique_ptr<Merge> merge_;  ///< most sessions are never merged
};

}  // namespace meshmq::broker
