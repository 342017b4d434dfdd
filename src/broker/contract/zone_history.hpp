#pragma once
// The limits of zones as they are, and as they were for connections that began before they changed.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "broker/contract/config.hpp"
#include "broker/contract/saved_zone.hpp"

namespace meshmq::broker {

/// What a client was told in its CONNACK holds for as long as it is connected: connections and sessions point
/// to the limits that they began with. Thread rule: one owner.
class ZoneHistory {
 public:
  static constexpr std::uint16_t unlisted = 0xFFFF;

  explicit ZoneHistory(const Config& config) { add(config); }

  /// For connections that begin now; zone 0 if there is no such zone.
  const Config& zone(std::size_t index) const { return settings_.back()->zone(index); }
  /// The zone of a session that comes from a disk or another node. If there is none of its name, a substitute
  /// with the saved limits applies until the client connects. Without a name, `index` is a guess, and the
  /// widest limits of all zones apply.
  const Config& resolve(const SavedZone& saved, std::size_t index = 0);
  /// The number of a zone, of now or of earlier; `unlisted` for a substitute.
  std::size_t index_of(const Config& zone) const {
    for (const auto& settings : settings_) {
      if (has(*settings, &zone)) return &zone == settings.get() ? 0 : place(*settings, &zone) + 1;
    }
    return unlisted;
  }
  /// What earlier ones pointed to stays where it is.
  void add(const Config& config);
  /// Forgets what is not in use any more; what holds now stays.
  void keep_only(const std::set<const Config*>& used) {
    const auto unused = [&](const auto& settings) {
      return settings != settings_.back() &&
             std::none_of(used.begin(), used.end(), [&](const Config* zone) { return has(*settings, zone); });
    };
    std::erase_if(settings_, unused);
    std::erase_if(substitutes_, [&](const auto& item) { return !used.contains(&item.second); });
  }
  std::size_t size() const { return settings_.size(); }

 private:
  const Config& substitute(const SavedZone& saved);
  static std::size_t place(const Config& settings, const Config* zone) {
    return static_cast<std::size_t>(zone - settings.more_zones.data());
  }
  static bool has(const Config& settings, const Config* zone) {
    return std::any_of(settings.more_zones.begin(), settings.more_zones.end(),
                       [&](const Config& one) { return &one == zone; }) ||
           zone == &settings;
  }

  std::vector<std::unique_ptr<const Config>> settings_;  ///< the last one holds
  std::map<SavedZone, Config> substitutes_;
};

}  // namespace meshmq::broker
