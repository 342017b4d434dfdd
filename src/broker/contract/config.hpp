#pragma once
// Limits and behavior of a broker. Each member is annotated with its configuration key (EMQ X 4.3's names).

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/short_string.hpp"
#include "base/time.hpp"
#include "broker/contract/messages/shared_pick.hpp"
#include "broker/contract/reports/slow_subscribers.hpp"
#include "broker/contract/settings/auto_subscription.hpp"
#include "broker/contract/settings/flapping.hpp"
#include "broker/contract/settings/paging.hpp"
#include "broker/contract/settings/queue_priorities.hpp"
#include "broker/contract/settings/rate_limits.hpp"
#include "topic/rewrite.hpp"

namespace meshmq::broker {

/// Reaching one can cause a duplicate, but no loss. Not configurable; tests and the simulator lower them.
struct DedupLimits {
  std::size_t session_ids = 65'536;    ///< the DedupWindow of one session
  std::size_t worker_ids = 500'000;    ///< those of all sessions of a worker
  std::size_t stored_ids = 1'000'000;  ///< on a node's disk
  std::size_t arrival_ids = 100'000;   ///< the ReceivedMessages of one session
  std::size_t unmerged_ids = 10'000;   ///< the same, while an older session of its client is unreachable
  std::size_t outbox_ranges = 256;     ///< the OutboxRanges of one session
};

/// A listener names the zone of its clients, whose limits then apply. This object holds the settings of zone
/// 0; members marked "node" are read from zone 0 only.
struct Config {
  static constexpr std::size_t queue_messages_default = 1000;

  std::uint16_t worker_count = 1;  ///< node: node.workers; home worker = hash(client id) % worker_count

  std::uint32_t packet_bytes_max = 1024 * 1024;             ///< mqtt.max_packet_size
  std::uint16_t client_id_bytes_max = 65535;                ///< mqtt.max_clientid_len
  std::uint16_t topic_levels_max = 128;                     ///< mqtt.max_topic_levels; 0 = no limit
  mqtt::QoS qos_max = mqtt::QoS::exactly_once;              ///< mqtt.max_qos_allowed
  std::uint16_t topic_alias_max = 65535;                    ///< mqtt.max_topic_alias
  std::uint16_t topic_alias_max_out = 32;                   ///< mqtt.max_topic_alias_broker
  bool subscription_identifier = true;                      ///< mqtt.subscription_identifier
  bool strict = true;                                       ///< mqtt.strict_mode
  bool ignore_loop_deliver = false;                         ///< mqtt.ignore_loop_deliver (3.x clients)
  bool check_payload_format = false;                        ///< mqtt.check_payload_format
  bool check_property_text = false;                         ///< mqtt.check_property_text
  bool check_internal_topics = true;                        ///< node: mqtt.check_internal_topics
  ShortString response_information = {};                    ///< mqtt.response_information
  bool retain_available = true;                             ///< mqtt.retain_available
  bool wildcard_subscription = true;                        ///< mqtt.wildcard_subscription
  bool shared_subscription = true;                          ///< mqtt.shared_subscription
  bool exclusive_subscription = false;                      ///< mqtt.exclusive_subscription
  SharedStrategy shared_strategy = SharedStrategy::random;  ///< broker.shared_subscription_strategy
  bool stop_publish_clear = false;                          ///< retainer.stop_publish_clear_msg
  bool shared_dispatch_ack = false;                         ///< broker.shared_dispatch_ack_enabled
  std::uint16_t server_keepalive_s = 0;                     ///< zone.*.server_keepalive; 0 = the client's own
  Duration idle_timeout = std::chrono::seconds(15);         ///< zone.*.idle_timeout: from accept to CONNECT
  std::uint32_t keepalive_percent = 150;                    ///< zone.*.keepalive_backoff x 2
  std::size_t subscriptions_max = 0;                        ///< zone.*.max_subscriptions; 0 = no limit
  std::uint16_t inflight_max = 32;                          ///< zone.*.max_inflight
  Duration retry_interval = std::chrono::seconds(30);       ///< zone.*.retry_interval (3.1.1 clients)
  std::size_t awaiting_rel_max = 100;                       ///< zone.*.max_awaiting_rel
  Duration await_rel_timeout = std::chrono::seconds(300);   ///< zone.*.await_rel_timeout
  Duration session_expiry_interval = std::chrono::hours(2);  ///< zone.*.session_expiry_interval (3.1.1)
  std::uint32_t session_expiry_max_s = 0xFFFFFFFF;           ///< zone.*.max_session_expiry_interval
  bool upgrade_qos = false;                                  ///< zone.*.upgrade_qos
  bool use_username_as_clientid = false;                     ///< zone.*.use_username_as_clientid
  std::size_t queue_messages_max = queue_messages_default;   ///< zone.*.max_mqueue_len; 0 = no limit
  bool queue_messages_max_set = false;                       ///< that key is set explicitly
  std::size_t queue_bytes_max = 32 * 1024 * 1024;            ///< zone.*.max_mqueue_bytes
  Duration slow_client_wait = std::chrono::seconds(15);      ///< zone.*.slow_client_wait
  bool queue_store_qos0 = true;                              ///< zone.*.mqueue_store_qos0
  bool durable_sessions = true;                              ///< zone.*.session_store is disk
  bool allow_anonymous = true;                               ///< zone.*.allow_anonymous
  bool quick_deny = false;                                   ///< that key is false_quick_deny
  bool strict_anonymous = false;                             ///< zone.*.strict_anonymous
  bool require_cert_auth = false;                            ///< zone.*.require_cert_auth
  bool enable_ban = true;                                    ///< zone.*.enable_ban
  bool enable_flapping_detect = false;                       ///< zone.*.enable_flapping_detect
  bool bypass_auth = false;                                  ///< zone.*.bypass_auth_plugins
  bool enable_acl = true;                                    ///< zone.*.enable_acl
  bool acl_nomatch_allow = true;                             ///< zone.*.acl_nomatch
  bool acl_deny_disconnect = false;                          ///< zone.*.acl_deny_action
  bool acl_filter_delivery = false;                          ///< zone.*.acl_filter_delivery
  bool acl_deny_will_disconnect = true;                      ///< zone.*.acl_deny_will_action
  bool bind_sessions = false;                          ///< auth.bind_sessions; read from the default zone
  bool reauthorize_sessions = true;                    ///< zone.*.reauthorize_sessions
  bool mountpoint_allow_slash = false;                 ///< zone.*.mountpoint_allow_slash
  bool mountpoint_allow_empty = false;                 ///< zone.*.mountpoint_allow_empty
  bool attributes_allow_empty = true;                  ///< mqtt.client_attrs_allow_empty
  std::vector<std::string> auth_order = {};            ///< zone.*.auth_order
  std::vector<std::string> acl_order = {};             ///< zone.*.acl_order
  Duration shared_rebalance_after{2000};               ///< broker.shared_rebalance_after
  Duration shared_redeliver_after{30'000};             ///< broker.shared_redeliver_after
  Duration shared_ack_timeout{0};                      ///< broker.shared_ack_timeout
  std::uint32_t clean_returns = 10;                    ///< node: mq.clean_returns
  Duration auth_stale_max = std::chrono::minutes(10);  ///< node: auth.stale_max
  bool enforces_revocation = false;                    ///< node: auth.revocation
  std::size_t acl_cache_max = 32;                      ///< node: acl_cache_max_size
  RateLimits limits = {};                              ///< zone.*.rate_limit.*, zone.*.quota.*
  QueuePriorities queue_priorities = {};               ///< zone.*.mqueue_priorities
  std::string mountpoint = {};                         ///< zone.*.mountpoint; %c client id, %u user name
  std::size_t output_bytes_max = 1024 * 1024;  ///< node: listener.*.high_watermark, waiting for a slow client
  std::string node_name = {};                  ///< node: node.name; set by its owner
  ShortString server_reference = {};           ///< node: cluster.server_reference; set by its owner
  bool presence = false;                       ///< node: module.presence
  mqtt::QoS presence_qos = mqtt::QoS::at_least_once;         ///< node: module.presence.qos
  bool delayed = true;                                       ///< node: module.delayed
  topic::RewritesPtr rewrite_publish = {};                   ///< node: module.rewrite.pub.rule.*
  topic::RewritesPtr rewrite_subscribe = {};                 ///< node: module.rewrite.sub.rule.*
  std::vector<AutoSubscription> auto_subscriptions = {};     ///< node: module.subscription.*
  FlappingPolicy flapping = {};                              ///< node: flapping_detect_policy
  SlowSettings slow_subscribers = {};                        ///< node: slow_subs.*
  Duration tick_interval = std::chrono::milliseconds(200);   ///< node
  Duration message_lateness_max = std::chrono::seconds(60);  ///< node: cluster.forward_keep
  Duration occasional_after{};                               ///< node: from node.store_commit_delay
  std::string zone_name = {};  ///< identifies the zone across nodes and starts; empty: its number does
  Paging paging = {};          ///< node
  DedupLimits dedup = {};      ///< node
  std::vector<Config> more_zones = {};  ///< node: zone 1, 2, ...

  /// `${zone}`. A listener with its own limits or mountpoint has a copy of its zone, named `ZONE of KEY`.
  std::string_view configured_zone() const {
    return std::string_view(zone_name).substr(0, zone_name.find(' '));
  }
  /// Whether durable queues keep QoS 1 and 2 messages beyond queue_messages_max, as their *surplus*.
  bool keeps_surplus() const {
    return !queue_messages_max_set && queue_messages_max == queue_messages_default;
  }
  /// A username from a certificate is proven, even if no backend knows it.
  bool refuses_unknown_usernames() const { return strict_anonymous && !require_cert_auth; }
  /// Zone 0 if there is no such zone.
  const Config& zone(std::size_t index) const {
    return index == 0 || index > more_zones.size() ? *this : more_zones[index - 1];
  }
  /// Whether `has(zone)` is true for any zone.
  template <class Predicate>
  bool in_any_zone(Predicate&& has) const {
    return has(*this) || std::any_of(more_zones.begin(), more_zones.end(), has);
  }
};

}  // namespace meshmq::broker
