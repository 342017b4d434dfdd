#pragma once
// The part of a node's settings that cluster::Cluster needs.

#include <cstdint>

#include "cluster/contract/settings.hpp"
#include "node/contract/config.hpp"

namespace meshmq::node {

inline cluster::Settings cluster_settings(const Config& config, std::uint64_t incarnation) {
  return {.self = config.name,
          .incarnation = incarnation,
          .own_slots = config.workers,
          .log_entries_max = config.log_entries_max,
          .redial_min = config.redial_min,
          .redial_max = config.redial_max,
          .join_wait = config.join_wait,
          .autoclean = config.autoclean,
          .autoheal = config.autoheal,
          .finds_others = config.discovery.enabled(),
          .rack = config.rack,
          .pause_minority = config.pauses_minority(),
          .net_ticktime = config.net_ticktime,
          .bulk_budget_min = config.bulk_budget_min};
}

}  // namespace meshmq::node
