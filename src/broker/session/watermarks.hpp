#pragma once
// Which messages were routed before a given moment, by sequence numbers: docs/adr/0025-identity.md.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

class MessageCut;
using CutPtr = std::shared_ptr<const MessageCut>;

/// The highest id of each sequence that was known at one moment. Immutable.
class MessageCut {
 public:
  /// Sequences start at random 64-bit numbers, so ids that are this close belong to the same one.
  static constexpr std::uint64_t span = 1 << 28;

  explicit MessageCut(std::vector<std::uint64_t> ids);
  static CutPtr read(ByteReader& r);
  void write(ByteWriter& w) const;

  /// True: the message was routed before the cut. False means later, or unknown.
  bool covers(const mqtt::Message& message) const { return message.sequenced() && covers(message.id()); }
  bool covers(std::uint64_t sequenced_id) const;
  const std::vector<std::uint64_t>& ids() const { return ids_; }

 private:
  std::vector<std::uint64_t> ids_;  ///< ascending
};

/// A vector clock: the highest id of each sequence that a worker has seen, or learned of from a snapshot.
/// Forgetting a sequence can cause a duplicate, but never a loss. Thread rule: one owner.
class Watermarks {
 public:
  static constexpr std::size_t sequences_max = 512;

  /// Hot path: consecutive messages mostly belong to one sequence.
  void observe(const mqtt::Message& message) {
    if (!message.sequenced()) return;
    if (message.id() - latest_ >= MessageCut::span) flush();
    latest_ = message.id();
  }
  /// Callers share one object for as long as nothing new is observed.
  CutPtr cut();
  /// A cut that is at most a second old, and is freed after the retention time.
  std::weak_ptr<const MessageCut> checkpoint(TimePoint now);

  void write(ByteWriter& w);
  /// Adds what another worker has written.
  void merge(ByteReader& r);
  /// Forgets sequences that have not advanced for `retention`, such as those of ended processes.
  /// Without `ages`, they are forgotten only to make room.
  void tick(TimePoint now, Duration retention, bool ages = true);

 private:
  struct Mark {
    std::uint64_t id = 0;
    std::uint64_t idle_s = 0;
  };

  void flush();
  void raise(Mark mark);

  std::uint64_t latest_ = 0;  ///< not in marks_ yet
  std::vector<Mark> marks_;   ///< ascending
  CutPtr cut_;                ///< of marks_; null after a change
  std::deque<std::pair<TimePoint, CutPtr>> checkpoints_;
  TimePoint aged_at_{};
};

}  // namespace meshmq::broker
