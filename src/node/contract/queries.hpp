#pragma once
// What management code asks the workers, and their replies.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/histogram.hpp"
#include "base/strong_id.hpp"
#include "broker/contract/metrics.hpp"
#include "broker/contract/reports/client_history.hpp"
#include "broker/contract/reports/client_info.hpp"
#include "broker/contract/reports/refusal_record.hpp"
#include "broker/contract/reports/slow_subscribers.hpp"
#include "broker/contract/settings/rate_limits.hpp"
#include "broker/explain.hpp"
#include "broker/observe/taps.hpp"
#include "broker/observe/topic_metrics.hpp"
#include "mqtt/reason_code.hpp"
#include "mqtt/types.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

/// Identifies one query to all workers; chosen by Control.
using QueryId = StrongId<struct QueryIdTag, std::uint64_t>;

enum class QueryKind : std::uint8_t {
  clients,
  subscriptions,
  stats,
  kick,
  subscribe,
  unsubscribe,
  slow_subscribers,
  clear_slow_subscribers,
  read_tap,
  topic_counts,
  refusals,
  connections,
  client_problems,
  explain_publish,
  explain_link,
  explain_delivery,
  set_rates,
  set_quota,
};
struct Query {
  QueryId query;
  QueryKind kind = QueryKind::stats;
  std::string client_id;  ///< for kick, subscribe, unsubscribe, refusals, connections and explain_delivery
  std::string filter{};   ///< for subscribe and unsubscribe; of explain_*: the topic
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  bool no_local = false;  ///< for subscribe, as are the next two
  bool retain_as_published = false;
  mqtt::RetainHandling retain_handling = mqtt::RetainHandling::send;
  std::string publisher{};  ///< for explain_publish and explain_delivery: a client id
  std::string node{};       ///< for explain_link: the destination
  std::shared_ptr<const broker::RateLimits> limits{};    ///< for set_rates and set_quota
  std::shared_ptr<const broker::Selection> selection{};  ///< for clients and subscriptions; nullptr: all
  std::shared_ptr<const broker::TapRequest> tap{};       ///< for read_tap
};

/// Latency histograms of one worker.
struct WorkerTimes {
  Histogram delivery{};  ///< from PUBLISH to delivery
  Histogram forward{};   ///< from forwarding to the acknowledgement, for the oldest message of each
  Histogram turns{};     ///< iterations of the event loop
};
/// Messages forwarded to a node since it came up.
struct NodeTraffic {
  std::string node;
  std::uint64_t messages = 0;
};
/// One worker's answer to a Query; only the requested part is filled.
struct QueryReply {
  QueryId query;
  WorkerIndex worker;
  std::vector<broker::ClientInfo> clients{};
  std::vector<broker::SubscriptionInfo> subscriptions{};
  broker::ListingProgress progress{};  ///< with clients and subscriptions, which come in slices
  broker::Stats stats{};
  broker::Metrics metrics{};
  std::shared_ptr<const WorkerTimes> times{};  ///< with stats
  std::vector<NodeTraffic> forwarded{};        ///< with stats
  std::vector<broker::SlowSubscriber> slow{};
  std::shared_ptr<const broker::TapBatch> tap{};
  std::vector<broker::TopicCounts> topics{};
  std::vector<broker::ExplainStep> steps{};
  std::vector<broker::RefusalRecord> refusals{};
  std::vector<broker::EndedConnection> connections{};
  broker::ClientProblems problems{};
  bool done = false;                                    ///< a kick, subscribe or unsubscribe found its client
  mqtt::ReasonCode reason = mqtt::ReasonCode::success;  ///< the result of a subscribe or unsubscribe
};

}  // namespace meshmq::node
