#pragma once
// Which replicas a connecting client need not wait for.

#include <algorithm>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/time.hpp"
#include "node/replication/replica_wire.hpp"

namespace meshmq::node {

/// Remembers each replica_wire::SessionWanted that this node has sent, and its answer. Thread rule: one
/// owner.
class ReplicaLookups {
 public:
  /// Longer than a CONNECT waits.
  static constexpr Duration lifetime = std::chrono::seconds(15);

  /// True: the question is new, and must be sent.
  [[nodiscard]] bool begin(const std::string& client_id, const ReplicaInfo& replica, Now now) {
    Lookup& lookup = lookups_.try_emplace(client_id, Lookup{now.mono + lifetime}).first->second;
    if (std::ranges::count(lookup.asked, replica.position) != 0) return false;
    lookup.asked.push_back(replica.position);
    return true;
  }
  void handle(const replica_wire::SessionAbsent& f) {
    if (const auto it = lookups_.find(f.client_id); it != lookups_.end())
      it->second.absent.push_back(f.position);
  }
  /// An answer also covers the replicas that the promoted one supersedes.
  bool is_absent(const std::string& client_id, const ReplicaInfo& replica) const {
    const auto it = lookups_.find(client_id);
    const auto covers = [&](const LogPosition& position) { return position.includes(replica.position); };
    return it != lookups_.end() && std::ranges::any_of(it->second.absent, covers);
  }
  /// A node is down. The sessions that it had promoted may have to come from another replica.
  void clear() { lookups_.clear(); }
  void tick(Now now) {
    std::erase_if(lookups_, [&](const auto& item) { return item.second.until <= now.mono; });
  }

 private:
  struct Lookup {
    TimePoint until;
    std::vector<LogPosition> asked{};
    std::vector<LogPosition> absent{};
  };

  std::unordered_map<std::string, Lookup> lookups_;
};

}  // namespace meshmq::node
