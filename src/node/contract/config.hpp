#pragma once
// Settings of a node's pure core, each with its configuration key.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "broker/contract/config.hpp"
#include "broker/contract/queues/queue_definition.hpp"
#include "broker/contract/streams/stream_catalog.hpp"
#include "cluster/discovery/discovery_sources.hpp"
#include "node/contract/alarms.hpp"
#include "node/contract/watch_limits.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::rule {
class KvStore;
}

namespace meshmq::node {

/// auth.user.<n>.*, auth.client.<n>.*
struct ConfiguredUser {
  bool by_client_id = false;
  std::string name;
  std::string password;

  friend bool operator==(const ConfiguredUser&, const ConfiguredUser&) = default;
};

/// How long the answers of backends are cached.
struct AuthCacheSettings {
  Duration ttl = std::chrono::minutes(1);           ///< auth.cache.ttl
  Duration negative_ttl = std::chrono::seconds(5);  ///< auth.cache.negative_ttl
  std::size_t entries_max = 100'000;                ///< auth.cache.max_entries
  bool rules = true;                                ///< enable_acl_cache
  Duration acl_ttl = std::chrono::minutes(1);       ///< acl_cache_ttl
  bool refresh_on_subscribe = false;                ///< acl_refresh_on_subscribe
};

struct LoginCacheSettings {
  Duration ttl{};                     ///< auth.login_cache.ttl; 0: off
  std::size_t entries_max = 100'000;  ///< auth.login_cache.max_entries
};

struct AccessSettings {
  enum class Lookup : std::uint8_t { both, username, client_id };
  Lookup lookup = Lookup::both;                 ///< auth.mnesia.lookup
  bool require_password = false;                ///< auth.mnesia.require_password
  bool protect_usernames = false;               ///< auth.protect_usernames
  std::string import_hash = "salt,sha256";      ///< auth.mnesia.import_hash
  std::size_t bulk_threshold = 500;             ///< auth.mnesia.bulk_threshold
  std::size_t acl_list_rules_max = 1000;        ///< acl_list_max_rules
  bool strict_acl_order = false;                ///< acl_order_strict
  bool strict_patterns = false;                 ///< acl_strict_patterns
  bool check_superuser_will = true;             ///< acl_check_superuser_will
  bool dynsec = false;                          ///< auth.dynsec.enable
  std::uint32_t dynsec_hash_iterations = 1000;  ///< auth.dynsec.hash_iterations
};

/// Derived from a cookie: hides a number from nodes that lack that cookie.
struct CookieMask {
  std::uint64_t id = 0;
  std::uint64_t bits = 0;
};

struct RuleSettings {
  bool ignore_sys = true;                           ///< rule_engine.ignore_sys_message
  bool pass_hooks = false;                          ///< exhook.rule_and_bridge_messages
  bool request_rebirths = false;                    ///< rule_engine.sparkplug_rebirth
  std::size_t birth_bytes_max = 64 * 1024 * 1024;   ///< rule_engine.sparkplug_max_bytes
  bool births_per_client = false;                   ///< rule_engine.sparkplug_births = per_client
  Duration give_up_after = std::chrono::hours(24);  ///< rule_engine.give_up_after
  /// For the kv_store functions; it must be safe for all workers. nullptr: each worker has its own.
  std::shared_ptr<rule::KvStore> store{};
  std::map<std::string, std::string, std::less<>> variables{};  ///< the EMQXVAR_ variables, for getenv()
  std::vector<std::string> ignored_forwards{};                  ///< rule_engine.ignore_forwards_of
};

struct Config {
  std::string name = "meshmq@127.0.0.1";  ///< node.name
  std::uint16_t workers = 1;              ///< node.workers
  broker::Config broker;
  cluster::DiscoverySettings discovery;
  AlarmSettings alarms;
  std::string rack;  ///< node.rack; empty: none
  /// Secret, derived from the cookie. After a change of the cookie, the cluster's seed applies: see Profiles.
  std::uint64_t client_key_seed = 0;
  std::vector<CookieMask> cookie_masks;  ///< of node.cookie and node.previous_cookie

  std::string partition_handling = "keep_serving";  ///< cluster.partition_handling
  bool pauses_minority() const { return partition_handling == "pause_minority"; }
  /// A publisher that has been silent this long loses at most a tenth of its rate to the commit delay.
  Duration occasional_after() const { return 10 * store_commit_delay; }
  /// The other time-outs of a failover allow for this much. An operator who asks for more prefers order.
  static constexpr Duration replay_wait_default = std::chrono::seconds(2);
  Duration extra_replay_wait() const { return std::max(replay_wait - replay_wait_default, Duration(0)); }
  /// Whether the client of a promoted session waits until the session's hints have been replayed.
  bool clients_await_replay() const { return replay_wait > replay_wait_default; }

  Duration connack_wait = std::chrono::seconds(1);  ///< cluster.connack_wait
  Duration suback_wait = std::chrono::seconds(5);   ///< cluster.suback_wait
  bool forward_ack = true;                          ///< cluster.forward_ack: PUBACK waits for the other nodes
  Duration forward_ack_wait = std::chrono::seconds(5);  ///< cluster.forward_ack_wait
  std::size_t link_bytes_max = 16 * 1024 * 1024;        ///< cluster.link_high_watermark: queued per node
  Duration forward_keep = std::chrono::minutes(5);      ///< cluster.forward_keep: retention of hints
  /// cluster.forward_keep_bytes: hints per unreachable node and worker
  std::size_t forward_keep_bytes = 32 * 1024 * 1024;
  Duration replay_wait = replay_wait_default;            ///< cluster.replay_wait: see FlushWait
  Duration redial_min = std::chrono::milliseconds(200);  ///< cluster.redial_min
  Duration redial_max = std::chrono::seconds(5);         ///< cluster.redial_max
  Duration join_wait = std::chrono::seconds(15);         ///< cluster.join_wait: for `cluster join`
  Duration start_wait = std::chrono::seconds(10);        ///< cluster.start_wait: delays clients at a start
  Duration restart_wait{0};                              ///< cluster.restart_wait: see ReplicaSearch
  bool autoheal = true;                                  ///< cluster.autoheal
  Duration autoclean = std::chrono::minutes(5);          ///< cluster.autoclean; 0: never
  /// Fewer offline sessions than this stay where they were promoted. The simulator lowers it.
  std::size_t spread_sessions_min = 100;
  /// See cluster::FlowControl. The simulator changes it.
  std::size_t bulk_budget_min = 8 * 1024;
  Duration handover_wait = std::chrono::seconds(20);  ///< cluster.handover_wait: at a shutdown
  std::size_t handover_rate = 1000;                   ///< cluster.handover_rate: sessions per second
  std::size_t evacuation_rate = 100;                  ///< cluster.evacuation_rate: clients per second
  std::size_t rebalance_tolerance = 10;               ///< cluster.rebalance_tolerance: percent
  ShortString server_reference = {};                  ///< cluster.server_reference
  Duration net_ticktime = std::chrono::seconds(8);    ///< node.net_ticktime
  /// cluster.dead_node_wills: the silence after which a node is presumed dead; 0: never presumed
  Duration dead_node_wills = std::chrono::seconds(60);
  std::size_t wills_bytes = 64 * 1024 * 1024;  ///< cluster.wills_bytes: replicated wills of this node
  std::size_t log_entries_max = 100'000;       ///< cluster.log_entries: history kept for deltas
  std::size_t retained_max = 0;                ///< retainer.max_retained_messages; 0 = no limit
  std::size_t delayed_max = 100'000;           ///< module.delayed.max_delayed_messages; 0 = no limit
  bool retained_durable = true;                ///< retainer.storage_type is not ram
  Duration store_commit_delay{};               ///< node.store_commit_delay
  std::size_t retained_payload_bytes_max = 1024 * 1024;  ///< retainer.max_payload_size
  Duration retained_lifetime{};                          ///< retainer.expiry_interval; 0 = never

  /// node.memory_mark, in bytes; 0: a share of the memory of the machine or the cgroup
  std::uint64_t memory_mark = 0;

  std::size_t session_copies = 1;       ///< cluster.session_copies
  std::size_t session_copies_min = 0;   ///< cluster.session_copies_min
  std::uint64_t session_store_max = 0;  ///< node.session_store_max, in bytes; 0 = no limit
  /// cluster.disk_stall_timeout; 0: a node never gives its sessions up
  Duration disk_stall_timeout = std::chrono::seconds(30);

  std::string api_sender{};  ///< management.publish_sender; empty: none
  bool ignores_api_client_id = false;

  RuleSettings rules;
  std::map<std::string, broker::QueueDefinition, std::less<>> queues;    ///< queue.<name>.*
  std::size_t queues_max = 1000;                                         ///< mq.max_queue_count
  std::map<std::string, broker::StreamDefinition, std::less<>> streams;  ///< stream.<name>.*
  std::size_t streams_max = 100;                                         ///< mq.max_stream_count

  WatchLimits watches;  ///< trace.*, module.topic_metrics.*

  std::vector<ConfiguredUser> users;
  sasl::PasswordHashing password_hashing;            ///< auth.mnesia.password_hash, auth.argon2.*
  std::size_t auth_pending_max = 10'000;             ///< auth.max_pending: clients being authenticated
  bool drop_closed_logins = false;                   ///< auth.drop_closed_logins
  Duration auth_timeout = std::chrono::seconds(10);  ///< auth.timeout: per client
  std::uint32_t scram_iterations = 4096;             ///< auth.scram.iterations
  AuthCacheSettings auth_cache;
  LoginCacheSettings login_cache;
  AccessSettings access;
};

}  // namespace meshmq::node
