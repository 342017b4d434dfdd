#include "sim/coverage.hpp"

#include <fmt/format.h>

namespace meshmq::sim {

void Coverage::count(std::string_view excuse) {
  ++deliveries;
  ++(excuse.empty() ? checked : excuses[excuse].applied);
}

void Coverage::add(const Coverage& other) {
  deliveries += other.deliveries;
  checked += other.checked;
  for (const auto& [name, uses] : other.excuses) {
    excuses[name].applied += uses.applied;
    excuses[name].needed += uses.needed;
  }
}

double Coverage::percent() const {
  return deliveries == 0 ? 0 : 100 * static_cast<double>(checked) / static_cast<double>(deliveries);
}

std::string Coverage::describe(std::string_view check) const {
  if (deliveries == 0) return {};
  std::string text = fmt::format("checked for {}: {:.1f} % of {} deliveries\n", check, percent(), deliveries);
  for (const auto& [name, uses] : excuses)
    text += fmt::format("  {:>8} excused, {:>6} occurred: {}\n", uses.applied, uses.needed, name);
  return text;
}

}  // namespace meshmq::sim
