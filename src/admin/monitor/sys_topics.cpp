#include "admin/monitor/sys_topics.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "admin/context/formats.hpp"
#include "admin/monitor/metrics.hpp"
#include "admin/monitor/mosquitto_topics.hpp"
#include "broker/contract/messages/system_topic.hpp"
#include "mqtt/message.hpp"
#include "node/retained_and_delayed.hpp"

namespace meshmq::admin {

SysTopics::SysTopics(Context& context, SysIntervals intervals)
    : context_(context),
      intervals_(intervals),
      next_interval_(context.started.mono + intervals.interval),
      next_heartbeat_(context.started.mono + intervals.heartbeat) {}

void SysTopics::tick(Now now) {
  const bool interval_over = next_interval_ <= now.mono;
  if (!std::exchange(introduced_, true) || interval_over) {
    say_who_is_there(now);
    if (intervals_.mosquitto_topics) publish_mosquitto_topics(context_, now);
  }
  if (interval_over) {
    next_interval_ = now.mono + intervals_.interval;
    say_counters(now);
  }
  if (next_heartbeat_ <= now.mono) {
    next_heartbeat_ = now.mono + intervals_.heartbeat;
    say_heartbeat(now);
  }
}

void SysTopics::say(const std::string& topic, std::string_view payload, bool retain, Now now) {
  context_.control.messages().publish_system(
      mqtt::Message::make({.topic = topic, .payload = payload, .retain = retain, .created_at = now.wall}),
      now);
}

void SysTopics::say_who_is_there(Now now) {
  say(broker::system_topic(context_.name, "version"), context_.host.version(), true, now);
  say(broker::system_topic(context_.name, "sysdescr"), description, true, now);
  say("$SYS/brokers", fmt::format("{}", fmt::join(context_.control.status().running_nodes, ",")), true, now);
}

void SysTopics::say_heartbeat(Now now) {
  const std::string uptime = format_uptime(now.mono - context_.started.mono);
  say(broker::system_topic(context_.name, "uptime"), uptime, false, now);
  say(broker::system_topic(context_.name, "datetime"), format_datetime(now.wall), false, now);
}

void SysTopics::say_counters(Now now) {
  context_.query(node::QueryKind::stats, {}, now, [this, now](const std::vector<node::QueryReply>& replies) {
    for (const auto& [name, value] : stats_of(context_, replies)) {
      say(broker::system_topic(context_.name, "stats/" + name), std::to_string(value), false, now);
    }
    for (const auto& [name, value] : metrics_of(context_, replies)) {
      std::string levels = "metrics/" + name;
      std::replace(levels.begin(), levels.end(), '.', '/');
      say(broker::system_topic(context_.name, levels), std::to_string(value), false, now);
    }
  });
}

}  // namespace meshmq::admin
