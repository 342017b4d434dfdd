#include "node/retained/delayed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/bytes.hpp"
#include "broker/contract/messages/publisher_attributes.hpp"

namespace meshmq::node {

namespace {

/// Bounds one tick, so that other work is not starved.
constexpr std::size_t per_tick_max = 5000;
constexpr Duration retry_pause = std::chrono::seconds(1);

std::string key_of(WallMillis due, std::uint64_t id) {
  std::string key;
  ByteWriter w(key);
  w.u64(static_cast<std::uint64_t>(due));
  w.u64(id);
  return key;
}

WallMillis due_of(std::string_view key) {
  return static_cast<WallMillis>(ByteReader(key).u64());
}

std::string id_of(std::string_view key) {
  ByteReader r(key);
  r.u64();
  return fmt::format("{:016x}", r.u64());
}

/// The message's expiry interval starts when it is published.
mqtt::MessagePtr republished(const mqtt::Message& message, Now now) {
  mqtt::MessageParts parts = message.parts();
  parts.created_at = now.wall;
  return mqtt::Message::make(parts);
}

/// Returns nothing for a value in an unknown format.
std::optional<DelayedMessage> decode(std::string_view key, std::string_view value) {
  ByteReader r(value);
  const std::string_view node = r.bytes16();
  auto message = mqtt::Message::decode(r.rest());
  if (!r.ok() || !message) return std::nullopt;
  return DelayedMessage{id_of(key), std::string(node), due_of(key), std::move(*message)};
}

}  // namespace

Delayed::Delayed(const Config& config, Write write, Logger log, Now started, TakersClocks clocks)
    : config_(config),
      write_(std::move(write)),
      log_(log),
      started_(started.mono),
      clocks_(std::move(clocks)) {
  rows_.on_change = [this](std::string_view key, std::string_view value) {
    if (value.empty()) {
      waiting_.erase(std::string(key));
      refused_.erase(std::string(key));
    } else {
      waiting_.emplace(key);
    }
  };
}

bool Delayed::add(const mqtt::MessagePtr& message, WallMillis due, Now now, bool admitted) {
  if (is_full() && !admitted) {
    log_.about({message->publisher(), {}, message->topic()}, LogLevel::warning,
               "Delayed message of client '{}' for '{}' rejected: there are {}, "
               "module.delayed.max_delayed_messages is {}",
               message->publisher(), message->topic(), size(), config_.delayed_max);
    return false;
  }
  std::string value;
  ByteWriter w(value);
  w.bytes16(config_.name);
  message->encode(value);
  write_(key_of(std::max<WallMillis>(due, 0), message->id()), value, now);
  return true;
}

bool Delayed::any_due(Now now) const {
  return !waiting_.empty() && due_of(*waiting_.begin()) <= now.wall + clocks_.behind();
}

void Delayed::tick(const std::vector<std::string>& running_nodes, bool alone, const Publish& publish, Now now,
                   bool outdated) {
  if (suspended_at_ || !unadjusted_.empty() || (!alone && now.mono - started_ < meeting_time)) return;
  std::size_t count = publishing_.size();
  const bool first = running_nodes.empty() || running_nodes.front() == config_.name;
  const WallMillis last = now.wall + clocks_.behind();
  for (auto it = waiting_.begin(); it != waiting_.end() && due_of(*it) <= last && count < per_tick_max;) {
    const std::string key = *it++;
    if (publishing_.contains(key) || (now.mono < retry_at_ && refused_.contains(key))) continue;
    const std::string* value = rows_.find(key);
    const auto waiting = value == nullptr ? std::nullopt : decode(key, *value);
    const bool of_others = waiting && waiting->node != config_.name;
    const WallMillis due = due_of(key) + (of_others ? clocks_.ahead_of(waiting->node) : 0);
    if (due > now.wall) continue;
    if (outdated && (of_others || due + grace.count() <= now.wall)) return;
    if (of_others) {
      const bool left_alone =
          !std::binary_search(running_nodes.begin(), running_nodes.end(), waiting->node) &&
          due + grace.count() <= now.wall;
      if (!first || !left_alone || is_expected_back(waiting->node)) continue;
    }
    ++count;
    publishing_.insert(key);
    waiting ? publish(republished(*waiting->message, now), key) : published(key, true, now);
  }
}

void Delayed::published(const std::string& key, bool committed, Now now) {
  publishing_.erase(key);
  if (rows_.find(key) == nullptr) return;
  if (committed) return write_(key, {}, now);
  refused_.insert(key);
  retry_at_ = now.mono + retry_pause;
}

bool Delayed::suspend(Now now) {
  if (!suspended_at_) suspended_at_ = now.mono;
  return publishing_.empty() || *suspended_at_ + drain_time <= now.mono;
}

void Delayed::clock_stepped(const TimeStep& step) {
  unadjusted_.push_back(
      {0, step.take_moved(waiting_, [this](const auto& key) { return rows_.written_at(key); })});
  for (Unadjusted& messages : unadjusted_) messages.by += step.by;
}

bool Delayed::continue_clock_step(Budget& budget, Now now) {
  for (; !unadjusted_.empty(); unadjusted_.pop_front()) {
    for (auto& [by, keys] = unadjusted_.front(); !keys.empty(); keys.erase(keys.begin())) {
      if (budget.exhausted()) return false;
      budget.spend(Budget::heavy_row);
      adjust(*keys.begin(), by, now);
    }
  }
  return true;
}

void Delayed::adjust(const std::string& key, WallMillis by, Now now) {
  const std::string* value = rows_.find(key);
  if (value == nullptr) return;
  waiting_.insert(key);
  const auto waiting = decode(key, *value);
  if (!waiting || waiting->node != config_.name || publishing_.contains(key)) return;
  const std::string adjusted = key_of(std::max<WallMillis>(waiting->due + by, 0), waiting->message->id());
  // Two steps can cancel each other out.
  if (adjusted == key) return;
  write_(adjusted, std::string(*value), now);
  write_(key, {}, now);
}

Cursor<DelayedMessage> Delayed::scan() const {
  const auto shown = [](const LwwRows::Entry& row) {
    auto waiting = decode(row.first, row.second);
    if (waiting) waiting->message = broker::without_publisher_attributes(waiting->message);
    return waiting;
  };
  return transformed<DelayedMessage>(rows_.scan(), shown, size());
}

bool Delayed::erase(std::string_view id, Now now) {
  Budget unlimited(SIZE_MAX);
  continue_clock_step(unlimited, now);
  const auto it = std::find_if(waiting_.begin(), waiting_.end(),
                               [id](const std::string& key) { return id_of(key) == id; });
  if (it == waiting_.end()) return false;
  write_(std::string(*it), {}, now);
  return true;
}

}  // namespace meshmq::node
