// Keys of declared queues and streams: queue.*, stream.*, mq.*

#include "config/schema/assign.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

void queues_max(Target& t, const Value& v) {
  assign(t.config.node.queues_max, v);
}
void streams_max(Target& t, const Value& v) {
  assign(t.config.node.streams_max, v);
}
void default_clean_returns(Target& t, const Value& v) {
  assign(t.config.node.broker.clean_returns, v);
}
/// read_queues_and_streams() applies these keys, with the same checks as the API.
void queue_field(Target&, const Value&) {}

constexpr Key queue_table[] = {
    {"mq.max_queue_count",
     Type::integer,
     at_once,
     "1000",
     "Maximum number of declared queues in the cluster",
     queues_max,
     {0, 10'000}},
    {"mq.clean_returns",
     Type::integer,
     at_once,
     "10",
     "How often a queue's message may return after a clean disconnect before that counts as a failed "
     "delivery",
     default_clean_returns,
     {0, broker::clean_returns_max}},
    {"queue.*.topic_filter", Type::topic_filter, at_once, "",
     "Declares a queue that stores the messages that match this filter. Removing the key does not delete the "
     "queue",
     queue_field},
    {"queue.*.dispatch_strategy",
     Type::word,
     at_once,
     "",
     "How this queue chooses a consumer; the hash strategies keep the order of each publisher or topic; "
     "random if unset",
     queue_field,
     {},
     "random round_robin least_inflight hash_clientid hash_topic"},
    {"queue.*.ack_timeout", Type::text, at_once, "",
     "How long a consumer of this queue may take for one message before it is disconnected, or infinity; 5m "
     "if unset",
     queue_field},
    {"queue.*.max_deliveries", Type::integer, at_once, "",
     "Failed deliveries after which a message of this queue becomes a dead letter; 0: no limit; 10 if unset",
     queue_field},
    {"queue.*.clean_returns", Type::integer, at_once, "", "Overrides mq.clean_returns for this queue",
     queue_field},
    {"queue.*.redispatch_interval", Type::duration_ms, at_once, "",
     "Delay before this queue delivers a failed message again; it doubles with each failure, up to 30s; "
     "100ms if unset",
     queue_field},
    {"queue.*.data_retention_period", Type::text, at_once, "",
     "Age at which this queue drops a message, or infinity; 7d if unset", queue_field},
    {"queue.*.limits.max_shard_message_count", Type::text, at_once, "",
     "Number of messages at which this queue is full; infinity if unset", queue_field},
    {"queue.*.limits.max_shard_message_bytes", Type::text, at_once, "",
     "Size at which this queue is full, or infinity; 4GB if unset", queue_field},
    {"queue.*.overflow",
     Type::word,
     at_once,
     "",
     "Whether this queue refuses publishers or drops its oldest messages when it is full; refuse if unset",
     queue_field,
     {},
     "refuse drop_oldest"},
    {"queue.*.dead_letter_overflow",
     Type::word,
     at_once,
     "",
     "Whether failed messages stay in this queue or replace its oldest dead letters when those are at their "
     "limit; drop_oldest if unset",
     queue_field,
     {},
     "refuse drop_oldest"},
    {"mq.max_stream_count",
     Type::integer,
     at_once,
     "100",
     "Maximum number of streams in the cluster",
     streams_max,
     {0, 1000}},
    {"stream.*.topic_filter", Type::topic_filter, at_once, "",
     "Declares a stream that keeps the recent messages that match this filter. Removing the key does not "
     "delete the stream",
     queue_field},
    {"stream.*.data_retention_period", Type::text, at_once, "",
     "Age at which this stream drops a message, or infinity; 7d if unset", queue_field},
    {"stream.*.limits.max_shard_message_count", Type::text, at_once, "",
     "Number of messages above which this stream drops its oldest; infinity if unset", queue_field},
    {"stream.*.limits.max_shard_message_bytes", Type::text, at_once, "",
     "Size above which this stream drops its oldest messages, or infinity; 256MB if unset", queue_field},
};

}  // namespace

std::span<const Key> queue_keys() {
  return queue_table;
}

}  // namespace meshmq::config
