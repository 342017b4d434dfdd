#pragma once
// What a node knows about its hook servers. Each thread has its own copy.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "exhook/hook.hpp"
#include "exhook/settings.hpp"

namespace meshmq::exhook {

/// The hooks that a server has asked for, with their topic filters. No filter means all topics.
using Registration = std::map<Hook, std::vector<std::string>>;

struct HookCounters {
  std::uint64_t succeeded = 0;
  std::uint64_t failed = 0;
  std::uint64_t dropped = 0;    ///< events that found no room
  std::uint64_t unchecked = 0;  ///< messages that went on although their call had failed
  std::uint64_t rate = 0;       ///< calls in the last second
  std::uint64_t max_rate = 0;
};

struct ServerStatus {
  ServerSettings settings{};
  std::optional<Version> version{};  ///< not set: the server has never loaded
  Registration hooks{};              ///< an outage does not change them
  std::uint64_t changes = 0;         ///< counts outages, recoveries and new registrations
  bool up = false;
  std::string trouble{};  ///< for the alarm; empty: none
  std::map<Hook, HookCounters> counters{};

  /// Whether the first attempt to load it is over.
  bool is_known() const { return up || !trouble.empty(); }
  bool handles(Hook hook, std::string_view topic = {}) const;
  /// A server that has never loaded may have any hook, which matters if its failure refuses anything.
  bool fails_closed_unloaded() const {
    return !version && (settings.deny_on_failure || settings.refuse_on_failure);
  }
  HookCounters total() const;
};

/// In the order in which the servers are called.
using Status = std::vector<ServerStatus>;

}  // namespace meshmq::exhook
