#pragma once
// How many of the deliveries that have a guarantee were checked against it.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace meshmq::sim {

struct Coverage {
  struct Uses {
    std::uint64_t applied = 0;  ///< deliveries that went unchecked
    std::uint64_t needed = 0;   ///< deliveries that would have failed the check
  };

  std::uint64_t deliveries = 0;
  std::uint64_t checked = 0;
  std::map<std::string_view, Uses> excuses;  ///< the names are literals

  /// Without an excuse, the delivery was checked.
  void count(std::string_view excuse);
  void add(const Coverage& other);
  double percent() const;
  /// Whole lines; none without deliveries.
  std::string describe(std::string_view check) const;
};

}  // namespace meshmq::sim
