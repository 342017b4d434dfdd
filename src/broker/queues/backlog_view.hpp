#pragma once
// The messages of a session as one sequence, whether they are in flight, resident or paged out.

#include <functional>
#include <span>
#include <vector>

#include "broker/journal/session_journal.hpp"

namespace meshmq::broker {

class ServedQueue;

struct BacklogEntry {
  RowNumber row = 0;
  std::size_t bytes = 0;
  mqtt::MessagePtr message{};  ///< nullptr: it is paged out, or was erased before it could be read
  bool inflight = false;
  std::uint32_t deliveries = 0;
};

/// Valid during one call into the broker.
class BacklogView {
 public:
  using Entries = std::vector<BacklogEntry>;

  /// `queue` is set if the session is the lane of one.
  BacklogView(SessionJournal& journal, Session& session, ServedQueue* queue)
      : journal_(journal), session_(session), queue_(queue) {}

  Session& session() const { return session_; }
  std::size_t size() const;
  /// Without the messages in flight.
  std::size_t waiting() const;
  Entries at(std::size_t offset, std::size_t count) const;
  /// Reads those that are paged out. If there are none, `done` is called at once.
  void read(Entries entries, Now now, std::function<void(Entries, Now)> done) const;

  // --- durable sessions only
  /// The first waiting messages with `after` < row <= `last`, by row.
  Entries waiting_between(RowNumber after, RowNumber last, PageSize size) const;
  /// A queue that is being copied or merged must stay as it is.
  bool is_frozen() const { return session_.journal->stream || session_.journal->pinned; }
  /// Erases those of the sorted rows that still wait. Unless they are the front of the backlog, no other
  /// session may share them: see SessionJournal::discard().
  void erase(std::span<const RowNumber> rows, bool is_front);

 private:
  Entries window() const;
  template <class Visit>
  void for_each_in_memory(Visit&& visit) const;

  SessionJournal& journal_;
  Session& session_;
  ServedQueue* queue_;
};

/// How many of the first entries make a page.
std::size_t page_length(std::span<const BacklogEntry> entries, PageSize size);

}  // namespace meshmq::broker
