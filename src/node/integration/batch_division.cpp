#include "node/integration/batch_division.hpp"

#include <algorithm>

namespace meshmq::node {

/// Overload may be a limit on the number of requests, which small batches would waste. Most attempts
/// therefore stay whole.
bool BatchDivision::repeats_whole() const {
  if (refusals_ == 0) return false;
  return is_overload_ ? refusals_ % (whole_attempts + 1) != whole_attempts
                      : !has_helped_ && refusals_ < whole_attempts;
}

bool BatchDivision::refused(std::size_t records, bool is_overload) {
  const bool has_lasted = refusals_ != 0 && !repeats_whole();
  if (!repeats_whole()) size_ = std::max<std::size_t>(records / (has_lasted ? 4 : 2), 1);
  ++refusals_;
  is_overload_ = is_overload;
  steady_ = has_helped_ && records > 1 ? steady_writes : 0;
  return has_lasted && records == 1;
}

void BatchDivision::accepted(std::size_t records) {
  refusals_ = 0;
  if (records > size_) {
    size_ = unlimited;
  } else if (steady_ != 0) {
    --steady_;
  } else {
    size_ = std::min(size_ * 2, unlimited);
  }
  has_helped_ = size_ != unlimited;
}

void BatchDivision::accepted_in_pieces(std::size_t size) {
  refusals_ = 0;
  size_ = size;
  steady_ = steady_writes;
}

}  // namespace meshmq::node
