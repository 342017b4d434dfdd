#pragma once
// The result of `cluster verify`.

#include <cstdint>
#include <string>
#include <vector>

namespace meshmq::cluster {

/// Each finding is one line for operators. Differing rows have been repaired when it is printed, or soon will
/// be.
struct VerifyReport {
  std::vector<std::string> nodes{};   ///< that were compared
  std::vector<std::string> silent{};  ///< running, but did not respond
  std::vector<std::string> differences{};
  std::vector<std::string> busy{};  ///< tables that changed between rounds and could not be compared
  /// Nodes whose clocks differ from this one's by several seconds or more.
  std::vector<std::string> clocks{};
  std::uint64_t rows = 0;         ///< of owned tables: routes, groups, sessions
  std::uint64_t shared_rows = 0;  ///< on each node
  std::uint64_t copies = 0;       ///< session replicas that were compared with their primaries
  std::uint64_t copied_rows = 0;
  std::vector<std::string> config_drift{};  ///< unlike rows, it is not repaired

  std::vector<std::string> all_differences() const {
    std::vector<std::string> all = differences;
    all.insert(all.end(), config_drift.begin(), config_drift.end());
    return all;
  }
};

}  // namespace meshmq::cluster
