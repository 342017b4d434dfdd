#pragma once
// Names what an import leaves out. One cause may affect a million rows, so only the first ones are listed.

#include <fmt/format.h>

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/printable.hpp"

namespace meshmq::admin {

class SkippedRows {
 public:
  static constexpr std::size_t listed_max = 100;  ///< for each section

  void add(const std::string& section, std::string_view name, std::string_view why) {
    if (++counts_[section] > listed_max) return;
    lines_.push_back(
        printable(fmt::format("{}, {}: skipped, {}", section, shortened(name, 200), shortened(why, 500))));
  }

  void append_to(std::vector<std::string>& notes) const {
    notes.insert(notes.end(), lines_.begin(), lines_.end());
    for (const auto& [section, count] : counts_) {
      if (count > listed_max)
        notes.push_back(fmt::format("{}: {} more skipped", section, count - listed_max));
    }
  }

 private:
  std::map<std::string, std::size_t> counts_;
  std::vector<std::string> lines_;
};

}  // namespace meshmq::admin
