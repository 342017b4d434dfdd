#pragma once
// Where a filter has its wildcards: `car/+/cmd/#` and `bus/+/log/#` have the same shape.

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace meshmq::topic {

/// Of all filters of one shape, at most one matches a topic, and its text follows from the topic.
class FilterShape {
 public:
  static constexpr unsigned levels_max = 16;

  /// Returns nothing for a filter without a wildcard, or with more than `levels_max` levels before `#`.
  static std::optional<FilterShape> of(std::string_view filter);

  /// Writes the filter that matches `name`. Returns an empty one if there is none, or none that fits.
  std::string_view filter_for(std::string_view name, std::span<char> buffer) const;

  friend auto operator<=>(const FilterShape&, const FilterShape&) = default;

 private:
  bool is_plus(unsigned level) const { return (plus_ >> level & 1) != 0; }
  bool begins_with_wildcard() const { return levels_ == 0 || is_plus(0); }

  std::uint16_t plus_ = 0;   ///< a bit for each level
  std::uint8_t levels_ = 0;  ///< without `#`
  bool open_ = false;        ///< ends in `#`
};

}  // namespace meshmq::topic
