#pragma once
// Long queues on their way between nodes, page by page.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/channel/world.hpp"

namespace meshmq::broker {

/// Names one incoming transfer: a move, or the promotion of a replica. 0 names none.
using BacklogId = std::uint64_t;

/// A long queue is copied *before* its session moves. The sender keeps the session, offline, until the last
/// page is committed at the receiver; the snapshot then carries only the messages queued since. The receiver
/// *stages* the pages in its journal, under a session number that has no head row yet. After a crash those
/// rows are garbage, so an unfinished transfer leaves no trace. Thread rule: one owner.
class BacklogTransfer {
 public:
  explicit BacklogTransfer(World& world) : world_(world) {}

  // --- sender
  /// The queue exceeds `page_bytes`, or more than one read of it is on disk only.
  bool is_long(const Session& session, std::size_t page_bytes) const;
  enum class Step : std::uint8_t {
    reading,    ///< call again after SessionTransfer::page_in()
    page,       ///< send it, and call again when the receiver has committed it
    complete,   ///< the snapshot can be made
    cancelled,  ///< the client has connected here in the meantime
  };
  /// After SessionJournal::begin_stream().
  Step next_page(Session& session, std::string& page, std::size_t page_bytes);
  /// The share of MessageQueue::bytes() that the last call has put into its page.
  std::size_t last_page_bytes() const { return last_page_bytes_; }

  // --- receiver
  void stage(BacklogId id, std::string_view client_id, Outgoing outgoing);
  /// The holder of the staged queue; nullptr: nothing was staged.
  Session* find(BacklogId id, std::string_view client_id);
  /// Puts the staged messages, which stay on disk, in front of the queue of a session that is not durable
  /// yet.
  void adopt(BacklogId id, Session& session);
  /// The same for a session that will be merged into another. They must have been loaded, and leave the disk.
  void unstage(BacklogId id, Session& session);
  void discard(BacklogId id, std::string_view client_id);
  /// For all client ids.
  void discard(BacklogId id);

 private:
  using Key = std::pair<BacklogId, std::string>;

  World& world_;
  std::size_t last_page_bytes_ = 0;
  std::map<Key, Session> staged_;
};

/// The messages of a page; nothing if it is damaged. Format: docs/wire/session-v1.md.
std::optional<std::vector<Outgoing>> read_backlog_page(std::string_view page, WallMillis clock_ahead);

}  // namespace meshmq::broker
