// Keys of MQTT bridges. config/rules/bridges.cpp reads them.

#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

constexpr Key bridge_table[] = {
    {"bridge.mqtt.*.address", Type::text, at_once, "",
     "host:port of the remote broker; several are separated by commas", rule_setting},
    {"bridge.mqtt.*.start_type",
     Type::word,
     at_once,
     "",
     "auto (if unset): the bridge runs; paused: it only queues messages; manual: it does neither",
     rule_setting,
     {},
     "auto paused manual"},
    {"bridge.mqtt.*.forwards", Type::text, at_once, "", "Comma-separated topic filters that the bridge sends",
     rule_setting},
    {"bridge.mqtt.*.{forward_mountpoint,receive_mountpoint}", Type::text, at_once, "",
     "Prefix for the topics that the bridge sends or receives, where `add` is not set", rule_setting},
    {"bridge.mqtt.*.{forward,subscription}.*.topic", Type::text, at_once, "",
     "Topic filter that the bridge sends, or subscribes to at the remote broker", rule_setting},
    {"bridge.mqtt.*.{forward,subscription}.*.qos",
     Type::integer,
     at_once,
     "",
     "Maximum QoS on the bridge; if unset, 2 for a forward and 0 for a subscription",
     rule_setting,
     {0, 2}},
    {"bridge.mqtt.*.{forward,subscription}.*.strip", Type::text, at_once, "",
     "Prefix that is removed from the topic as it crosses the bridge", rule_setting},
    {"bridge.mqtt.*.{forward,subscription}.*.add", Type::text, at_once, "",
     "Prefix that is added to the topic as it crosses the bridge", rule_setting},
    {"bridge.mqtt.*.subscription.*.source", Type::text, at_once, "",
     "Do not publish the messages, but give them to the rules that select from $bridges/mqtt:<this name>",
     rule_setting},
    secret_key({"bridge.mqtt.*.**", Type::text, at_once, "",
                "Another setting of the bridge: see the page MQTT bridges", rule_setting},
               Secrecy::of_param),
};

}  // namespace

std::span<const Key> bridge_keys() {
  return bridge_table;
}

}  // namespace meshmq::config
