#pragma once
// Which segments borrow from the bodies of others.

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "node/segments/layout.hpp"
#include "node/segments/row_index.hpp"

namespace meshmq::node::segments {

/// A body outlives its header while other segments refer to it. After a promotion that holds for every
/// segment, so neighbors share their allocations here. Thread rule: one owner.
class Loans {
 public:
  bool is_lender(SegmentId id) const;
  /// 0: there is none.
  SegmentId last_lender() const { return last_lender_; }
  /// The size of the large messages that only borrowers keep on disk.
  std::uint64_t orphaned_bytes() const { return orphaned_bytes_; }

  /// `bytes`: of the message, if the borrower is one large row; otherwise 0.
  void borrow(Handle borrower, std::span<const SegmentId> lenders, std::uint32_t bytes);
  /// Returns the bodies that nothing needs any more.
  std::vector<SegmentId> release(Handle borrower);
  /// A new lender is taken to have its header. False: this segment is no lender.
  bool set_has_header(SegmentId id, bool has);
  void forget_headers();

 private:
  static constexpr std::uint32_t neighbors = 32;
  struct Loan {
    std::uint32_t borrowers : 31 = 0;
    bool orphaned : 1 = false;
    std::uint32_t bytes = 0;
  };
  /// lender * neighbors + borrower % neighbors
  using Link = std::uint64_t;
  static constexpr SegmentId lender_max = UINT64_MAX / neighbors;

  void set_orphaned(Loan& loan, bool orphaned);
  /// True: the body can be erased.
  bool repay(SegmentId lender);

  std::map<SegmentId, std::array<Loan, neighbors>> loans_;  ///< by lender / neighbors
  std::map<Handle, std::vector<Link>> links_;               ///< by borrower / neighbors
  SegmentId last_lender_ = 0;
  std::uint64_t orphaned_bytes_ = 0;
};

}  // namespace meshmq::node::segments
