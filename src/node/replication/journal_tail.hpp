#pragma once
// The latest batches of this node's journal, from which replicas catch up.

#include <deque>
#include <optional>
#include <string>

#include "base/time.hpp"
#include "node/replication/replica_wire.hpp"

namespace meshmq::node {

/// It has no gaps: a replica at any of its positions equals the journal after the batches that follow. Thread
/// rule: one owner.
class JournalTail {
 public:
  /// Consecutive batches, to be applied as one.
  struct Span {
    std::string rows;
    LogPosition end;
  };

  /// The tail begins anew at this position.
  void reset(const LogPosition& position);
  void append(const LogPosition& position, std::string rows, TimePoint now);
  void trim(std::size_t bytes_max, TimePoint oldest);
  /// Whether it has all batches after this position.
  bool continues(const LogPosition& position) const { return index_after(position).has_value(); }
  /// Those batches, until `bytes` are reached.
  std::optional<Span> after(const LogPosition& position, std::size_t bytes) const;

 private:
  struct Batch {
    LogPosition position;
    std::string rows;
    TimePoint at;

    std::size_t memory() const { return sizeof(Batch) + rows.capacity(); }
  };

  std::optional<std::size_t> index_after(const LogPosition& position) const;

  LogPosition base_;  ///< before the first batch
  std::deque<Batch> batches_;
  std::size_t bytes_ = 0;
};

}  // namespace meshmq::node
