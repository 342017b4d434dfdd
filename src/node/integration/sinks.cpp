#include "node/integration/sinks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "broker/contract/ports/home_worker.hpp"
#include "broker/contract/queues/lane_name.hpp"
#include "node/integration/dead_letter.hpp"
#include "node/integration/sink_down_text.hpp"
#include "node/sessions/store/store_limit.hpp"

namespace meshmq::node {

namespace {

/// An empty lane outlives its resource by this, for records that are still on their way.
constexpr Duration unused_lifetime = std::chrono::seconds(60);
/// A single failed write or reconnect raises no alarm.
constexpr Duration failure_grace = std::chrono::seconds(1);

/// Dead letters and shared limits have no bit of their own, because they came in one version with queues.
constexpr std::uint64_t feature_shared_limits = cluster::wire::feature_queues;

/// The name of a resource's dead letters in BacklogLimits.
std::string dead_letters_of(std::string_view resource) {
  return std::string(broker::resource_of_lane(dead_letter_lane(resource)));
}

void add_parked(broker::ParkedSummary& total, const broker::ParkedSummary& more) {
  total.keys += more.keys;
  total.messages += more.messages;
  for (const broker::ParkedKey& key : more.listed) {
    if (total.listed.size() < broker::ParkedSummary::listed_max) total.listed.push_back(key);
  }
}

std::string_view backlog_hint(const SinkStatus& status) {
  if (status.full) return "; max_backlog_bytes is reached, so publishers are refused";
  return status.parked.keys == 0 ? ""
                                 : "; keys are parked: if single records cause that, give_up_after = 30s in "
                                   "the resource makes them dead letters";
}

ToWorkerIntegration wrapped(IntegrationCommand command) {
  return {std::make_shared<const IntegrationCommand>(std::move(command))};
}

}  // namespace

void tell_worker(ControlPorts& ports, WorkerIndex worker, IntegrationCommand command) {
  ports.to_worker(worker, wrapped(std::move(command)));
}

void tell_all_workers(const IntegrationContext& context, IntegrationCommand command) {
  tell_workers(context.ports, context.config.workers, wrapped(std::move(command)));
}

Sinks::Sinks(const IntegrationContext& context, const DefinitionTable& definitions, RuleMeters& meters)
    : context_(context),
      definitions_(definitions),
      shared_{meters, context.log, {definitions.catalog(), context.config.name}},
      creation_(context_, cluster::wire::feature_rules) {
  shared_.answer = [this](LaneProgress done) {
    const std::string lane = done.lane;
    tell_lane(lane, {std::move(done)});
  };
}

void Sinks::tell_lane(const std::string& lane, IntegrationCommand command) {
  tell_worker(context_.ports, broker::home_worker(lane, context_.config.workers), std::move(command));
}

SinkWriter* Sinks::find(std::string_view resource) {
  const auto it = writers_.find(resource);
  return it == writers_.end() ? nullptr : &it->second;
}

SinkWriter& Sinks::writer(std::string_view resource) {
  if (SinkWriter* found = find(resource)) return *found;
  return writers_.try_emplace(std::string(resource), shared_, std::string(resource)).first->second;
}

// ---------------------------------------------------------------- the lanes on this node

void Sinks::handle(LanesListed& m, Now now) {
  std::vector<std::string> names;
  for (LaneState& state : m.lanes) {
    names.push_back(state.lane);
    if (state.refused_actions != lanes_[state.lane].refused_actions)
      writer(sink_of_lane(state.lane)).set_refused_actions(state.lane, state.refused_actions);
    lanes_[names.back()] = std::move(state);
  }
  std::vector<std::string>& before = lanes_of_[m.worker];
  if (names == before) return;
  for (const std::string& lane : before) {
    if (std::ranges::binary_search(names, lane)) continue;
    lanes_.erase(lane);
    writer(sink_of_lane(lane)).set_refused_actions(lane, {});
    writer(sink_of_lane(lane)).give_up(lane);
  }
  before = std::move(names);
  update(now);
}

void Sinks::update(Now now) {
  active_ = shared_.port != nullptr && context_.is_ready();
  is_copy_ = context_.is_copy();
  std::set<std::string_view> here;
  for (const auto& [lane, state] : lanes_) {
    if (!is_dead_letter_lane(lane)) here.insert(sink_of_lane(lane));
  }
  for (const std::string_view id : here) (void)writer(id);
  for (const auto& [id, options] : definitions_.sinks()) writer(id).set_options(options);
  for (auto& [id, one] : writers_) {
    const rule::Resource* resource =
        definitions_.sinks().contains(id) ? &definitions_.catalog().resources.at(id) : nullptr;
    const bool runs = active_ && !is_copy_ && here.contains(id) && resource != nullptr && resource->enabled;
    one.run(runs ? resource : nullptr, now);
  }
  std::erase_if(writers_, [&](const auto& item) {
    return item.second.is_idle() && !here.contains(item.first) && !definitions_.sinks().contains(item.first);
  });
  send_plans(true);
}

std::vector<std::string> Sinks::failing() const {
  std::vector<std::string> ids;
  for (const auto& [id, one] : writers_) {
    if (one.is_failing()) ids.push_back(id);
  }
  return ids;
}

void Sinks::send_plans(bool always) {
  std::vector<std::string> ids = failing();
  if (!always && ids == told_failing_) return;
  told_failing_ = std::move(ids);
  SinksChanged changed;
  for (const auto& [id, options] : definitions_.sinks()) {
    const SinkWriter& one = writer(id);
    changed.plans[id] = {options, one.is_running(), one.is_failing()};
  }
  tell_all_workers(context_, {std::move(changed)});
}

void Sinks::handle(LaneBatch& m, Now now) {
  SinkWriter& one = writer(sink_of_lane(m.lane));
  one.write(std::move(m), now);
}

void Sinks::written(SinkWriteId id, rule::BatchResult result, Now now) {
  const auto write = shared_.writes.find(id);
  if (write == shared_.writes.end()) return;
  const auto [lane, serial] = write->second;
  if (result.running.empty()) shared_.writes.erase(write);
  SinkWriter& one = writer(sink_of_lane(lane));
  const bool was_failing = one.is_failing();
  one.written(lane, serial, std::move(result), now);
  if (one.is_failing() != was_failing) send_plans(false);
}

void Sinks::set_connected(std::string_view resource, bool connected, std::string error, Now now) {
  SinkWriter* one = find(resource);
  if (one == nullptr || !one->is_running()) return;
  one->set_connected(connected, std::move(error), now);
  send_plans(false);
}

bool Sinks::drain_lane(const std::string& lane, Now now) {
  SinkWriter* one = lane.starts_with(broker::lane_prefix) ? find(sink_of_lane(lane)) : nullptr;
  // The other half of the time is for the move.
  return one == nullptr || one->drain(lane, context_.config.handover_wait / 2, now);
}

bool Sinks::drain_all(Now now) {
  is_stopping_ = true;
  bool are_drained = true;
  for (const auto& [lane, state] : lanes_) are_drained = drain_lane(lane, now) && are_drained;
  return are_drained;
}

void Sinks::discard_backlog(std::string_view resource) {
  for (const auto& [lane, state] : lanes_) {
    if (sink_of_lane(lane) != resource || is_dead_letter_lane(lane)) continue;
    context_.log.warning("sink '{}': an operator has discarded {} records", resource, state.records);
    tell_lane(lane, {DiscardLane{lane}});
    writer(resource).give_up(lane);
  }
}

broker::Backlog Sinks::dead_letters(std::string_view resource) const {
  const auto show = [](const mqtt::MessagePtr& letter) {
    return broker::PeekedMessage{.record = describe_dead_letter(letter)};
  };
  broker::Backlog backlog{dead_letter_lane(resource), false, dead_letter_id, show};
  const auto sink = definitions_.sinks().find(resource);
  if (sink == definitions_.sinks().end()) return backlog;
  backlog.requeued = [lanes = sink->second.lanes](const mqtt::MessagePtr& letter, std::uint64_t id, Now now) {
    return make_replayed(*letter, lanes, id, now);
  };
  return backlog;
}

std::vector<SinkStatus> Sinks::statuses(Now now) const {
  std::map<std::string_view, SinkStatus> all;
  for (const auto& [id, one] : writers_) {
    SinkStatus& status = all[id] = one.status();
    if (!definitions_.sinks().contains(id)) {
      status.state = SinkState::undefined;
    } else if (is_copy_ || !definitions_.catalog().resources.at(id).enabled) {
      status.state = SinkState::stopped;
      if (is_copy_) status.last_error = "this node is a restored copy; see the alarm restored_copy";
    }
  }
  for (const auto& [lane, state] : lanes_) {
    const std::string_view id = sink_of_lane(lane);
    SinkStatus& status = all.try_emplace(id, SinkStatus{std::string(id), SinkState::undefined}).first->second;
    if (is_dead_letter_lane(lane)) {
      status.dead_letters = state.records;
      continue;
    }
    ++status.lanes;
    status.backlog += state.records;
    status.backlog_bytes += state.bytes;
    add_parked(status.parked, state.parked);
    status.full = status.full || full_.contains(lane);
    if (state.oldest_at != 0) status.oldest = std::max(status.oldest, Duration(now.wall - state.oldest_at));
  }
  std::vector<SinkStatus> result;
  for (auto& [id, status] : all) {
    if (status.state != SinkState::undefined || status.backlog + status.dead_letters != 0)
      result.push_back(std::move(status));
  }
  return result;
}

// ---------------------------------------------------------------- time

void Sinks::tick(Now now) {
  if (is_stopping_) drain_all(now);
  measure_backlogs();
  if (writers_.empty() && lanes_.empty() && alarms_.empty()) return;
  if (active_ != (shared_.port != nullptr && context_.is_ready()) || is_copy_ != context_.is_copy())
    update(now);
  for (auto& [id, one] : writers_) {
    one.set_default_give_up_after(context_.config.rules.give_up_after);
    one.tick(now);
  }
  send_plans(false);
  limit_backlogs();
  if (!active_) return;
  if (!context_.is_leaving()) create_missing_lanes(now);
  if (!context_.is_leaving()) create_dead_letter_lanes();
  end_unused_lanes(now);
  update_alarms(now);
}

void Sinks::create_missing_lanes(Now now) {
  creation_.forget_if([this](const std::string& missing) {
    const auto sink = definitions_.sinks().find(sink_of_lane(missing));
    return sink == definitions_.sinks().end() || broker::index_of_lane(missing) >= sink->second.lanes;
  });
  std::string lane;
  for (const auto& [id, options] : definitions_.sinks()) {
    for (std::uint16_t index = 0; index < options.lanes; ++index) {
      broker::write_lane_name(lane, id, index);
      if (creation_.is_due(lane, id, index, now)) tell_lane(lane, {OpenLane{lane}});
    }
  }
}

/// Most sinks never need a dead-letter lane, so it is created only when its first letters wait for it.
void Sinks::create_dead_letter_lanes() {
  for (const auto& [lane, state] : lanes_) {
    if (!state.storing_dead_letters) continue;
    const std::string wanted = dead_letter_lane(sink_of_lane(lane));
    if (context_.directory.holders(wanted).empty()) tell_lane(wanted, {OpenLane{wanted}});
  }
}

/// A lane with records stays, whatever has become of its resource: the definition may come back.
void Sinks::end_unused_lanes(Now now) {
  std::map<std::string, TimePoint> unused;
  for (const auto& [lane, state] : lanes_) {
    if (state.records != 0 || definitions_.catalog().resources.contains(sink_of_lane(lane))) continue;
    const auto known = unused_since_.find(lane);
    const TimePoint since = unused[lane] = known == unused_since_.end() ? now.mono : known->second;
    if (since + unused_lifetime <= now.mono && context_.cluster.everybody_runs())
      tell_lane(lane, {DiscardLane{lane, true}});
  }
  unused_since_ = std::move(unused);
}

std::string Sinks::older_member() const {
  for (const std::string& node : context_.cluster.membership().others()) {
    if (!context_.cluster.has_feature(node, feature_shared_limits)) return node;
  }
  return {};
}

void Sinks::measure_backlogs() {
  BacklogLimits::ByName<BacklogLimits::Usage> backlogs;
  for (const auto& [id, options] : definitions_.sinks()) {
    backlogs[id].limit = options.backlog_bytes_max;
    if (!options.drops_dead_letters) backlogs[dead_letters_of(id)].limit = options.dead_letter_bytes_max;
  }
  for (const auto& [lane, state] : lanes_) {
    const auto backlog = backlogs.find(broker::resource_of_lane(lane));
    if (backlog != backlogs.end()) backlog->second.bytes += state.bytes;
  }
  const std::optional<std::string> frame = limits_.update(backlogs);
  if (!frame) return;
  for (const std::string& node : context_.cluster.membership().others()) {
    if (context_.cluster.has_feature(node, feature_shared_limits))
      (void)context_.cluster.send_message(node, *frame);
  }
}

void Sinks::limit_backlogs() {
  for (auto& [id, one] : writers_) one.set_dead_letters_full(limits_.is_full(dead_letters_of(id)));
  // Version 0.2 reports no sizes, and gives each lane an equal share.
  const bool has_shares = context_.cluster.running(older_member());
  std::set<std::string> full;
  for (const auto& [lane, state] : lanes_) {
    const auto sink = definitions_.sinks().find(sink_of_lane(lane));
    if (sink == definitions_.sinks().end() || is_dead_letter_lane(lane)) continue;
    const std::uint64_t share = sink->second.backlog_bytes_max / sink->second.lanes;
    const bool exceeds_share = state.bytes > (full_.contains(lane) ? share / 10 * 9 : share);
    if (has_shares ? exceeds_share : limits_.is_full(sink->first)) full.insert(lane);
  }
  if (full == full_) return;
  full_ = std::move(full);
  context_.store_limit.set_full_lanes({full_.begin(), full_.end()});
}

void Sinks::update_alarms(Now now) {
  std::set<std::string> raised;
  const auto raise = [&](const std::string& name, const std::string& text) {
    context_.alarms.set(name, text, now);
    raised.insert(name);
  };
  std::map<std::string, TimePoint, std::less<>> failing_since;
  for (const SinkStatus& status : statuses(now)) {
    if (status.dead_letters != 0) {
      raise(fmt::format("sink/{}/dead_letters", status.id),
            fmt::format("sink {0} has {1} dead letters{2}; see `meshmq_ctl sinks dead-letters {0}`",
                        status.id, status.dead_letters,
                        limits_.is_full(dead_letters_of(status.id))
                            ? "; max_dead_letter_bytes is reached, so rejected records stay in the backlog"
                            : ""));
    }
    if (status.state == SinkState::undefined && status.backlog == 0) continue;
    const auto sink = definitions_.sinks().find(status.id);
    const std::string backlog = fmt::format("sink/{}/backlog", status.id);
    if (sink == definitions_.sinks().end()) {
      raise(backlog,
            fmt::format("{} records wait for resource {}, which is not defined", status.backlog, status.id));
    } else if (status.full || status.oldest >= sink->second.alarm_after) {
      raise(backlog, fmt::format("{} records wait for sink {}, the oldest for {} s{}", status.backlog,
                                 status.id, status.oldest.count() / 1000, backlog_hint(status)));
    }
    if (status.state == SinkState::connected && !status.problem.empty())
      raise(fmt::format("sink/{}/degraded", status.id),
            fmt::format("sink {}: {}", status.id, status.problem));
    if (status.state != SinkState::failing) continue;
    const auto known = failing_since_.find(status.id);
    const TimePoint since = failing_since[status.id] =
        known == failing_since_.end() ? now.mono : known->second;
    if (since + failure_grace > now.mono) continue;
    raise(fmt::format("resource/{}/{}/down", definitions_.catalog().resources.at(status.id).type, status.id),
          sink_down_text(status.id, Sensitive{status.last_error}));
  }
  failing_since_ = std::move(failing_since);
  for (const std::string& name : std::exchange(alarms_, raised)) {
    if (!raised.contains(name)) context_.alarms.deactivate(name, now);
  }
}

}  // namespace meshmq::node
