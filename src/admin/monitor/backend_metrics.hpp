#pragma once
// What is counted of each member of the chain of access.

#include "admin/context/formats.hpp"
#include "node/access/auth_member.hpp"

namespace meshmq::admin {

inline Counters counters_of(const node::AuthMember& member) {
  const node::GateStats stats = member.gate ? member.gate->stats() : node::GateStats();
  return {{"allow", member.verdicts.allow},     {"deny", member.verdicts.deny},
          {"unknown", member.verdicts.unknown}, {"failed", member.verdicts.failed},
          {"queries", stats.queries},           {"cache_hits", stats.cache_hits},
          {"coalesced", stats.coalesced},       {"errors", stats.errors},
          {"timeouts", stats.timeouts},         {"query_ms", stats.query_ms}};
}

}  // namespace meshmq::admin
