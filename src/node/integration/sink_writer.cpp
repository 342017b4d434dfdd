#include "node/integration/sink_writer.hpp"

#include <algorithm>
#include <chrono>
#include <numeric>
#include <utility>

#include "broker/contract/lane_name.hpp"

namespace meshmq::node {

void SinkWriter::run(const rule::Resource* resource, Now now) {
  if (resource != nullptr && resource_ && resource_->type == resource->type &&
      resource_->config == resource->config)
    return;
  if (resource != nullptr) {
    resource_ = *resource;
    return restart(now);
  }
  if (std::exchange(resource_, std::nullopt)) context_.port->close(status_.id);
  for (auto it = batches_.begin(); it != batches_.end();) give_up((it++)->first);
}

void SinkWriter::restart(Now now) {
  if (!resource_) return;
  connected_ = unreachable_ = false;
  context_.port->open(*resource_);
  for (auto& [lane, batch] : batches_) batch.retry_at = now.mono;
}

SinkStatus SinkWriter::status() const {
  SinkStatus result = status_;
  if (is_running())
    result.state = is_failing() ? SinkState::failing
                   : connected_ ? SinkState::connected
                                : SinkState::connecting;
  return result;
}

void SinkWriter::set_connected(bool connected, std::string error, Now now) {
  const bool is_back = connected && unreachable_;
  // The alarm is logged once, possibly before the first connection attempt has found the cause.
  if (!connected && !unreachable_) context_.log.warning("sink '{}' is unreachable: {}", status_.id, error);
  connected_ = connected;
  unreachable_ = !connected;
  if (!connected) note_error(std::move(error), now);
  if (!is_back) return;
  for (auto& [lane, batch] : batches_) batch.retry_at = now.mono;
  tick(now);
}

void SinkWriter::note_error(std::string error, Now now) {
  status_.last_error = error.empty() ? "the destination did not accept the records" : std::move(error);
  status_.last_error_at = now.wall;
}

// ---------------------------------------------------------------- batches

void SinkWriter::write(LaneBatch batch) {
  if (!is_running()) return context_.answer({std::move(batch.lane)});
  Batch& added = batches_[batch.lane];
  added.records = std::move(batch.records);
  added.open.resize(added.records.size());
  std::iota(added.open.begin(), added.open.end(), 0);
  send(batch.lane, added);
}

void SinkWriter::send(const std::string& lane, Batch& batch) {
  std::vector<mqtt::MessagePtr> records;
  records.reserve(batch.open.size());
  for (const std::size_t index : batch.open) records.push_back(batch.records[index]);
  const SinkWriteId id(++context_.last_write.value);
  context_.writes.emplace(id, lane);
  batch.writing = true;
  context_.port->write(id, status_.id, broker::index_of_lane(lane), std::move(records));
}

void SinkWriter::written(const std::string& lane, rule::BatchResult result, Now now) {
  const auto it = batches_.find(lane);
  Batch& batch = it->second;
  batch.writing = false;
  const std::size_t offered = batch.open.size();
  settle(batch, result, now);
  if (batch.open.size() < offered) connected_ = true;
  if (batch.open.empty() || batch.given_up) return end(it);
  status_.retried += batch.open.size();
  note_error(std::move(result.error), now);
  if (batch.backoff == Duration(0)) ++retrying_;
  const bool progress = batch.open.size() < offered;
  batch.backoff = progress ? backoff_min : std::clamp(batch.backoff * 2, backoff_min, backoff_max);
  batch.retry_at = now.mono + batch.backoff;
}

/// Leaves those records open that must be written again.
void SinkWriter::settle(Batch& batch, rule::BatchResult& result, Now now) {
  result.outcomes.resize(batch.open.size(), rule::Outcome::retry);
  std::ranges::sort(result.rejections, {}, &rule::BatchResult::Rejection::index);
  auto rejection = result.rejections.begin();
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < batch.open.size(); ++i) {
    const mqtt::Message& message = *batch.records[batch.open[i]];
    const rule::Outcome outcome = result.outcomes[i];
    if (outcome == rule::Outcome::retry) {
      message.qos() == mqtt::QoS::at_most_once ? (void)++status_.dropped : open.push_back(batch.open[i]);
      continue;
    }
    count(message, outcome == rule::Outcome::written);
    if (outcome == rule::Outcome::written) continue;
    while (rejection != result.rejections.end() && rejection->index < i) ++rejection;
    const bool is_explained = rejection != result.rejections.end() && rejection->index == i;
    batch.rejections.push_back(is_explained ? std::move(*rejection) : rule::BatchResult::Rejection{});
    batch.rejections.back().index = batch.open[i];
    note_error(batch.rejections.back().error, now);
    if (now.mono < log_at_) continue;
    log_at_ = now.mono + std::chrono::minutes(1);
    context_.log.warning("sink '{}' rejected a record of client '{}': {}", status_.id, message.publisher(),
                         status_.last_error);
  }
  batch.open = std::move(open);
}

void SinkWriter::count(const mqtt::Message& message, bool written) {
  ++(written ? status_.written : status_.rejected);
  if (!record_.decode(message)) return;
  ActionCounters& counters = context_.meters.action(record_.rule_id, record_.action_id);
  ++(written ? counters.success : counters.failed);
}

void SinkWriter::end(Batches::iterator batch) {
  Batch& ended = batch->second;
  if (ended.backoff != Duration(0)) --retrying_;
  context_.answer({batch->first, ended.open.empty(), std::move(ended.rejections)});
  batches_.erase(batch);
}

void SinkWriter::give_up(const std::string& lane) {
  const auto it = batches_.find(lane);
  if (it == batches_.end()) return;
  it->second.given_up = true;
  if (!it->second.writing) end(it);
}

void SinkWriter::tick(Now now) {
  for (auto& [lane, batch] : batches_) {
    if (!batch.writing && batch.retry_at <= now.mono) send(lane, batch);
  }
}

}  // namespace meshmq::node
