#pragma once
// Retained messages by topic, ordered level by level so that a filter lookup needs no full scan.

#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/cursor.hpp"
#include "base/time.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "mqtt/message.hpp"
#include "node/tables/tombstones.hpp"

namespace meshmq::node {

/// Orders topics level by level: '/' sorts before every other byte, so all topics below a level are
/// neighbours.
struct TopicOrder {
  using is_transparent = void;
  bool operator()(std::string_view a, std::string_view b) const;
};

/// [MQTT-3.3.1-5] One message per topic, the newest in the cluster. Deleted topics leave tombstones, as in
/// LwwRows. Thread rule: one owner. Example for the filter `a/+/c`: seek `a/`, read the next level `x`, look
/// up `a/x/c`, seek past everything that begins with `a/x`, and so on. The cost is the number of distinct
/// second levels, not of topics.
class RetainedStore final : public cluster::SharedRows {
 public:
  /// `lifetime` applies to messages without an expiry interval; 0: they never expire.
  explicit RetainedStore(Duration lifetime = {}) : lifetime_(lifetime) {}

  /// Called before a message is replaced or deleted.
  std::function<void(const mqtt::Message&)> on_replace;
  /// Called before a will from another node replaces `previous`, which may be null.
  std::function<void(const mqtt::MessagePtr& will, const mqtt::MessagePtr& previous,
                     cluster::RowStamp of_previous)>
      on_will;
  /// Called when a will of this node deletes a topic, and before another node's deletion removes a message.
  std::function<void(const mqtt::Message& will, cluster::RowStamp deletion)> on_clearing_will;
  std::function<void(const mqtt::MessagePtr& previous, cluster::RowStamp of_previous,
                     cluster::RowStamp deletion)>
      on_deletion;

  /// Stores the message, or deletes the topic if the payload is empty [MQTT-3.3.1-6]. False: the stored row
  /// is newer and stays.
  bool store(const mqtt::MessagePtr& message, cluster::RowStamp stamp);
  /// The message of exactly this topic, or nullptr.
  mqtt::MessagePtr find(std::string_view topic) const;
  /// The messages that match and have not expired at `now`, in order of topics. With `now` 0, expired ones
  /// are included until they are swept. The visitor may replace or delete messages.
  Cursor<mqtt::MessagePtr> scan(std::string_view filter, WallMillis now = 0) const;
  /// Unlike `#`, this includes topics that begin with `$`.
  Cursor<mqtt::MessagePtr> scan_all(WallMillis now) const { return scan({}, now); }
  /// All of scan() in one step.
  std::vector<mqtt::MessagePtr> match(std::string_view filter, WallMillis now) const {
    return all_rows(scan(filter, now));
  }
  /// Messages, without tombstones.
  std::size_t size() const { return messages_.size() - tombstones_.size(); }

  // --- cluster::SharedRows; the value is Message::encode(), empty for a tombstone
  bool apply(std::string_view key, cluster::RowStamp stamp, std::string_view value) override;
  const cluster::BucketDigests& digests() const override { return digests_; }
  void add_tombstones(cluster::BucketDigests& sums, std::uint64_t since) const override {
    tombstones_.add_to(sums, since);
  }
  std::uint64_t sum() const override { return sum_; }
  bool scan_buckets(const cluster::BucketSet& buckets, std::string& next, Budget& budget,
                    const Visit& visit) const override;
  bool holds(std::string_view key) const override { return messages_.find(key) != messages_.end(); }
  cluster::RowLife life_of(std::string_view key, std::string_view value) const override;
  std::string in_our_time(std::string_view key, std::string_view value, WallMillis ahead) const override;
  void clock_stepped(const TimeStep& step, const Visit& changed) override;
  bool continue_clock_step(Budget& budget) override;
  /// Visits only tombstones and expired messages.
  void expire(WallMillis now, cluster::Deletions& deletions, const Forgotten& forgotten) override;

 private:
  struct Row {
    cluster::RowStamp stamp;
    mutable mqtt::MessagePtr message;  ///< nullptr: a tombstone
  };
  using Messages = std::map<std::string, Row, TopicOrder>;

  using Ends = std::set<std::pair<WallMillis, std::string_view>>;
  /// Messages whose times are still those from before a clock step.
  struct Unadjusted {
    WallMillis by = 0;
    Ends ends;
  };

  /// Precedes every use of a row's message, so readers cannot tell how far a clock step has come.
  void adjust(const Messages::value_type& item) const;
  /// Returns nothing for a message that never expires.
  std::optional<WallMillis> end_of(const mqtt::Message& message) const;
  /// Adds the row to the totals, or removes it.
  void count(const Messages::value_type& item);
  bool put(std::string_view topic, cluster::RowStamp stamp, mqtt::MessagePtr message);

  /// One slice of scan(), from the topic `next` on.
  bool advance(std::string_view filter, WallMillis now, std::string& next, Budget& budget,
               const Cursor<mqtt::MessagePtr>::Visit& visit) const;

  Duration lifetime_;
  Messages messages_;
  std::size_t dollar_topics_ = 0;  ///< messages that `#` does not match
  Tombstones tombstones_;
  /// Messages that expire; the topic is the key in messages_.
  mutable Ends ends_;
  mutable std::list<Unadjusted> unadjusted_;
  Visit on_adjusted_;
  cluster::BucketDigests digests_{};
  std::uint64_t sum_ = 0;
};

}  // namespace meshmq::node
