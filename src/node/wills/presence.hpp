#pragma once
// Gives the clients of a failed node their client_disconnected event.

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.hpp"
#include "cluster/cluster.hpp"
#include "node/contract/config.hpp"
#include "node/contract/presence_port.hpp"
#include "node/wills/will_rows.hpp"

namespace meshmq::node {

/// While a rule reads that event, each connection has a row in the table of wills, so DeadWills selects the
/// survivor that reports it. Limit: cluster.wills_bytes, apart from the wills. Thread rule: one owner.
class Presence final : public PresencePort {
 public:
  /// The arguments must outlive it.
  Presence(const Config& config, cluster::Cluster& cluster, const WillRows& rows, Logger log)
      : config_(config), cluster_(cluster), rows_(rows), log_(log) {}

  /// Nothing for the key of a will.
  static std::optional<std::string_view> client_of(std::string_view key);

  void set(const std::string& client_id, std::string_view description) override;
  void clear(broker::WorkerIndex worker) override;

  /// `presumed_on`: the client's node if that may only be unreachable; otherwise empty.
  void report_gone(const std::string& key, std::string_view value, const std::string& presumed_on,
                   std::function<void(bool)> done);
  /// If it is the same process, its clients that are still connected are reported as connected again.
  void peer_up(const std::string& node, Slot slot, bool same_process);
  void tick();

 private:
  struct Presumed {
    std::vector<std::string> keys{};
    std::optional<Slot> returned{};
  };

  const std::string* find(Slot owner, const std::string& key) const;
  void write(const std::string& key, std::string value);

  const Config& config_;
  cluster::Cluster& cluster_;
  const WillRows& rows_;
  const Logger log_;
  std::map<std::string, Presumed> presumed_;                   ///< by node
  std::vector<std::pair<std::string, std::string>> obsolete_;  ///< rows that clear() has left to erase
  std::size_t bytes_ = 0;
  bool warned_ = false;
};

}  // namespace meshmq::node
