#pragma once
// The primary's side of `cluster verify`: compares the journal with each of its replicas.

#include <cstdint>
#include <functional>
#include <list>
#include <string>

#include "node/replication/replication_streams.hpp"

namespace meshmq::node {

/// A page's checksums travel in the replication stream, between batches. The replica node therefore knows
/// which changes they include, and writes need not pause. A replica that differs is rebuilt. Thread rule: one
/// owner.
class ReplicaComparisons {
 public:
  /// Shorter than the time-out of the node that asked.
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
  /// One replica node at a time; the last finding is in progress.
  struct Comparison {
    Answer answer;
    replica_wire::Verified found;
    TimePoint ends_at{};
    TimePoint deadline{};  ///< of the page
    bool has_node = false;
    bool sums_sent = false;
    ReplicaId replica = 0;   ///< 0: the node has no complete replica
    std::uint64_t page = 0;  ///< the page in progress
    std::string next_key{};  ///< after that page; empty: it is the last
  };

  bool choose_node(Comparison& comparison, Now now);
  void follow_stream(Comparison& comparison, Now now);
  void read_page(Comparison& comparison, const std::string& from);
  void send_sums(Comparison& comparison, const std::string& from, const StorePage& page);
  void finish_node(Comparison& comparison, replica_wire::Finding::Outcome outcome, Now now);
  Comparison* waiting_for(std::uint64_t page);

  ReplicationContext& context_;
  ReplicationStreams& streams_;
  std::list<Comparison> comparisons_;
};

}  // namespace meshmq::node
