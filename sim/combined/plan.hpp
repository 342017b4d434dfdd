#pragma once
// What one seed of the combined mode consists of: features, clients, settings and a kind of faults.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.hpp"
#include "mqtt/message.hpp"
#include "mqtt/packet.hpp"
#include "node/contract/config.hpp"

namespace meshmq::sim {

enum class FaultKind : std::uint8_t {
  none,         ///< latency is bounded
  crashes,      ///< overlapping crashes, stops, partitions and disk trouble; every disk survives
  losses,       ///< one fault at a time, while all journals are replicated; nodes and disks are lost too
  troubles,     ///< one lasting fault, which must stay local: see Troubles
  maintenance,  ///< restarts, stops of the whole cluster and large moves: see Maintenance
};

struct ClientPlan {
  enum class Role : std::uint8_t {
    persistent,  ///< subscribes and publishes with one session for the whole run
    clean,       ///< subscribes and publishes with a new session for each connection
    will,        ///< connects once; its will is owed when the connection ends
    transient,   ///< its session moves, and sometimes ends with a connection
  };

  std::string filter;
  Role role = Role::persistent;
  bool small_queue = false;  ///< is in the zone whose queues overflow
  bool persistent_will = false;
  /// If rules feed its subscription: the filter of the messages from which they do.
  std::string source{};
  bool late = false;  ///< subscribes in the middle of the run
};

struct Publication {
  std::string topic;
  mqtt::QoS qos = mqtt::QoS::at_least_once;
  bool retain = false;
  std::uint32_t expiry_s = mqtt::no_message_expiry;
  std::uint32_t delay_s = 0;
  bool through_api = false;
  bool through_bridge = false;
  std::string publisher{};  ///< empty unless a client sends it as a PUBLISH

  std::size_t padding = 0;  ///< more bytes of payload, through the API

  bool is_ordered() const { return !publisher.empty() && delay_s == 0; }
};

struct Plan;

struct Feature {
  std::string_view name;
  unsigned percent;  ///< of all seeds
  /// Adds clients and settings; may be null.
  void (*prepare)(Plan&, Random&);
  /// Is applied to every message; may be null.
  void (*decorate)(Publication&, Random&);
};

struct Plan {
  std::vector<const Feature*> features;
  FaultKind faults = FaultKind::none;
  std::size_t nodes = 1;
  node::Config config;  ///< of every node, but for its name and workers
  std::vector<ClientPlan> clients;
  bool wandering = false;  ///< clients reconnect to any node
  bool hooks = false;      ///< a hook server changes the topic of each message
  bool verifying = false;  ///< `cluster verify` runs all the time
  bool sink = false;       ///< a rule writes every message to a sink
  /// A second sink begins with a wrong path, and has rejected and failing records that are replayed.
  bool mistakes = false;
  bool bridge = false;
  bool clocks = false;          ///< wall clocks drift and jump
  bool shipped_limits = false;  ///< zone.*.max_mqueue_len is not set
  bool republishing = false;
  bool long_faults = false;           ///< LongFaults take the place of the others
  bool resubscribing = false;         ///< clients change their subscriptions and Subscription Identifiers
  std::int64_t link_bytes_per_s = 0;  ///< 0: no limit
  std::size_t byte_budget = broker::Paging().link_bytes;  ///< the least for moves and copies on a link
  bool delaying = false;                                  ///< rules delay what they republish
  std::size_t bulk_budget = 0;                            ///< 0: no flow control
  bool restricted_zone = false;  ///< the default zone, which no client uses, would lose messages

  std::uint16_t zone_of(const ClientPlan& client, const broker::Config& zones) const;
  Publication next_publication(Random& random) const;
  std::string describe() const;
};

/// What the command line or a written scenario fixes; the seed decides the rest.
struct PlanRequest {
  std::vector<std::string> features{};
  std::string faults{};
  std::size_t nodes = 0;
  std::optional<std::size_t> replicas{};
  std::vector<std::string> with{};  ///< in addition to the random features
  std::vector<std::string> without{};
};

/// A seed that draws nothing from `variation` runs as if those features did not exist.
Plan draw_plan(const PlanRequest& request, Random& random, Random& variation);
std::vector<std::string> feature_names();
std::vector<std::string> fault_kind_names();

}  // namespace meshmq::sim
