#pragma once
// Keeps the numbers of zones while listeners come and go.

#include <string>
#include <vector>

#include "config/contract/config.hpp"

namespace meshmq::server {

/// Connections and listeners know their zone by its number, which the loader derives from the listeners.
class ZoneNumbers {
 public:
  /// Gives the zones of `config` the numbers that they had before. One that is gone keeps its place, with its
  /// last settings.
  void renumber(config::Config& config);

 private:
  std::vector<std::string> ids_;
  std::vector<broker::Config> zones_;  ///< from number 1
};

}  // namespace meshmq::server
