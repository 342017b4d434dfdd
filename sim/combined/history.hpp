#pragma once
// When nodes and links were failing, and where the sessions were: the facts on which excuses depend.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/combined/span.hpp"
#include "sim/process.hpp"

namespace meshmq::sim {

struct Outage {
  /// Bits, so that a query can name several.
  enum Kind : unsigned {
    crash = 1,
    stop = 2,
    partition = 4,  ///< of one link, or of all links of a suspended process
    slow_link = 8,
    disk_stall = 16,
    disk_full = 32,
    slowness = 64,  ///< of a disk or a busy link; it excuses only that messages expire
  };
  static constexpr unsigned down = crash | stop;
  static constexpr unsigned any = ~0U;

  Kind kind = crash;
  std::string node;
  std::string peer;  ///< the other end, if one link is affected
  /// Ends when the cause is over, and the node serves and has its links again.
  Span span;
  Micros cause_ends = Span::open;
  Micros first_write = Span::open;  ///< of the node's session store, since a disk stall began

  bool affects(const std::string& name) const { return node == name || peer == name; }
};

struct SessionHistory {
  struct Stay {
    std::string node;
    Span span;
  };
  /// A stay on a node that has failed ends when another node has the session.
  std::vector<Stay> stays;
  /// Where its client was, from one CONNECT to the next.
  std::vector<Stay> visits;
  /// From leaving a running node until arriving at the next.
  std::vector<Span> moves;
  /// The client had two sessions: from the outage that caused it until their merge.
  std::vector<Span> doubled;
  /// When the client was given a new session, although it had one.
  std::vector<Micros> renewals;

  bool was_on(const std::string& node, Span when) const;
  /// The client has used one session, on one node.
  bool client_stayed(Span when) const;
};

class History {
 public:
  /// `members`: the nodes that have not been lost or removed.
  History(Universe& universe, const std::vector<std::string>& members)
      : universe_(universe), members_(members) {}

  /// Without a duration, the cause lasts until end_cause().
  void begin(Outage::Kind kind, const std::string& node, Micros duration = Span::open, std::string peer = {});
  void end_cause(unsigned kinds, const std::string& node);
  /// The sessions of all lost nodes have failed over, and have replicas again.
  void losses_are_repaired();
  /// Looks up which nodes have the session.
  void locate(const std::string& client_id);
  void visit(const std::string& client_id, const std::string& node);
  /// The client was given a new session, although it has one.
  void new_session(const std::string& client_id);

  /// These nodes have a complete replica of the node's journal from now on.
  void set_replicas(const std::string& node, const std::vector<std::string>& replica_nodes);
  /// The node hands a write of its session store to its disk.
  void note_write(const std::string& node);
  /// A node has counted message IDs that it dropped at a bound.
  void note_dropped_ids() { dropped_ids_ = true; }

  bool dropped_ids() const { return dropped_ids_; }
  using Test = std::function<bool(const Outage&)>;
  bool any(unsigned kinds, Span when, const Test& test = nullptr) const;
  const SessionHistory& session(const std::string& client_id) const;
  /// Where the complete replicas of a node were, as far as that node knew.
  const std::vector<SessionHistory::Stay>& replicas(const std::string& node) const;

 private:
  Micros now() const { return universe_.scheduler.now_us(); }
  void poll();
  void second_session(const std::string& client_id);
  bool has_recovered(const Outage& outage) const;
  std::set<std::string> holders(const std::string& client_id) const;
  void update_stays(SessionHistory& history, const std::set<std::string>& nodes) const;

  Universe& universe_;
  const std::vector<std::string>& members_;
  std::set<std::string> nodes_;  ///< including those that are leaving
  std::vector<Outage> outages_;
  std::map<std::string, SessionHistory> sessions_;
  std::map<std::string, std::vector<SessionHistory::Stay>> replicas_;
  bool polling_ = false;
  bool dropped_ids_ = false;
};

}  // namespace meshmq::sim
