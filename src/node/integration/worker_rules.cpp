// Which rules a worker has, which of them an event selects, and what they have counted.

#include "node/integration/worker_rules.hpp"

#include <algorithm>

#include "node/integration/dead_letter.hpp"
#include "node/integration/event_client.hpp"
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

}  // namespace meshmq::node
