#pragma once
// How long a question to each other node takes, there and back.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "base/time.hpp"

namespace meshmq::rest {

class ApiServer;

/// Measured only while a dashboard is open. Thread rule: one owner.
class RoundTrips {
 public:
  /// Nodes are not asked more often.
  static constexpr Duration interval = std::chrono::seconds(1);
  /// Larger clusters see the links to their first nodes only.
  static constexpr std::size_t nodes_max = 32;

  /// Asks the running nodes; `api` must outlive the answers.
  void measure(ApiServer& api, Now now);
  /// Microseconds, as far as they are known, of nodes that run.
  std::map<std::string, std::uint64_t> known(const ApiServer& api) const;

 private:
  std::map<std::string, std::uint64_t> microseconds_;
  TimePoint asked_{};
};

}  // namespace meshmq::rest
