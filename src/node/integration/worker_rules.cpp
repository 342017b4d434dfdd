// Which rules a worker has, which of them an event selects, and what they have counted.

#include "node/integration/worker_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/coverage_marks.hpp"
#include "base/hash.hpp"
#include "broker/contract/messages/topic_check.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "json/json.hpp"
#include "node/integration/dead_letter.hpp"
#include "node/integration/event_client.hpp"
#include "rule/actions/ordering_key.hpp"
#include "topic/delayed_topic.hpp"
#include "topic/filter.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::node {

namespace {

template <class Visit>
void for_each_action(const std::vector<rule::CompiledAction>& actions, Visit&& visit) {
  for (const rule::CompiledAction& action : actions) {
    visit(action);
    for_each_action(action.fallbacks, visit);
  }
}

bool only_forwards(const rule::CompiledRule& compiled) {
  const auto forwards = [](const rule::CompiledAction& action) {
    return action.format && !action.format->uses_columns() && action.fallbacks.empty();
  };
  return !compiled.actions.empty() && std::ranges::all_of(compiled.actions, forwards);
}

/// Adds the value or removes it; returns whether the list is empty.
template <class List, class Value>
bool update_list(List& list, Value value, bool add) {
  if (add) {
    list.push_back(value);
  } else {
    std::erase(list, value);
  }
  return list.empty();
}

void update_ids(std::multiset<std::string, std::less<>>& ids, const std::string& id, bool add) {
  add ? (void)ids.insert(id) : (void)ids.erase(ids.find(id));
}

using ActionKind = rule::CompiledAction::Kind;

/// The same for each evaluation of the same message, so that sessions and sinks can detect a repetition.
/// Consecutive messages get consecutive ids.
std::uint64_t derived_id(std::uint64_t parent, std::string_view name, std::uint64_t index) {
  const std::uint64_t id = parent + hash_bytes(name, index);
  return id == 0 ? 1 : id;
}

const rule::CompiledAction* find_action(const std::vector<rule::CompiledAction>& actions,
                                        std::string_view id) {
  for (const rule::CompiledAction& action : actions) {
    if (action.id == id) return &action;
    if (const rule::CompiledAction* fallback = find_action(action.fallbacks, id)) return fallback;
  }
  return nullptr;
}

topic::ReservedPrefixes allowed_prefixes(const rule::CompiledRule& compiled, const rule::Republish& action,
                                         const mqtt::Event* event) {
  topic::ReservedPrefixes allowed = compiled.reserved;
  allowed |= action.reserved();
  // Only a filter that names the prefix selects such a message.
  if (event != nullptr && event->kind == mqtt::EventKind::message_publish)
    allowed |= topic::ReservedPrefixes::used_by(event->message->topic());
  return allowed;
}

std::string describe_sender(const mqtt::Event* event, std::string_view key) {
  if (event == nullptr) return fmt::format("a record of client '{:.200}'", key);
  if (event->message == nullptr) return fmt::format("an event of client '{:.200}'", event->client.client_id);
  return fmt::format("a message of client '{:.200}' on topic '{:.200}'", event->message->publisher(),
                     event->message->topic());
}

}  // namespace

void WorkerRules::change(const RulesChanged& changes) {
  for (Active* active : std::exchange(counted_, {})) collect(*active);
  const bool tracked = tracks_presence();
  for (const auto& [id, compiled] : changes.rules) {
    if (const auto old = rules_.find(id); old != rules_.end()) {
      index(old->second, false);
      rules_.erase(old);
    }
    if (compiled) index(rules_[id] = {compiled, only_forwards(*compiled)}, true);
  }
  if (tracked && !tracks_presence()) presence_ = {.cleared = true};
}

void WorkerRules::note_presence(const mqtt::Event& event) {
  const bool connected = event.kind == mqtt::EventKind::client_connected;
  if ((connected || event.kind == mqtt::EventKind::client_disconnected) && tracks_presence())
    presence_.clients.emplace_back(event.client.client_id,
                                   connected ? encode_event_client(event.client) : "");
}

void WorkerRules::index(Active& active, bool add) {
  const rule::CompiledRule& compiled = *active.rule;
  if (compiled.statement->reads_births()) birth_readers_ += add ? 1 : -1;
  for (const std::string& filter : compiled.filters) {
    if (update_list(by_topic_.insert(filter).first, &active, add)) by_topic_.erase(filter);
  }
  for (const std::string& source : compiled.sources) {
    if (update_list(by_source_[source], &active, add)) by_source_.erase(source);
  }
  for (unsigned bit = 0; compiled.events >> bit != 0; ++bit) {
    const auto kind = static_cast<mqtt::EventKind>(bit);
    if ((compiled.events & mqtt::mask_of(kind)) != 0 && update_list(by_event_[kind], &active, add))
      by_event_.erase(kind);
  }
  for_each_action(compiled.actions, [&](const rule::CompiledAction& action) {
    if (action.kind != rule::CompiledAction::Kind::republish) return;
    update_ids(republishers_, action.id, add);
    if (compiled.events != 0) update_ids(event_republishers_, action.id, add);
  });
}

mqtt::EventMask WorkerRules::wanted_events() const {
  mqtt::EventMask wanted =
      by_topic_.size() == 0 && !tracks_births() ? 0 : mqtt::mask_of(mqtt::EventKind::message_publish);
  for (const auto& [kind, rules] : by_event_) wanted |= mqtt::mask_of(kind);
  if (tracks_presence()) wanted |= mqtt::mask_of(mqtt::EventKind::client_connected);
  return wanted;
}

bool WorkerRules::matches(std::string_view topic) {
  bool found = false;
  by_topic_.match(topic, [&](const Rules&) { found = true; });
  return found;
}

void WorkerRules::select(const mqtt::Event& event) {
  // A birth counts even if no rule selects it.
  if (tracks_births() && !predicting_) births_.observe(event);
  selected_.clear();
  const auto add = [this](const Rules& rules) {
    selected_.insert(selected_.end(), rules.begin(), rules.end());
  };
  if (event.kind == mqtt::EventKind::message_publish) {
    by_topic_.match(event.message->topic(), add);
  } else if (event.kind == mqtt::EventKind::source_message) {
    if (const auto it = by_source_.find(event.name); it != by_source_.end()) add(it->second);
  } else if (const auto it = by_event_.find(event.kind); it != by_event_.end()) {
    add(it->second);
  }
  if (selected_.empty()) return;
  const bool is_system = event.message != nullptr && event.kind != mqtt::EventKind::source_message &&
                         topic::is_system(event.message->topic());
  if (is_system && config_.rules.ignore_sys)
    std::erase_if(selected_, [](Active* one) { return !one->forwards; });
  if (selected_.size() < 2) return;
  // A rule runs once, however many of its filters match, and the order is the same on every worker.
  std::ranges::sort(selected_, [](const Active* a, const Active* b) { return a->rule->id < b->rule->id; });
  selected_.erase(std::unique(selected_.begin(), selected_.end()), selected_.end());
}

// ---------------------------------------------------------------- counters

RuleCounters& WorkerRules::counts(Active& active) {
  if (predicting_) return uncounted_.counts;
  if (!std::exchange(active.listed, true)) counted_.push_back(&active);
  return active.counts;
}

ActionCounters& WorkerRules::counts(Active& active, const rule::CompiledAction& action) {
  (void)counts(active);
  auto& all = predicting_ ? uncounted_.actions : active.actions;
  const rule::CompiledAction* const key = predicting_ ? nullptr : &action;
  const auto it = std::ranges::find_if(all, [&](const auto& one) { return one.first == key; });
  return it != all.end() ? it->second : all.emplace_back(key, ActionCounters{}).second;
}

void WorkerRules::collect(Active& active) {
  active.listed = false;
  RuleCounters counted = std::exchange(active.counts, {});
  for (const auto& [action, of_action] : std::exchange(active.actions, {}))
    counted.actions[action->id] += of_action;
  unreported_.rules.emplace_back(active.rule->id, std::move(counted));
}

RulesCounted WorkerRules::take_counts() {
  for (Active* active : std::exchange(counted_, {})) collect(*active);
  return std::exchange(unreported_, {});
}

void WorkerRules::dropped(const mqtt::Message& record) {
  ++unreported_.dropped[std::string(sink_of_lane(record.topic()))];
}

// ---------------------------------------------------------------- evaluation

void WorkerRules::begin(std::string_view from_resource, broker::RuleOutputs& outputs,
                        std::uint8_t generation) {
  generation_ = generation;
  outputs_ = &outputs;
  from_resource_ = from_resource;
  output_count_ = output_bytes_ = 0;
}

bool WorkerRules::evaluate(const mqtt::Event& event, std::string_view from_resource,
                           broker::RuleOutputs& outputs, std::uint8_t generation) {
  select(event);
  if (selected_.empty() || generation > generations_max) return false;
  begin(from_resource, outputs, generation);
  Step step{.event = &event, .key = event.client.client_id};
  const bool is_message =
      event.kind == mqtt::EventKind::message_publish || event.kind == mqtt::EventKind::source_message;
  step.id = is_message ? event.message->id() : random_.next();
  if (event.message != nullptr && !event_republishers_.empty()) {
    const auto root = event_republishers_.find(event.message->publisher());
    if (root != event_republishers_.end()) step.event_root = *root;
  }
  const bool passed = run_rules(step);
  run_republished(step.key);
  return passed;
}

void WorkerRules::predict(const mqtt::Event& event, broker::RuleOutputs& outputs) {
  predicting_ = true;
  (void)evaluate(event, {}, outputs);
  predicting_ = false;
}

bool WorkerRules::run_fallbacks(const rule::Record& record, std::string_view resource,
                                broker::RuleOutputs& outputs, std::uint8_t generation) {
  const auto found = rules_.find(record.rule_id);
  if (found == rules_.end() || record.columns.empty() || generation > generations_max) return false;
  const rule::CompiledAction* action = find_action(found->second.rule->actions, record.action_id);
  const Result<json::Value> columns = json::parse_json(record.columns);
  if (action == nullptr || !columns) return false;
  begin(resource, outputs, generation);
  const Step step{.id = record.id, .key = record.key};
  bool handled = false;
  for (const rule::CompiledAction& fallback : action->fallbacks) {
    // A full backlog would wait for room in itself.
    if (fallback.kind == ActionKind::sink && fallback.resource == resource) {
      ++counts(found->second, fallback).failed;
      counts(found->second).last_error =
          fmt::format("fallback {}: it needs another resource than the failed action", fallback.id);
      continue;
    }
    log_.mark(marks::fallback_gets_new_id);
    // A new id: under the record's own, nodes would take the message for a duplicate of the record.
    if (run_action(found->second, fallback, {*columns, nullptr, random_.next(), config_.name}, step))
      handled = true;
  }
  run_republished(step.key);
  return handled;
}

bool WorkerRules::run_rules(const Step& step) {
  bool passed = false;
  for (Active* active : selected_) {
    if (run_rule(*active, step)) passed = true;
  }
  if (const std::size_t unresolved = births_.known().take_unresolved(); unresolved != 0 && !predicting_)
    births_.count_unresolved(*step.event->message, unresolved, now_.mono);
  return passed;
}

/// `key`: records keep the lane of the client that caused them, so they stay in its order.
void WorkerRules::run_republished(std::string_view key) {
  // The list grows meanwhile.
  for (std::size_t next = 0; next != pending_.size();) {
    const Pending pending = pending_[next++];
    const mqtt::Message& message = *pending.message;
    const mqtt::Event event{
        .client = {.client_id = message.publisher()}, .message = &message, .qos = message.qos()};
    select(event);
    (void)run_rules({&event, message.id(), key, pending.hops, pending.made_by, pending.event_root});
  }
  pending_.clear();
}

bool WorkerRules::run_rule(Active& active, const Step& step) {
  const rule::CompiledRule& compiled = *active.rule;
  const json::Value nothing;
  rule::Evaluator::Results results = std::span(&nothing, 1);
  if (!active.forwards || !compiled.statement->selects_all()) {
    // A prediction must not change the node's store; the evaluator's own takes its writes.
    rule::KvStore* const store = predicting_ ? nullptr : config_.rules.store.get();
    results = evaluator_.run(
        *compiled.statement, *step.event,
        {config_.name, compiled.id, now_, &entropy_, store, &config_.rules.variables, &births_.known(),
         compiled.read_columns ? &*compiled.read_columns : nullptr, &inflated_bytes});
  }
  RuleCounters& counted = counts(active);
  if (!results) {
    counted.last_failed = describe_sender(step.event, step.key);
    counted.last_error = fmt::format("{} ({})", results.error().message, counted.last_failed);
  }
  ++(!results ? counted.exception : results->empty() ? counted.no_result : counted.passed);
  if (!results || results->empty()) return false;
  has_several_results_ = results->size() > 1;
  // The hop counts too, or rule A after B would give the same sum as B after A.
  std::uint64_t index = static_cast<std::uint64_t>(step.hops) << 32;
  for (const json::Value& columns : *results) {
    for (const rule::CompiledAction& action : compiled.actions) {
      const rule::ActionInput input{columns, step.event, derived_id(step.id, compiled.id, ++index),
                                    config_.name};
      if (!run_action(active, action, input, step) && compiled.stop_on_failure) break;
    }
  }
  return true;
}

// ---------------------------------------------------------------- actions

bool WorkerRules::run_action(Active& active, const rule::CompiledAction& action,
                             const rule::ActionInput& input, const Step& step) {
  if (action.kind == ActionKind::sink && action.resource == from_resource_) return true;
  const Result<void> done = perform(active, action, input, step);
  ActionCounters& counted = counts(active, action);
  ++counted.taken;
  // A sink's record is counted when the destination has answered.
  if (done && action.kind != ActionKind::sink) ++counted.success;
  if (done) return true;
  ++counted.failed;
  std::string sender = describe_sender(step.event, step.key);
  counts(active).last_error = fmt::format("action {}: {} ({})", action.id, done.error().message, sender);
  // A rule that selects its own output fails on it by design, and loses nothing.
  if (action.fallbacks.empty() && step.made_by != action.id && step.event_root.empty())
    counts(active).last_failed = std::move(sender);
  std::uint64_t index = 0;
  for (const rule::CompiledAction& fallback : action.fallbacks) {
    const std::uint64_t id = derived_id(input.id, fallback.id, ++index);
    (void)run_action(active, fallback, {input.columns, input.event, id, input.node}, step);
  }
  return false;
}

Result<void> WorkerRules::perform(const Active& active, const rule::CompiledAction& action,
                                  const rule::ActionInput& input, const Step& step) {
  if (action.kind == ActionKind::sink) return enqueue(active, action, input, step);
  if (action.kind == ActionKind::republish) return republish(active, action, input, step);
  // The default log level shows it.
  if (action.kind == ActionKind::console && !predicting_)
    log_.warning(Sensitive{json::to_json(input.columns)}, "rule '{}'", active.rule->id);
  return {};
}

/// Rises within a millisecond, from a random start that keeps workers apart.
std::uint32_t WorkerRules::next_nanos() {
  constexpr std::uint64_t starts = 900'000;
  if (last_instant_.first != now_.wall)
    last_instant_ = {now_.wall, static_cast<std::uint32_t>(random_.next() % starts)};
  return ++last_instant_.second;
}

Result<void> WorkerRules::enqueue(const Active& active, const rule::CompiledAction& action,
                                  const rule::ActionInput& input, const Step& step) {
  rule::RecordNotes notes{.generation = generation_};
  if (has_several_results_) notes.nanos = next_nanos();
  if (action.ordering_key) notes.order = action.ordering_key->of(input);
  const Result<mqtt::QoS> qos = renderer_.render(active.rule->id, action, input, notes);
  if (!qos) return tl::unexpected<Error>(qos.error());
  broker::write_lane_name(
      lane_, action.resource,
      static_cast<std::uint16_t>(notes.order.value_or(hash_bytes(step.key)) % action.lanes));
  const bool occasional =
      step.event != nullptr && step.event->message != nullptr && step.event->message->occasional();
  return add_output(mqtt::Message::make({.topic = lane_,
                                         .payload = renderer_.payload(),
                                         .properties = renderer_.properties(),
                                         .publisher = step.key,
                                         .qos = mqtt::min_qos(*qos, mqtt::QoS::at_least_once),
                                         .created_at = now_.wall,
                                         .id = input.id,
                                         .occasional = occasional}));
}

Result<void> WorkerRules::republish(const Active& active, const rule::CompiledAction& action,
                                    const rule::ActionInput& input, const Step& step) {
  const mqtt::Event* const event = step.event;
  const bool of_event = event != nullptr && event->kind != mqtt::EventKind::message_publish &&
                        event->kind != mqtt::EventKind::source_message;
  if (step.made_by == action.id) return fail(Errc::refused, "an action does not republish its own message");
  // Deliveries happen on other workers and nodes, where hops cannot be counted.
  if (of_event && !step.event_root.empty())
    return fail(Errc::refused, "an event of a message that an event caused is not republished");
  if (step.hops == hops_max)
    return fail(Errc::limit_exceeded,
                fmt::format("a message is republished at most {} times in a row", hops_max));
  if (Result<void> rendered = action.republish->render(input, republished_); !rendered) return rendered;
  if (const std::string_view fault = broker::internal_topic_fault(config_.broker, republished_.topic);
      !fault.empty())
    return fail(Errc::invalid_argument, std::string(fault));
  if (!allowed_prefixes(*active.rule, *action.republish, event).cover(republished_.topic)) {
    return fail(Errc::refused,
                fmt::format("the topic '{:.100}' has a reserved prefix that the rule does not name",
                            republished_.topic));
  }
  const bool was_delayed = step.hops == 0 && event != nullptr && event->message != nullptr &&
                           republishers_.contains(event->message->publisher());
  if (was_delayed && topic::is_delayed(republished_.topic))
    return fail(Errc::refused, "a message that a rule has delayed is not delayed again");
  const std::string_view root = of_event ? std::string_view(action.id) : step.event_root;
  // Its id is that of the original plus a constant, and the two are routed together.
  const bool sequenced = event != nullptr && !of_event && event->message->sequenced();
  mqtt::MessagePtr message = mqtt::Message::make({.topic = republished_.topic,
                                                  .payload = republished_.payload,
                                                  .properties = republished_.properties,
                                                  .publisher = root.empty() ? action.id : root,
                                                  .qos = republished_.qos,
                                                  .retain = republished_.retain,
                                                  .expiry_s = republished_.expiry_s,
                                                  .created_at = now_.wall,
                                                  .id = input.id,
                                                  .sequenced = sequenced});
  if (Result<void> added = add_output(message); !added) return added;
  if (!republished_.direct && !topic::is_delayed(republished_.topic))
    pending_.push_back({std::move(message), step.hops + 1, action.id, root});
  return {};
}

Result<void> WorkerRules::add_output(mqtt::MessagePtr message) {
  // A record's notes are about as large as its fields at most.
  const std::size_t bytes =
      message->footprint() - (broker::is_lane(message->topic()) ? message->properties().size() : 0);
  if (output_count_ == outputs_max || output_bytes_ + bytes > output_bytes_max) {
    return fail(Errc::limit_exceeded, fmt::format("one message causes at most {} results, of {} MB together",
                                                  outputs_max, output_bytes_max >> 20));
  }
  ++output_count_;
  output_bytes_ += bytes;
  outputs_->push_back(std::move(message));
  return {};
}

}  // namespace meshmq::node
