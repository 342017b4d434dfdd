#pragma once
// The messages that one worker stores for one node.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "broker/journal/session_journal.hpp"
#include "cluster/routing/slot.hpp"

namespace meshmq::node {

/// The nodes that also get a hint's message directly, so that their sessions can skip its replay: see
/// broker::Residence. They are not stored, because a restart can change the order on a link.
struct Recipients {
  bool this_node = false;
  bool target = false;  ///< the node of the outbox, which may have no slot yet
  cluster::SlotSet peers{};
};

/// When a node is unreachable, the sender cannot know whether it will return or its sessions will fail over.
/// A hint for that node therefore has up to two duties. The node itself must confirm the message
/// (HintedHandoff), and the sessions that have left the node must get it in a replay (HintReplay). The outbox
/// stores the message once for both.
///
/// Invariant: a message has one journal row, which is erased when its last duty ends. Either duty can end
/// first. The rows of unconfirmed messages are in the order of the link, so a restart keeps that order. A
/// suspended hint is a copy with a row of its own.
///
/// For example, node B fails, and add() stores a message with both duties. B's sessions are promoted on C,
/// the message is replayed there, and end_replay_before() ends that duty. When B returns and acknowledges the
/// message, confirm_before() ends the other duty and erases the row.
///
/// Thread rule: one owner.
class Outbox {
 public:
  explicit Outbox(broker::SessionJournal& journal) : journal_(journal) {}
  Outbox(const Outbox&) = delete;
  Outbox& operator=(const Outbox&) = delete;

  /// Writes the hint unless it has a row. If the message is here already, its row takes on the hint's duties.
  /// `link_number` is an unconfirmed hint's sequence number on the link, or 0 until the node has a link.
  void add(broker::JournalHint hint, std::uint64_t link_number = 0);
  std::size_t bytes() const { return bytes_; }
  /// Appends the hints as another node inherits them: see broker::inherit().
  void copy_to(std::vector<broker::JournalHint>& hints, bool has_residents) const;
  /// Rewrites about `bytes_max` of the rows that list an ended duty, and returns their size. A row that is
  /// not updated in time only repeats its duty after a restart.
  std::size_t update_rows(std::size_t bytes_max);
  /// Describes the first invariant that is violated, as a literal. The result is empty if all hold.
  std::string_view check(bool has_link) const;

  // --- for the node itself, in the order of its link
  /// Returns nullptr if no message awaits confirmation.
  const mqtt::Message* oldest_unconfirmed() const;
  /// Passes all unconfirmed messages to `send`, which returns each one's number on the link.
  void send_unconfirmed(const std::function<std::uint64_t(const mqtt::MessagePtr&)>& send);
  /// Whether the link has sent this hint or will send it, as opposed to a replay only.
  bool is_for_link(const mqtt::Message& message) const;
  void confirm_oldest();
  void confirm_before(std::uint64_t link_number);

  // --- for replay
  bool is_to_replay(const mqtt::Message& message) const;
  /// Hints are numbered for the life of this process, so that a session can skip a replay of any length: see
  /// broker::OutboxRanges.
  std::uint64_t first_number() const { return first_number_; }
  std::uint64_t end_number() const { return first_number_ + replay_.size(); }
  /// Returns the hint as sessions receive it, and marks it as offered.
  broker::JournalHint offer(std::uint64_t number);
  const mqtt::Message& message(std::uint64_t number) const {
    return *replay_[number - first_number_]->hint.message;
  }
  std::string_view topic(std::uint64_t number) const { return message(number).topic(); }
  /// Returns nullptr if the message is not in this outbox.
  Recipients* find_recipients(const mqtt::Message& message);
  const Recipients& recipients(std::uint64_t number) const {
    return replay_[number - first_number_]->recipients;
  }
  /// Call it when the link in `slot` is dropped with its messages. `is_target`: it led to this outbox's node.
  void forget_recipient(cluster::Slot slot, bool is_target);
  /// Ends the replay of the hints before `number`. With `suspend`, copies are kept for the node's own
  /// sessions, in case it returns after autoclean. They do not count in bytes().
  void end_replay_before(std::uint64_t number, bool suspend);
  /// Adds the suspended hints to the replay again.
  void resume_suspended();
  /// Whether some hints are on no link, so that only a replay brings them to their node.
  bool has_inherited() const { return inherited_; }

 private:
  struct Entry {
    broker::JournalHint hint;
    std::uint64_t number = 0;  ///< its last place in replay_
    Recipients recipients{};
    bool offered = false;
  };
  struct Unconfirmed {
    std::uint64_t link_number = 0;
    Entry* entry = nullptr;
  };

  void extend(Entry& entry, const broker::JournalHint& hint, std::uint64_t link_number);
  void enqueue_replay(Entry& entry);
  void end_duty(Entry& entry);

  broker::SessionJournal& journal_;
  std::unordered_map<std::uint64_t, Entry> entries_;  ///< by message ID
  std::deque<Unconfirmed> unconfirmed_;
  std::deque<Entry*> replay_;
  std::deque<std::uint64_t> outdated_;  ///< IDs whose rows still list a duty that has ended
  std::vector<broker::JournalHint> suspended_;
  std::uint64_t first_number_ = 1;
  std::size_t bytes_ = 0;
  bool inherited_ = false;
};

/// All outboxes of a worker, by node. They are never removed, because their numbers must not start again.
class Outboxes {
 public:
  /// The broker may not exist yet, so the journal is looked up on use.
  explicit Outboxes(std::function<broker::SessionJournal&()> journal) : journal_(std::move(journal)) {}

  Outbox& of(const std::string& node) { return boxes_.try_emplace(node, journal_()).first->second; }
  /// Returns nullptr if nothing was ever stored for that node.
  const Outbox* find(const std::string& node) const;
  std::size_t bytes(const std::string& node) const;
  std::map<std::string, Outbox>& all() { return boxes_; }
  /// Calls Outbox::update_rows() for one portion per commit, since the rows share a link with leases.
  void update_rows();

 private:
  std::function<broker::SessionJournal&()> journal_;
  std::map<std::string, Outbox> boxes_;
  bool updating_ = false;
};

}  // namespace meshmq::node
