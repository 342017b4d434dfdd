#include "node/segments/loans.hpp"

#include <algorithm>

namespace meshmq::node::segments {

bool Loans::is_lender(SegmentId id) const {
  const auto block = loans_.find(id / neighbors);
  return block != loans_.end() && block->second[id % neighbors].borrowers != 0;
}

void Loans::borrow(Handle borrower, std::span<const SegmentId> lenders, std::uint32_t bytes) {
  for (const SegmentId lender : lenders) {
    // No store counts this far; only a damaged header can.
    if (lender > lender_max) continue;
    Loan& loan = loans_[lender / neighbors][lender % neighbors];
    if (loan.borrowers++ == 0) loan.bytes = bytes;
    links_[borrower / neighbors].push_back(lender * neighbors + borrower % neighbors);
    last_lender_ = std::max(last_lender_, lender);
  }
}

std::vector<SegmentId> Loans::release(Handle borrower) {
  const auto block = links_.find(borrower / neighbors);
  if (block == links_.end()) return {};
  std::vector<SegmentId> unneeded;
  std::erase_if(block->second, [&](Link link) {
    if (link % neighbors != borrower % neighbors) return false;
    if (repay(link / neighbors)) unneeded.push_back(link / neighbors);
    return true;
  });
  if (block->second.empty()) links_.erase(block);
  return unneeded;
}

bool Loans::repay(SegmentId lender) {
  auto& block = loans_.at(lender / neighbors);
  Loan& loan = block[lender % neighbors];
  if (--loan.borrowers != 0) return false;
  const bool orphaned = loan.orphaned;
  set_orphaned(loan, false);
  if (std::ranges::all_of(block, [](const Loan& other) { return other.borrowers == 0; }))
    loans_.erase(lender / neighbors);
  return orphaned;
}

void Loans::set_orphaned(Loan& loan, bool orphaned) {
  if (loan.orphaned) orphaned_bytes_ -= loan.bytes;
  if (orphaned) orphaned_bytes_ += loan.bytes;
  loan.orphaned = orphaned;
}

bool Loans::set_has_header(SegmentId id, bool has) {
  if (!is_lender(id)) return false;
  set_orphaned(loans_.at(id / neighbors)[id % neighbors], !has);
  return true;
}

void Loans::forget_headers() {
  for (auto& [first, block] : loans_) {
    for (Loan& loan : block) set_orphaned(loan, loan.borrowers != 0);
  }
}

}  // namespace meshmq::node::segments
