#include "admin/monitor/sys_topics.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <memory>
#include <vector>

#include "admin/context/formats.hpp"
#include "admin/monitor/metrics.hpp"
#include "broker/contract/messages/system_topic.hpp"
#include "json/json.hpp"
#include "mqtt/message.hpp"
#include "node/retained_and_delayed.hpp"

namespace meshmq::admin {

namespace {

/// Topics, and the gauges and counters that they report.
constexpr std::pair<std::string_view, const char*> mosquitto_sums[] = {
    {"clients/connected", "connections.count"},
    {"clients/active", "connections.count"},
    {"clients/total", "sessions.count"},
    {"clients/maximum", "connections.max"},
    {"subscriptions/count", "subscriptions.count"},
    {"bytes/received", "bytes.received"},
    {"bytes/sent", "bytes.sent"},
    {"messages/received", "packets.received"},
    {"messages/sent", "packets.sent"},
    {"publish/messages/received", "packets.publish.received"},
    {"publish/messages/sent", "packets.publish.sent"},
    {"publish/messages/dropped", "delivery.dropped.queue_full"},
};

/// One round, which ends with the last of its answers.
class MosquittoFigures {
 public:
  MosquittoFigures(Context& context, std::size_t answers, Now now)
      : context_(context), missing_(answers), now_(now) {}

  void add_local(const std::vector<node::QueryReply>& replies) {
    for (const auto& [name, value] : stats_of(context_, replies)) sums_[name] += value;
    for (const auto& [name, value] : metrics_of(context_, replies)) sums_[name] += value;
    if (--missing_ == 0) publish_all();
  }
  void add_remote(const Result<Answer>& answer) {
    const json::Value figures =
        answer ? json::parse_json(answer->text).value_or(json::Value()) : json::Value();
    for (const json::Member& figure : figures.members())
      sums_[std::string(figure.name())] += static_cast<std::uint64_t>(figure.value.integer());
    if (--missing_ == 0) publish_all();
  }

 private:
  void publish_all() {
    publish("version", fmt::format("MeshMQ version {}", context_.host.version()));
    publish("uptime", fmt::format("{} seconds", (now_.mono - context_.started.mono).count() / 1000));
    for (const auto& [level, name] : mosquitto_sums) publish(level, std::to_string(sums_[name]));
    const std::uint64_t sessions = sums_["sessions.count"];
    for (const char* level : {"clients/disconnected", "clients/inactive"})
      publish(level, std::to_string(sessions - std::min(sessions, sums_["connections.count"])));
    publish("retained messages/count", std::to_string(context_.control.stats().retained));
  }
  void publish(std::string_view level, const std::string& payload) {
    const std::string name = fmt::format("$SYS/broker/{}", level);
    context_.control.messages().publish_system(
        mqtt::Message::make({.topic = name, .payload = payload, .retain = true, .created_at = now_.wall}),
        now_);
  }

  Context& context_;
  std::size_t missing_;
  const Now now_;
  std::map<std::string, std::uint64_t> sums_;
};

/// The topics name no node, so only the first running node publishes them, with the sums of all that respond.
void publish_mosquitto_topics(Context& context, Now now) {
  std::vector<std::string> peers = context.control.status().running_nodes;
  std::erase(peers, context.name);
  if (!peers.empty() && std::ranges::min(peers) < context.name) return;
  const auto figures = std::make_shared<MosquittoFigures>(context, 1 + 2 * peers.size(), now);
  context.query(node::QueryKind::stats, {}, now, std::bind_front(&MosquittoFigures::add_local, figures));
  for (const std::string& peer : peers) {
    for (const std::string kind : {"stats", "metrics"})
      context.ask_peer(peer, {{"broker", kind}, {.json = true}}, now,
                       std::bind_front(&MosquittoFigures::add_remote, figures));
  }
}

}  // namespace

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
