#pragma once
// The first filters of the route table in sorted order, for pages of routes.

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace meshmq::cluster {

/// Holds every filter below a limit, which falls when they exceed the capacity. An index of all filters would
/// more than double the memory of the route table, on every node. Thread rule: the table's writer.
class FirstFilters {
 public:
  using Filters = std::set<std::string, std::less<>>;

  /// Both may be repeated.
  void add(std::string_view filter);
  void remove(std::string_view filter);

  /// Complete only where covers() says so.
  const Filters& filters() const { return filters_; }
  bool covers(std::string_view filter) const { return !covered_ || filter < *covered_; }
  bool covers_all() const { return !covered_; }

  /// Makes room for about twice `count` filters. If true, the caller passes every filter of the table to
  /// add(), at any pace, and then calls end_refill(). False: that would gain little, or is under way.
  bool begin_refill(std::size_t count);
  void end_refill();

 private:
  Filters filters_;
  std::size_t bytes_ = 0;
  std::size_t capacity_ = 128 * 1024;
  std::optional<std::string> limit_;    ///< filters from here on are not added
  std::optional<std::string> covered_;  ///< below `limit_` during a refill, otherwise equal
  bool refilling_ = false;
};

}  // namespace meshmq::cluster
