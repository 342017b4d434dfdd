#include "cluster/routing/first_filters.hpp"

#include <algorithm>

namespace meshmq::cluster {

namespace {

constexpr std::size_t tree_node_bytes = 80;
constexpr std::size_t first_filters_bytes_max = 8 * 1024 * 1024;

}  // namespace

void FirstFilters::add(std::string_view filter) {
  if (limit_ && filter >= *limit_) return;
  // A filter is added once for each copy of the route table, and emplace() would allocate each time.
  const auto next = filters_.lower_bound(filter);
  if (next != filters_.end() && *next == filter) return;
  filters_.emplace_hint(next, filter);
  bytes_ += tree_node_bytes + filter.size();
  while (bytes_ > capacity_) {
    limit_ = std::move(filters_.extract(std::prev(filters_.end())).value());
    bytes_ -= tree_node_bytes + limit_->size();
    if (covers(*limit_)) covered_ = limit_;
  }
}

void FirstFilters::remove(std::string_view filter) {
  const auto it = limit_ && filter >= *limit_ ? filters_.end() : filters_.find(filter);
  if (it == filters_.end()) return;
  bytes_ -= tree_node_bytes + filter.size();
  filters_.erase(it);
}

bool FirstFilters::begin_refill(std::size_t count) {
  const std::size_t each = filters_.empty() ? tree_node_bytes : bytes_ / filters_.size();
  if (refilling_ || count > first_filters_bytes_max / each) return false;
  capacity_ = std::clamp(2 * count * each, capacity_, first_filters_bytes_max);
  if (bytes_ > capacity_ / 4 * 3) return false;
  limit_.reset();
  refilling_ = true;
  return true;
}

void FirstFilters::end_refill() {
  covered_ = limit_;
  refilling_ = false;
}

}  // namespace meshmq::cluster
