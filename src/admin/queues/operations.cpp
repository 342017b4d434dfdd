#include "admin/queues/operations.hpp"

#include <fmt/format.h>

#include "admin/queues/survey.hpp"
#include "admin/queues/views.hpp"
#include "node/queues/queue_control.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

namespace {

node::Declarations& queue_declarations(Context& context) {
  return context.control.queues().declarations();
}

template <class Wanted>
std::vector<broker::QueueDefinition> queues_where(Context& context, Wanted wanted) {
  std::vector<broker::QueueDefinition> queues;
  for (const auto& [name, queue] : context.control.queues().catalog().all()) {
    if (wanted(queue)) queues.push_back(queue);
  }
  return queues;
}

/// Passes on the settings of these queues, with the figures from the nodes that have them.
void describe_queues(Context& context, const std::vector<broker::QueueDefinition>& queues, Now now,
                     const QueueDone& done) {
  if (queues.empty()) return done(json::Value::list());
  std::vector<std::string> words{"stats"};
  if (queues.size() == 1) words.push_back(queues.front().name);
  survey_queue_nodes(context, words, now, [&context, queues, done](const NodeAnswers& all) {
    std::map<std::string, json::Value> stats;
    for (const json::Value& answer : all.answers) {
      for (const json::Member& member : answer.members()) stats.emplace(member.name(), member.value);
    }
    json::Value views = json::Value::list();
    for (const broker::QueueDefinition& queue : queues) {
      json::Value view = queue_view(queue);
      view.set("configured", queue_declarations(context).is_configured(queue.name));
      if (json::Value& own = stats[queue.name]; own.is_object()) {
        own.set("dead_letters",
                stats[queue.name + std::string(broker::dead_queue_suffix)]["messages"].integer());
        view.set("stats", own);
      }
      views.push(std::move(view));
    }
    done(views);
  });
}

broker::ExplainStep explain_queue(const json::Value& queue, mqtt::QoS qos) {
  const std::string_view name = queue["name"].text();
  const json::Value& stats = queue["stats"];
  if (stats.is_missing())
    return {"queue", true, fmt::format("'{}' stores it, but no running node has that queue", name)};
  if (stats["full"].boolean() && queue["overflow"].text() == "refuse") {
    const bool is_refused = qos != mqtt::QoS::at_most_once;
    return {"queue", !is_refused,
            fmt::format("'{}' has reached its limits, and {}", name,
                        is_refused ? "refuses the publisher" : "drops QoS 0 messages")};
  }
  return {"queue", true,
          fmt::format("'{}' stores it on {}, behind {} messages, for {} consumers", name,
                      stats["node"].text(), stats["messages"].integer(), stats["consumers"].integer())};
}

void list_queues(Context& context, Now now, const QueueDone& done) {
  const auto is_declared = [](const broker::DeclaredQueue& queue) { return !queue.holds_dead_letters; };
  describe_queues(context, queues_where(context, is_declared), now, done);
}

void show_queue(Context& context, const std::string& name, Now now, const QueueDone& done) {
  const auto queue = queue_declarations(context).find(name);
  if (!queue) return done(tl::unexpected<Error>(queue.error()));
  describe_queues(context, {*queue}, now,
                  [done](const Result<json::Value>& views) { done(views->items().front()); });
}

}  // namespace

constinit const DeclarationOperations queue_operations{"queue", queue_declarations, survey_queue_nodes,
                                                       list_queues, show_queue};

void DeclarationOperations::create(Context& context, const broker::QueueFields& fields, Now now,
                                   const QueueDone& done) const {
  if (const auto created = declarations(context).create(fields, now); !created)
    return done(tl::unexpected<Error>(created.error()));
  const std::string& name = fields.at("name");
  survey(context, {"await-route", name}, now, [=, this, &context](const NodeAnswers& all) {
    if (all.all_objects()) return show(context, name, now, done);
    done(fail(Errc::timed_out,
              fmt::format("{} '{}' is declared, but not all nodes route messages to it yet", noun, name)));
  });
}

void DeclarationOperations::update(Context& context, const std::string& name,
                                   const broker::QueueFields& fields, Now now, const QueueDone& done) const {
  const Result<void> updated = declarations(context).update(name, fields, now);
  updated ? show(context, name, now, done) : done(tl::unexpected<Error>(updated.error()));
}

Result<void> DeclarationOperations::remove(Context& context, const std::string& name, Now now) const {
  return declarations(context).remove(name, now);
}

void explain_queues(Context& context, const std::string& topic, mqtt::QoS qos, Now now,
                    const std::function<void(const std::vector<broker::ExplainStep>&)>& done) {
  const auto stores_it = [&](const broker::DeclaredQueue& queue) {
    return !queue.holds_dead_letters && topic::matches(queue.filter, topic);
  };
  describe_queues(context, queues_where(context, stores_it), now,
                  [qos, done](const Result<json::Value>& queues) {
                    std::vector<broker::ExplainStep> steps;
                    for (const json::Value& queue : queues->items())
                      steps.push_back(explain_queue(queue, qos));
                    done(steps);
                  });
}

}  // namespace meshmq::admin
