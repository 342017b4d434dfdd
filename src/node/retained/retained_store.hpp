#pragma once
// Retained messages by topic, ordered level by level so that a filter is looked up without scanning the
// world.

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "mqtt/message.hpp"
#include "node/tables/deletion_marks.hpp"

namespace meshmq::node {

/// Orders topics level by level: '/' sorts before every other byte, so all topics below a level are
/// neighbours.
struct TopicOrder {
  using is_transparent = void;
  bool operator()(std::string_view a, std::string_view b) const;
};

/// [MQTT-3.3.1-5] One message per topic, the newest in the cluster. Deleted topics leave marks, as LwwRows.
/// Thread rule: one owner.
/// Worked example, filter `a/+/c`: seek `a/`, read the next level `x`, look up `a/x/c`, seek behind
/// everything that begins with `a/x`, and so on: the cost is the number of distinct second levels, not of
/// topics.
class RetainedStore final : public cluster::SharedRows {
 public:
  /// `lifetime` of messages whose publisher has not given one; 0: no end.
  explicit RetainedStore(Duration lifetime = {}) : lifetime_(lifetime) {}

  /// Stores, or deletes if the payload is empty [MQTT-3.3.1-6], unless what is there is newer. Returns true
  /// if it did.
  bool store(const mqtt::MessagePtr& message, cluster::RowStamp stamp);
  /// The message of exactly this topic, or nullptr.
  mqtt::MessagePtr find(std::string_view topic) const;
  /// Live messages whose topic matches, in order of topics.
  std::vector<mqtt::MessagePtr> match(std::string_view filter, WallMillis now) const;
  /// Messages, without marks.
  std::size_t size() const { return messages_.size() - marks_.size(); }

  // --- cluster::SharedRows; the value is Message::encode(), empty for a mark
  bool apply(std::string_view key, cluster::RowStamp stamp, std::string_view value) override;
  const cluster::BucketDigests& digests() const override { return digests_; }
  void add_marks(cluster::BucketDigests& sums, std::uint64_t since) const override {
    marks_.add_to(sums, since);
  }
  std::uint64_t sum() const override { return sum_; }
  void for_each(const cluster::BucketSet& buckets, const Visit& visit) const override;
  bool holds(std::string_view key) const override { return messages_.find(key) != messages_.end(); }
  cluster::RowLife life_of(std::string_view key, std::string_view value) const override;
  std::string in_our_time(std::string_view key, std::string_view value, WallMillis ahead) const override;
  void clock_stepped(WallMillis by, const Visit& changed) override;
  /// Looks only at marks and at what is over.
  void expire(WallMillis now, cluster::Deletions& deletions, const Forgotten& forgotten) override;

 private:
  struct Row {
    cluster::RowStamp stamp;
    mqtt::MessagePtr message;  ///< nullptr: a mark
  };
  using Messages = std::map<std::string, Row, TopicOrder>;

  /// Nothing for messages that stay.
  std::optional<WallMillis> end_of(const mqtt::Message& message) const;
  /// Counts the row in, or out again.
  void count(const Messages::value_type& item);
  bool put(std::string_view topic, cluster::RowStamp stamp, mqtt::MessagePtr message);

  void collect(std::string& prefix, std::string_view filter,
               std::vector<Messages::const_iterator>& found) const;
  void collect_below(const std::string& prefix, std::vector<Messages::const_iterator>& found) const;
  std::vector<Messages::const_iterator> lookup(std::string_view filter) const;

  Duration lifetime_;
  Messages messages_;
  DeletionMarks marks_;
  /// Of messages that have an end; the topic is the key in messages_.
  std::set<std::pair<WallMillis, std::string_view>> ends_;
  cluster::BucketDigests digests_{};
  std::uint64_t sum_ = 0;
};

}  // namespace meshmq::node
