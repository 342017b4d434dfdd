#pragma once
// What connected clients and stored sessions hold that the access policy no longer allows.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace meshmq::broker {

struct AccessFindings {
  static constexpr std::size_t examples_max = 20;

  std::size_t clients = 0;
  std::size_t subscriptions = 0;
  /// Subscriptions on which only a backend, or the client's next login, can decide.
  std::size_t unchecked = 0;
  bool is_provisional = false;  ///< some clients are still waiting for their new rights
  std::vector<std::string> examples{};

  bool any() const { return clients + subscriptions > 0; }
  void add(const AccessFindings& other) {
    clients += other.clients;
    subscriptions += other.subscriptions;
    unchecked += other.unchecked;
    is_provisional = is_provisional || other.is_provisional;
    for (const std::string& example : other.examples) {
      if (examples.size() < examples_max) examples.push_back(example);
    }
  }
};

struct ReviewOptions {
  bool removes = false;
  /// Rights depend on more than the tables and the file in their default order.
  bool has_acl_backends = false;
  std::vector<std::string> authenticators{};
  /// When each of these backends was last deleted or got a new key, which voids its earlier results.
  std::map<std::string, TimePoint> replaced_at{};
  /// The zones that new clients get, by the port of the listener.
  std::map<std::uint16_t, std::uint16_t> zones{};
};

}  // namespace meshmq::broker
