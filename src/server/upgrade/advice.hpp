#pragma once
// The settings that cannot be defaults: pins, which keep the behavior of an earlier release on its data, and
// recommendations.

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/load.hpp"
#include "server/upgrade/release.hpp"

namespace meshmq::server {

/// What a node finds when it first opens the data of an earlier release.
struct EarlierData {
  Version version;
  const rule::Catalog& definitions;
  std::span<const config::Setting> translated;  ///< from an EMQX 5 configuration
  std::span<const std::string> warnings{};      ///< of that translation
  bool opens_disabled_listener = false;         ///< see config::opens_disabled_listener()
};

struct Advice {
  std::string_view key;
  std::string_view value;
  std::string_view otherwise;  ///< what happens without it, as a clause
  /// Data of this release, or of an earlier one, gets the value as a pin.
  std::optional<Version> pinned_up_to{};
  /// Data of releases before this one gets no pin.
  std::optional<Version> pinned_from{};
  bool recommended = false;
  /// Whether the default of `key`, an instance of the pattern, deserves a warning on this node. nullptr: the
  /// case is reported where it occurs.
  bool (*matters)(const config::Loaded& loaded, const std::string& key) = nullptr;
  /// For pins whose keys or values depend on the data.
  config::Values (*pins)(const Advice& row, const EarlierData& data) = nullptr;
  /// Whether `doctor` lists the recommendation. nullptr: wherever it matters.
  bool (*applies)(const config::Config& config, const rule::Catalog& definitions) = nullptr;
};

std::span<const Advice> advice_table();
/// nullptr if no row matches the key.
const Advice* find_advice(std::string_view key);

config::Values pins_for(const EarlierData& data);
/// One for each default that matters, naming `key = value`. Setting the key to any value silences it.
std::vector<std::string> advice_warnings(const config::Loaded& loaded);

}  // namespace meshmq::server
