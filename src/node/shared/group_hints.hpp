#pragma once
// Messages for shared subscriptions that this worker is responsible for until a member's session has them.

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/time.hpp"
#include "broker/journal/session_journal.hpp"
#include "cluster/routing/route_match.hpp"
#include "node/contract/envelope.hpp"

namespace meshmq::node {

/// In a cluster with durable sessions, each hint is a journal row from the moment when the message's previous
/// holder releases it until the next one has committed it. A hint names its group. If the routes of some node
/// are unknown, it names the groups that were served instead, and is matched again later. Thread rule: one
/// owner.
class GroupHints {
 public:
  struct Hint {
    mqtt::MessagePtr message;
    broker::RowNumber row = 0;  ///< 0: in memory only
    TimePoint since{};
  };
  struct Unmatched {
    Hint hint;
    std::vector<std::uint64_t> served;  ///< hashes of group names
  };
  using Waiting = std::map<std::string, std::deque<Hint>, std::less<>>;

  /// Rows of group hints are journal hints whose name is not that of a node.
  static bool owns(const broker::JournalHint& row) { return row.node.starts_with('$'); }

  void open(broker::SessionJournal& journal) { journal_ = &journal; }
  void set_durable(bool durable) { durable_ = durable; }
  /// A node that has started does not replicate before it knows whether its sessions have failed over.
  void set_replicated(bool replicated) { replicated_ = replicated; }
  bool replicated() const { return replicated_; }
  /// The row was written while the journal was not replicated, so no replica has it.
  static bool is_unreplicated(const broker::JournalHint& row) { return row.for_residents; }
  bool durable() const { return durable_ && journal_ != nullptr; }

  /// The acknowledgement of the message that is being dispatched waits for the new row.
  Hint create(std::string_view name, const mqtt::MessagePtr& message, Now now);
  void erase(const Hint& hint);
  /// A row from this node's disk, or without a number from a promoted replica.
  void restore(const broker::JournalHint& row, Now now);

  // --- hints without a reachable member
  void wait(std::string_view group, Hint hint);
  Waiting& waiting() { return waiting_; }

  // --- hints in transit to a member
  broker::Token begin_sending(std::string_view group, Hint hint);
  void committed(broker::Token token);
  /// The destination has failed: the hint waits again.
  void failed(broker::Token token);

  // --- hints for unknown routes
  void add_unmatched(const mqtt::MessagePtr& message, const cluster::RouteMatch& match, Now now);
  /// Creates a waiting hint for each group of the match that has not been served.
  void match(Unmatched& unmatched, const cluster::RouteMatch& match, Now now);
  std::deque<Unmatched>& unmatched() { return unmatched_; }

  // --- for HintHandover
  /// Removes the waiting and unmatched hints. Their rows remain, for the caller to erase or restore().
  std::vector<broker::JournalHint> extract();
  bool is_sending() const { return !sending_.empty(); }
  void copy_sending_to(std::vector<broker::JournalHint>& hints) const;

  std::size_t bytes() const { return bytes_; }

 private:
  broker::SessionJournal* journal_ = nullptr;
  bool durable_ = false;
  bool replicated_ = true;
  Waiting waiting_;
  std::unordered_map<broker::Token, std::pair<std::string, Hint>> sending_;
  std::deque<Unmatched> unmatched_;
  broker::Token last_token_ = first_hint_token;
  std::size_t bytes_ = 0;
};

}  // namespace meshmq::node
