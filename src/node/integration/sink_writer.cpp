#include "node/integration/sink_writer.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::node {

namespace {

constexpr Duration running_write_wait = std::chrono::seconds(30);
/// The wait after a change is shorter, because the change may be what ends a write that hangs.
constexpr Duration running_write_wait_after_change = std::chrono::seconds(10);
/// A lane that has not left continues this long after the last request to drain it.
constexpr Duration drain_lifetime = std::chrono::seconds(2);

}  // namespace

SinkWriter::SinkWriter(SinkContext& context, std::string id) : context_(context) {
  status_.id = std::move(id);
  policy_.is_orphan = [this](const mqtt::Message& record) {
    return context_.corrections.is_orphan(status_.id, record);
  };
  policy_.with_fallbacks = [this](const mqtt::MessagePtr& record) {
    return context_.corrections.with_fallbacks(status_.id, record);
  };
}

void SinkWriter::run(const rule::Resource* resource, Now now) {
  if (resource != nullptr && resource_ && resource_->type == resource->type &&
      resource_->config == resource->config)
    return;
  if (resource != nullptr) {
    resource_ = *resource;
    return reopen_within(running_write_wait_after_change, now);
  }
  if (std::exchange(resource_, std::nullopt)) {
    // A lane that has left is written by another node, which may need the bridge's client ID.
    const bool has_lanes =
        std::ranges::any_of(lanes_, [](const auto& lane) { return !lane.second.given_up; });
    reopen_within(has_lanes ? running_write_wait : Duration(0), now);
  }
  for (auto it = lanes_.begin(); it != lanes_.end();) give_up((it++)->first);
}

void SinkWriter::restart(Now now) {
  if (is_running()) reopen_within(running_write_wait, now);
}

void SinkWriter::reopen_within(Duration wait, Now now) {
  reopen_by_ = std::min(reopen_by_.value_or(TimePoint::max()), now.mono + wait);
  reopen_if_due(now);
  if (reopen_by_) context_.port->drain(status_.id, std::nullopt);
}

void SinkWriter::reopen_if_due(Now now) {
  const auto is_writing = [](const auto& lane) { return lane.second.triage.has_running_writes(); };
  if (!reopen_by_ || (now.mono < *reopen_by_ && std::ranges::any_of(lanes_, is_writing))) return;
  reopen_by_.reset();
  if (!resource_) return context_.port->close(status_.id);
  connected_ = unreachable_ = false;
  context_.port->open(*resource_);
  evidence_.end_pause(now.mono);
  for (auto& [name, lane] : lanes_) lane.triage.start_over();
}

void SinkWriter::set_dead_letters_full(bool full) {
  if (!std::exchange(policy_.dead_letters_full, full) || full) return;
  for (auto& [name, lane] : lanes_) lane.triage.start_over();
}

bool SinkWriter::is_failing() const {
  return is_running() && (unreachable_ || evidence_.has_requested_pause() ||
                          std::ranges::any_of(lanes_, [this](const auto& lane) {
                            return lane.second.triage.is_failing() && !draining_.contains(lane.first);
                          }));
}

SinkStatus SinkWriter::status() const {
  SinkStatus result = status_;
  if (is_running())
    result.state = is_failing() ? SinkState::failing
                   : connected_ ? SinkState::connected
                                : SinkState::connecting;
  for (const auto& [name, lane] : lanes_) {
    const std::string_view why = lane.triage.lack_of_room(std::nullopt);
    if (why.empty()) continue;
    result.problem =
        "failing records wait for room among the dead letters or in a fallback: " + std::string(why);
    result.last_error += (result.last_error.empty() ? "" : "; ") + result.problem;
    break;
  }
  return result;
}

void SinkWriter::set_connected(bool connected, std::string error, Now now) {
  const bool is_back = connected && unreachable_;
  // The alarm is logged once, possibly before the first connection attempt has found the cause.
  if (!connected && !unreachable_)
    context_.log.warning(Sensitive{error}, "sink '{}' is unreachable", status_.id);
  connected_ = connected;
  unreachable_ = !connected;
  status_.problem = connected ? error : "";
  if (!connected || !error.empty()) note_error(std::move(error), now);
  if (!is_back) return;
  for (auto& [name, lane] : lanes_) lane.triage.retry_now();
  tick(now);
}

void SinkWriter::note_error(std::string error, Now now) {
  status_.last_error = error.empty() ? "the destination did not accept the records" : std::move(error);
  status_.last_error_at = now.wall;
}

// ---------------------------------------------------------------- batches

void SinkWriter::write(LaneBatch batch, Now now) {
  if (batch.lease <= released_[batch.lane]) return;
  Lane& lane = lanes_.try_emplace(batch.lane, policy_, evidence_).first->second;
  if (std::exchange(lane.lease, batch.lease) != batch.lease) {
    lane.batches = 0;
    lane.triage.begin_lease();
    lane.triage.set_refused_actions(refused_actions_[batch.lane]);
  }
  if (!is_running() || lane.given_up) return give_up(batch.lane);
  lane.has_asked = false;
  ++lane.batches;
  lane.triage.add(std::move(batch.lent), batch.parks_seen);
  advance(batch.lane, lane, now);
}

void SinkWriter::advance(const std::string& name, Lane& lane, Now now) {
  lane.triage.set_aside_skipped();
  if (!lane.given_up && !reopen_by_ && !draining_.contains(name) && !evidence_.is_paused(now.mono)) {
    if (std::optional<SinkWrite> batch = lane.triage.next(now.mono)) send(name, *std::move(batch));
  }
  report_progress(name, lane, now);
}

void SinkWriter::send(const std::string& lane, SinkWrite batch) {
  batch.lane = broker::index_of_lane(lane);
  context_.corrections.apply(status_.id, batch.records);
  const SinkWriteId id(++context_.last_write.value);
  context_.writes.try_emplace(id, lane, batch.serial);
  context_.port->write(id, status_.id, std::move(batch));
}

void SinkWriter::written(const std::string& lane, std::uint64_t serial, rule::BatchResult result, Now now) {
  Lane& state = lanes_.at(lane);
  const auto is_answered = [](rule::Outcome outcome) { return outcome != rule::Outcome::retry; };
  if (std::ranges::any_of(result.outcomes, is_answered)) connected_ = true;
  if (!result.rejections.empty()) {
    note_error(result.rejections.back().error, now);
  } else if (!result.error.empty() || result.outcomes.empty()) {
    note_error(result.error, now);
  }
  if (std::ranges::find(result.outcomes, rule::Outcome::written) != result.outcomes.end())
    overload_pause_ = {};
  if (!result.error.empty() && std::ranges::count(result.outcomes, rule::Outcome::overloaded) != 0) {
    if (!evidence_.is_paused(now.mono))
      overload_pause_ = std::clamp(2 * overload_pause_, WritePlanner::backoff_min, WritePlanner::backoff_max);
    evidence_.pause_until(now.mono + overload_pause_);
  }
  state.triage.settle(serial, std::move(result), now.mono);
  reopen_if_due(now);
  advance(lane, state, now);
  if (state.given_up) give_up(lane);
}

void SinkWriter::report_progress(const std::string& name, Lane& lane, Now now) {
  const bool asks = !lane.has_asked && !lane.given_up && lane.triage.ask_for_more();
  LaneTriage::Settled settled = lane.triage.take_settled();
  status_.retried += settled.retried;
  status_.dropped += settled.dropped.size();
  count_written(settled.written);
  for (const SetAside& one : settled.set_aside) {
    ++status_.rejected;
    if (ActionCounters* of_action = counters_of(*one.record)) ++of_action->failed;
    if (now.mono < log_at_) continue;
    log_at_ = now.mono + std::chrono::minutes(1);
    context_.log.warning(Sensitive{one.error}, "sink '{}' rejected a record of client '{}'", status_.id,
                         one.record->publisher());
  }
  lane.has_asked = lane.has_asked || asks;
  std::vector<mqtt::MessagePtr> finished = std::move(settled.written);
  finished.insert(finished.end(), settled.dropped.begin(), settled.dropped.end());
  if (asks || !finished.empty() || !settled.set_aside.empty() || !settled.parked.empty() ||
      lane.triage.wants_retries() != lane.told_retries)
    context_.answer({name, lane.lease, std::move(finished), std::move(settled.set_aside), asks, false,
                     std::move(settled.parked), lane.triage.wants_retries(), lane.batches});
  lane.told_retries = lane.triage.wants_retries();
}

ActionCounters* SinkWriter::counters_of(const mqtt::Message& message) {
  return record_.decode(message) ? &context_.meters.action(record_.rule_id, record_.action_id) : nullptr;
}

void SinkWriter::count_written(const std::vector<mqtt::MessagePtr>& records) {
  status_.written += records.size();
  std::string_view action;
  ActionCounters* of_action = nullptr;
  for (const mqtt::MessagePtr& record : records) {
    if (of_action == nullptr || !record->payload().starts_with(action)) {
      action = rule::action_prefix(*record);
      of_action = counters_of(*record);
    }
    if (of_action != nullptr) ++of_action->success;
  }
}

void SinkWriter::give_up(const std::string& lane) {
  const auto it = lanes_.find(lane);
  if (it == lanes_.end()) return;
  it->second.given_up = true;
  if (it->second.triage.has_running_writes()) return;
  released_[lane] = it->second.lease;
  context_.answer({.lane = lane, .lease = it->second.lease, .released = true});
  lanes_.erase(it);
}

void SinkWriter::set_refused_actions(const std::string& lane, const RefusedActions& actions) {
  refused_actions_[lane] = actions;
  if (const auto it = lanes_.find(lane); it != lanes_.end()) it->second.triage.set_refused_actions(actions);
}

BlockingReply SinkWriter::handle(const BlockingRequest& request, Now now) {
  BlockingReply reply;
  for (auto& [name, lane] : lanes_) {
    if (!lane.given_up) lane.triage.handle(request, reply);
  }
  if (request.action == BlockingRequest::Action::show) return reply;
  if (reply.count != 0) evidence_.end_pause(now.mono);
  if (reply.count != 0 && request.action == BlockingRequest::Action::skip)
    context_.log.warning("sink '{}': an operator has skipped {} records", status_.id, reply.count);
  tick(now);
  return reply;
}

bool SinkWriter::drain(const std::string& lane, Duration wait, Now now) {
  const auto [state, is_new] = draining_.try_emplace(lane, Drain{now.mono});
  state->second.until = now.mono + drain_lifetime;
  const auto it = lanes_.find(lane);
  if (it == lanes_.end() || !it->second.triage.has_running_writes()) return true;
  if (is_new) context_.port->drain(status_.id, broker::index_of_lane(lane));
  return now.mono >= state->second.since + wait;
}

void SinkWriter::tick(Now now) {
  evidence_.expire_pause(now.mono);
  std::erase_if(draining_, [&](const auto& one) { return one.second.until <= now.mono; });
  reopen_if_due(now);
  for (auto& [name, lane] : lanes_) advance(name, lane, now);
}

}  // namespace meshmq::node
