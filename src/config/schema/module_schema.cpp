// Keys of EMQ X's extensions: module.*

#include <algorithm>

#include "config/schema/assign.hpp"
#include "config/schema/schema.hpp"

namespace meshmq::config {

namespace {

template <auto Field>
void broker(Target& t, const Value& v) {
  assign(t.config.node.broker.*Field, v);
}
void delayed_max(Target& t, const Value& v) {
  assign(t.config.node.delayed_max, v);
}
template <auto Rules>
void rule(Target& t, const Value& v) {
  (t.config.modules.*Rules).push_back(v.text);
}
void rule_of_both(Target& t, const Value& v) {
  rule<&Modules::publish_rules>(t, v);
  rule<&Modules::subscribe_rules>(t, v);
}
/// Of this number; made when its first key comes, in the order of their numbers.
broker::AutoSubscription& subscription(Target& t) {
  auto& all = t.config.modules.subscriptions;
  const auto known =
      std::find_if(all.begin(), all.end(), [&](const auto& one) { return one.first == t.name; });
  return known != all.end() ? known->second : all.emplace_back(t.name, broker::AutoSubscription{}).second;
}
void subscription_topic(Target& t, const Value& v) {
  subscription(t).filter = v.text;
}
void subscription_qos(Target& t, const Value& v) {
  subscription(t).qos = static_cast<mqtt::QoS>(v.number);
}
void subscription_nl(Target& t, const Value& v) {
  subscription(t).no_local = v.number != 0;
}
void subscription_rap(Target& t, const Value& v) {
  subscription(t).retain_as_published = v.number != 0;
}
void subscription_rh(Target& t, const Value& v) {
  subscription(t).retain_handling = static_cast<mqtt::RetainHandling>(v.number);
}
void subscription_check_acl(Target& t, const Value& v) {
  assign(subscription(t).check_acl, v);
}
void presence_qos(Target& t, const Value& v) {
  t.config.node.broker.presence_qos = static_cast<mqtt::QoS>(v.number);
}

using B = meshmq::broker::Config;
constexpr Range qos{0, 2};
constexpr Range bit{0, 1};

constexpr Key module_table[] = {
    {"module.presence", Type::flag, at_once, "on",
     "Publish client connect and disconnect events under $SYS/brokers/<node>/clients", broker<&B::presence>},
    {"module.presence.qos", Type::integer, at_once, "1",
     "QoS of the client connect and disconnect events under $SYS", presence_qos, qos},
    {"module.delayed", Type::flag, at_once, "on",
     "Enable delayed publishing through $delayed/<seconds>/<topic>", broker<&B::delayed>},
    {"module.delayed.max_delayed_messages",
     Type::integer,
     at_once,
     "100000",
     "Maximum number of delayed messages in the cluster; 0: unlimited",
     delayed_max,
     {0, UINT32_MAX}},
    {"module.rewrite.rule.*", Type::rewrite_rule, at_once, "",
     "Topic rewrite rule for publish and subscribe: <filter> <regular expression> <target>", rule_of_both},
    {"module.rewrite.pub.rule.*", Type::rewrite_rule, at_once, "",
     "Topic rewrite rule for publish only: <filter> <regular expression> <target>",
     rule<&Modules::publish_rules>},
    {"module.rewrite.sub.rule.*", Type::rewrite_rule, at_once, "",
     "Topic rewrite rule for subscribe only: <filter> <regular expression> <target>",
     rule<&Modules::subscribe_rules>},
    {"module.subscription.*.topic", Type::topic_filter, at_once, "",
     "Topic filter that every client is subscribed to automatically; %c is the client ID, %u the username",
     subscription_topic},
    {"module.subscription.*.qos", Type::integer, at_once, "",
     "QoS of this automatic subscription; 0 if unset", subscription_qos, qos},
    {"module.subscription.*.nl", Type::integer, at_once, "",
     "No Local option of this automatic subscription; 1: the client does not receive its own messages",
     subscription_nl, bit},
    {"module.subscription.*.rap", Type::integer, at_once, "",
     "Retain As Published option of this automatic subscription; 1: the retain flag is preserved",
     subscription_rap, bit},
    {"module.subscription.*.rh", Type::integer, at_once, "",
     "Retain Handling option of this automatic subscription: send retained messages 0 on every connect, 1 "
     "only for a new subscription, 2 never",
     subscription_rh, qos},
    {"module.subscription.*.check_acl", Type::flag, at_once, "",
     "Whether the ACL must allow this automatic subscription; on if unset", subscription_check_acl},
};

}  // namespace

std::span<const Key> module_keys() {
  return module_table;
}

}  // namespace meshmq::config
