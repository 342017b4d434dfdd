#include "admin/monitor/mosquitto_topics.hpp"

#include <fmt/format.h>
#include <map>
#include <memory>

#include "admin/monitor/metrics.hpp"
#include "json/json.hpp"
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

}  // namespace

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

}  // namespace meshmq::admin
