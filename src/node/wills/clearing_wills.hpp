#pragma once
// Retained wills with an empty payload, which are replicated as anonymous deletions.

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "cluster/contract/shared_rows.hpp"
#include "mqtt/message.hpp"

namespace meshmq::node {

/// A node tells a returning peer which of its deletions were wills. The peer matches these notices with the
/// deletions by their stamps, in either order of arrival, and can then refute them like other retained wills.
/// Thread rule: one owner.
class ClearingWills {
 public:
  /// For the other half of a match, and for this node to notice a partition.
  static constexpr Duration retention = std::chrono::minutes(2);

  struct Match {
    mqtt::MessagePtr will;
    mqtt::MessagePtr previous;
    cluster::RowStamp of_previous{};
  };

  /// Beyond `bytes_max`, the oldest notices are forgotten.
  explicit ClearingWills(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  void published(const mqtt::Message& will, cluster::RowStamp deletion, TimePoint now);
  /// For a peer that has come up.
  std::vector<std::string> frames() const;

  std::vector<Match> receive(std::string_view frame, TimePoint now);
  std::optional<Match> deleted(const mqtt::MessagePtr& previous, cluster::RowStamp of_previous,
                               cluster::RowStamp deletion, TimePoint now);
  /// `keep_notices`: a peer may yet return from a partition.
  void tick(bool keep_notices, TimePoint now);

 private:
  Match& half(cluster::RowStamp deletion, TimePoint now);
  void forget_oldest_notice();

  const std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::deque<std::pair<TimePoint, std::string>> notices_;
  std::map<cluster::RowStamp, Match> halves_;
  std::deque<std::pair<TimePoint, cluster::RowStamp>> halves_by_age_;
};

}  // namespace meshmq::node
