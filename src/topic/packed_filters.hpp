#pragma once
// Compact storage for a fleet's wildcard filters, such as `device/<id>/#`, at the cost of exact topics.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/packed_map.hpp"
#include "topic/filter_shape.hpp"

namespace meshmq::topic {

/// Maps filters to bytes, without a trie: a topic is looked up once for each shape. So only filters of a few
/// common shapes are taken, and the owner keeps the others. Thread rule: as PackedMap.
class PackedFilters {
 public:
  /// A shape is common while the owner keeps so many of it, and as long as one of it is here.
  static constexpr std::size_t common_filters = 256;
  static constexpr std::size_t shapes_max = 8;

  explicit PackedFilters(std::uint64_t seed = 0) : rows_(seed) {}
  void share_with(const PackedFilters& twin) { rows_.share_with(twin.rows_); }

  /// Offers a new filter. Returns false if the owner must store it; the owner then calls forget() when it is
  /// removed.
  bool offer(std::string_view filter, std::string_view value);
  void forget(std::string_view filter);
  /// Returns whether the filter was here. An empty value erases it.
  bool update(std::string_view filter, std::string_view value);
  /// Returns an empty value if the filter is not here.
  std::string_view find(std::string_view filter) const { return rows_.find(filter); }
  void prefetch_rows(std::span<const std::string_view> filters) const { rows_.prefetch_rows(filters); }

  /// Calls visit(std::string_view value) for every filter that matches the topic name.
  template <class Visit>
  void match(std::string_view name, Visit&& visit) const {
    for (const CommonShape& common : shapes_) {
      if (!name.starts_with(common.prefix)) continue;
      if (const std::string_view value = find_for(common.shape, name); !value.empty()) visit(value);
    }
  }
  void for_each(const std::function<void(std::string_view filter, std::string_view value)>& visit) const {
    rows_.for_each(visit);
  }
  bool scan(PackedMap::Position& at, Budget& budget, const PackedMap::Visit& visit) const {
    return rows_.scan(at, budget, visit);
  }
  std::size_t size() const { return rows_.size(); }

 private:
  struct CommonShape {
    FilterShape shape;
    std::size_t filters = 0;
    std::string prefix;  ///< of all names that its filters match: others need no lookup
  };

  std::string_view find_for(FilterShape shape, std::string_view name) const;

  PackedMap rows_;
  std::vector<CommonShape> shapes_;
  std::map<FilterShape, std::size_t> refused_;
};

}  // namespace meshmq::topic
