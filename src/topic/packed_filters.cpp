#include "topic/packed_filters.hpp"

#include <algorithm>
#include <array>
#include <optional>

namespace meshmq::topic {

namespace {

std::optional<FilterShape> packable_shape(std::string_view filter) {
  return filter.size() <= PackedMap::key_bytes_max ? FilterShape::of(filter) : std::nullopt;
}

/// The head has no last separator, because `car/#` matches `car`.
std::string_view literal_head(std::string_view filter) {
  const std::size_t wildcard = std::min(filter.find('+'), filter.find('#'));
  return filter.substr(0, wildcard == 0 ? 0 : wildcard - 1);
}

}  // namespace

bool PackedFilters::offer(std::string_view filter, std::string_view value) {
  const auto shape = packable_shape(filter);
  if (!shape) return false;
  auto common = std::ranges::find(shapes_, *shape, &CommonShape::shape);
  if (common == shapes_.end()) {
    std::size_t& refused = refused_[*shape];
    if (refused < common_filters || shapes_.size() == shapes_max) {
      ++refused;
      return false;
    }
    common = shapes_.insert(common, {*shape, 0, std::string(literal_head(filter))});
  }
  ++common->filters;
  std::string& prefix = common->prefix;
  prefix.erase(std::ranges::mismatch(prefix, literal_head(filter)).in1, prefix.end());
  rows_.set(filter, value);
  return true;
}

void PackedFilters::forget(std::string_view filter) {
  const auto shape = packable_shape(filter);
  if (shape && --refused_.at(*shape) == 0) refused_.erase(*shape);
}

bool PackedFilters::update(std::string_view filter, std::string_view value) {
  if (rows_.find(filter).empty()) return false;
  if (value.empty()) {
    const auto common = std::ranges::find(shapes_, FilterShape::of(filter), &CommonShape::shape);
    if (--common->filters == 0) shapes_.erase(common);
  }
  rows_.set(filter, value);
  return true;
}

std::string_view PackedFilters::find_for(FilterShape shape, std::string_view name) const {
  std::array<char, PackedMap::key_bytes_max> buffer;
  const std::string_view filter = shape.filter_for(name, buffer);
  return filter.empty() ? filter : rows_.find(filter);
}

}  // namespace meshmq::topic
