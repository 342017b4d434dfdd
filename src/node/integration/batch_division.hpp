#pragma once
// How many records a lane writes at once to a server that refuses whole batches.

#include <cstddef>

namespace meshmq::node {

/// A refused batch is repeated, then divided until it is accepted or has one record. Thread rule: one owner.
class BatchDivision {
 public:
  static constexpr std::size_t unlimited = std::size_t{1} << 16;
  static constexpr unsigned whole_attempts = 3;
  /// A size that has helped is kept for this many writes. Then it doubles with each one.
  static constexpr unsigned steady_writes = 16;

  std::size_t limit() const { return repeats_whole() ? unlimited : size_; }
  /// Returns true if the refusal has lasted, and the write had a single record.
  bool refused(std::size_t records, bool is_overload);
  void accepted(std::size_t records);
  /// See rule::BatchResult::accepted_size.
  void accepted_in_pieces(std::size_t size);

 private:
  bool repeats_whole() const;

  std::size_t size_ = unlimited;
  unsigned refusals_ = 0;  ///< in a row
  unsigned steady_ = 0;    ///< writes until the size grows
  bool is_overload_ = false;
  bool has_helped_ = false;  ///< a divided batch was accepted before these refusals
};

}  // namespace meshmq::node
