#pragma once
// Keeps retained wills on this node's disk, in case all nodes crash: docs/adr/0041-stored-wills.md.

#include <boost/unordered/unordered_flat_map.hpp>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/messages.hpp"
#include "node/contract/submissions.hpp"
#include "node/tables/store_writer.hpp"
#include "node/wills/will_rows.hpp"

namespace meshmq::node {

/// No client waits for these writes. Limit: cluster.wills_bytes, which Wills logs. Thread rule: one owner.
class StoredWills final : public ControlPart {
 public:
  /// The wills of this period share an fsync, and a shorter connection may write nothing.
  static constexpr Duration write_interval = std::chrono::seconds(1);
  /// From the time when the node accepts clients.
  static constexpr Duration reconnect_wait = std::chrono::seconds(10);
  /// The same while a member is missing, which may have published the wills.
  static constexpr Duration members_wait = std::chrono::seconds(30);

  struct Node {
    std::function<bool()> serves_clients;
    std::function<bool()> has_all_members;
    /// On any running node.
    std::function<bool(std::string_view client_id)> has_session;
    std::function<mqtt::MessagePtr(std::string_view topic)> retained;
    std::function<void(const mqtt::MessagePtr&, Submissions::Done, Now)> publish;
  };

  StoredWills(const Config& config, std::uint64_t incarnation, StoreWriter& store, Node node);

  /// A row of about_store. The retained messages must have been loaded.
  void load(std::string_view key, std::string_view value);
  void handle(const WillLeft& m, Now now);
  void handle(const WillDropped& m, Now) { erase(m.client_id); }
  void peer(const PeerEvent& event, Now now) override;
  void tick(Now now) override;

 private:
  struct Recovered {
    mqtt::MessagePtr will;
    std::uint64_t process = 0;
    mqtt::MessagePtr retained;  ///< on the will's topic, as of the crash
  };

  std::uint64_t key_of(std::string_view client_id) const;
  void erase(const std::string& client_id);
  void write_waiting();
  bool is_obsolete(const std::string& client_id, const Recovered& found) const;
  void publish_due(Now now);
  void publish(const std::string& client_id, const Recovered& found, Now now);

  const Config& config_;
  const std::uint64_t process_;
  StoreWriter& store_;
  const Node node_;
  std::map<std::string, LeftWill> unwritten_;
  boost::unordered_flat_map<std::uint64_t, std::size_t> row_bytes_;  ///< by key_of()
  std::size_t bytes_ = 0;
  TimePoint next_write_{};
  std::map<std::string, std::uint64_t> peers_;  ///< their process tags
  bool peers_changed_ = true;

  // --- from before the restart
  std::map<std::string, Recovered> recovered_;
  std::multimap<Duration, std::string> by_delay_;
  std::set<std::uint64_t> former_peers_;
  bool has_survivor_ = false;  ///< one of those still runs, and has handled the wills
  std::optional<TimePoint> serving_since_;
};

}  // namespace meshmq::node
