#pragma once
// The shared rows of the origin log that did not fit on one peer's link.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <utility>

#include "cluster/contract/origin_log.hpp"
#include "cluster/replication/flow_control.hpp"

namespace meshmq::cluster {

/// Routes and sessions must not wait behind bulk data, because other frames rely on their order. So an Append
/// is never held back. It carries a placeholder instead of a shared row that has no room, and the row follows
/// in a SharedPart. The rows stay in the log until then.
///
/// Invariant: rows reach the link in the order of the log. A row that overtook another would raise the peer's
/// version vector, and the earlier row would count as deleted. Thread rule: one owner.
class DeferredRows {
 public:
  static constexpr std::uint64_t none = UINT64_MAX;

  /// `flow` must outlive it.
  DeferredRows(FlowControl& flow, std::string node) : flow_(&flow), node_(std::move(node)) {}

  /// Replaces the shared rows of the frame that have no room, and returns the size of the others. Rows up to
  /// `pulled` are not sent later, because the peer finds them when it compares its tables.
  std::size_t filter(wire::Append& frame, std::uint64_t pulled);
  /// Sends what the link has room for, and returns the bytes. The log must hold first_in_log().
  std::size_t send(const OriginLog& log);

  /// The peer may never get the rows up to this entry from the log, although it acknowledges them.
  void skip_through(std::uint64_t entry) { skipped_ = std::max(skipped_, entry); }
  bool was_skipped(std::uint64_t entry) const { return entry <= skipped_; }
  /// The peer may have missed the rows that it has not confirmed.
  void doubt_unconfirmed() { skip_through(first_unconfirmed() == none ? 0 : last_); }
  /// Gives those rows up.
  void clear();

  /// The oldest deferred entry that must still be read from the log.
  std::uint64_t first_in_log() const { return next_; }
  /// The oldest one that is not completely on the link.
  std::uint64_t first_unsent() const;
  /// The oldest one that the peer has not confirmed.
  std::uint64_t first_unconfirmed() const;
  /// The size of the rows that wait in the log.
  std::size_t bytes() const { return bytes_; }

 private:
  struct Part {
    std::uint64_t first = 0;
    FlowControl::Ticket ticket = 0;
  };

  void defer(std::uint64_t entry, std::size_t bytes);
  wire::SharedPart read_part(const OriginLog& log);

  FlowControl* flow_;
  std::string node_;
  std::uint64_t next_ = none;
  std::uint64_t last_ = 0;
  std::uint64_t skipped_ = 0;
  std::size_t bytes_ = 0;
  std::deque<Part> parts_;  ///< passed to flow_; only the last one can still be queued
};

}  // namespace meshmq::cluster
