#pragma once
// A home compares its journal with each of its copies.

#include <cstdint>
#include <functional>
#include <list>
#include <string>

#include "node/replication/replication_streams.hpp"

namespace meshmq::node {

/// The sums of a page travel between the batches of the feed, as a page of a snapshot does. So the keeper
/// knows which changes they include, and the journal need not stand still. A copy that differs is made anew.
/// Thread rule: one owner.
class ReplicaComparisons {
 public:
  /// A comparison gives up on a keeper before the node that asked gives up on this one.
  static constexpr Duration page_wait = std::chrono::seconds(4);
  /// `meshmq_ctl` waits for a minute, and the tables come first.
  static constexpr Duration time_max = std::chrono::seconds(30);
  using Answer = std::function<void(const replica_wire::Verified&, Now)>;

  ReplicaComparisons(ReplicationContext& context, ReplicationStreams& streams)
      : context_(context), streams_(streams) {}

  void begin(const replica_wire::Verify& question, Answer answer, Now now);
  void handle(const std::string& replica_node, const replica_wire::Unequal& f, Now now);
  void advance(Now now);

 private:
  /// One keeper after the other; the last finding is the one under way.
  struct Comparison {
    Answer answer;
    replica_wire::Verified found;
    TimePoint ends_at{};
    TimePoint deadline{};  ///< of the page
    bool has_keeper = false;
    bool sums_sent = false;
    ReplicaId replica = 0;   ///< 0: the keeper has no complete one
    std::uint64_t page = 0;  ///< the number of the page that is under way
    std::string next_key{};  ///< behind that page; empty: it is the last
  };

  bool choose_keeper(Comparison& comparison, Now now);
  void follow_feed(Comparison& comparison, Now now);
  void read_page(Comparison& comparison, const std::string& from);
  void send_sums(Comparison& comparison, const std::string& from, const StorePage& page);
  void finish_keeper(Comparison& comparison, replica_wire::Finding::Outcome outcome, Now now);
  Comparison* waiting_for(std::uint64_t page);

  ReplicationContext& context_;
  ReplicationStreams& streams_;
  std::list<Comparison> comparisons_;
};

}  // namespace meshmq::node
