#include "node/integration/birth_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/bytes.hpp"
#include "base/printable.hpp"
#include "node/integration/sinks.hpp"

namespace meshmq::node {

namespace {

/// The time of this row is the last at which a member was running that does not store births.
constexpr std::string_view births_gap_key = "gap";
constexpr Duration birth_alarm_time = std::chrono::minutes(1);
constexpr Duration unread_births_lifetime = std::chrono::hours(24);
/// These two bound the work of one step.
constexpr std::size_t birth_erasures_max = 1000;
constexpr int former_births_max = 1000;

}  // namespace

BirthTable::BirthTable(const IntegrationContext& context) : context_(context) {
  rows_.on_change = [this](std::string_view key, std::string_view value) { row_changed(key, value); };
  context.tables.add(SharedTable::sparkplug_births, rows_);
}

void BirthTable::row_changed(std::string_view key, std::string_view value) {
  ByteReader r(value);
  const std::uint64_t time = r.u64();
  if (!changes_) changes_.emplace();
  if (key == births_gap_key) {
    complete_since_ = time;
    return;
  }
  const auto old = by_key_.extract(key);
  if (old) {
    bytes_ -= (*old.mapped())->footprint();
    births_.erase(old.mapped());
  }
  rule::SparkplugBirthPtr birth = writing_;
  if (!birth && r.ok())
    birth = std::make_shared<const rule::SparkplugBirth>(std::string(key), std::string(r.rest()));
  changes_->rows.push_back({std::string(key), birth, time, writing_ != nullptr});
  if (!birth) return;
  if (!old && key.ends_with('\0')) demote_former_publishers(key);
  by_key_[birth->key()] = births_.insert(births_.end(), birth);
  bytes_ += birth->footprint();
  newest_time_ = std::max(newest_time_, time);
}

/// An edge node with a random client ID leaves births behind at each connection.
void BirthTable::demote_former_publishers(std::string_view edge_node_key) {
  const std::string_view prefix = edge_node_key.substr(0, edge_node_key.find('\0') + 1);
  auto it = by_key_.lower_bound(prefix);
  for (int n = 0; n < former_births_max && it != by_key_.end() && it->first.starts_with(prefix); ++n, ++it) {
    (void)(*it->second)->take_used();
    births_.splice(births_.begin(), births_, it->second);
  }
}

void BirthTable::publish_changes() {
  if (!changes_) return;
  changes_->complete_since = complete_since_;
  tell_all_workers(context_, {*std::exchange(changes_, std::nullopt)});
}

void BirthTable::write(std::string_view key, std::optional<std::string_view> declarations, Now now) {
  const cluster::RowStamp stamp = context_.writer.stamp(now);
  std::string value;
  if (declarations) {
    ByteWriter(value).u64(stamp.time);
    value += *declarations;
  }
  rows_.apply(key, stamp, value);
  context_.writer.replicate(SharedTable::sparkplug_births, key, stamp, value);
}

void BirthTable::handle(const BirthsSeen& m, Now now) {
  for (const rule::SparkplugBirthPtr& birth : m.births) {
    writing_ = birth;
    write(birth->key(), birth->declarations(), now);
    writing_ = nullptr;
    make_room(birth->footprint(), now);
  }
  note_older_members(now);
  publish_changes();
  tell_worker(context_.ports, m.worker, {BirthsStored{}});
}

/// After the limit has been lowered, the table shrinks gradually.
void BirthTable::make_room(std::size_t added, Now now) {
  const std::size_t target =
      std::max(context_.config.rules.birth_bytes_max, bytes_ - std::min(bytes_, 4 * added));
  for (std::size_t chances = births_.size(); bytes_ > target;) {
    if (chances > 0 && births_.front()->take_used()) {
      --chances;
      births_.splice(births_.end(), births_, births_.begin());
    } else {
      counters_.births_dropped += erase_first(now);
      dropping_until_ = now.mono + birth_alarm_time;
    }
  }
}

/// An edge node's devices go with it, or those of its earlier births would count again.
std::size_t BirthTable::erase_first(Now now) {
  std::vector<std::string> keys = {births_.front()->key()};
  if (keys[0].ends_with('\0')) {
    for (auto it = by_key_.upper_bound(keys[0]); it != by_key_.end() && it->first.starts_with(keys[0]); ++it)
      keys.emplace_back(it->first);
  }
  for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
    write(*key, std::nullopt, now);
    // The callers' loops must end even if the row's stamp is ahead of this node's clock.
    if (by_key_.contains(*key)) row_changed(*key, {});
  }
  return keys.size();
}

void BirthTable::note_older_members(Now now) {
  if (newest_time_ <= complete_since_) return;
  const cluster::Cluster& nodes = context_.cluster;
  for (const std::string& member : nodes.membership().others()) {
    if (nodes.running(member) && !nodes.has_feature(member, cluster::wire::feature_births))
      return write(births_gap_key, "", now);
  }
}

void BirthTable::handle(const SparkplugCounted& m, Now now) {
  counters_.unresolved += m.increments.unresolved;
  counters_.births += m.increments.births;
  counters_.births_dropped += m.increments.births_dropped;
  counters_.rebirth_requests += m.increments.rebirth_requests;
  if (m.increments.births_dropped != 0) dropping_until_ = now.mono + birth_alarm_time;
  if (m.increments.unresolved == 0) return;
  unresolved_topic_ = printable(shortened(m.unresolved_topic, 200));
  unresolved_until_ = now.mono + birth_alarm_time;
}

void BirthTable::tick(Now now, const std::function<bool()>& has_readers) {
  note_older_members(now);
  update_alarms(now);
  if (!read_at_ || births_.empty() || has_readers()) read_at_ = now.mono;
  if (now.mono - *read_at_ < unread_births_lifetime) return;
  for (std::size_t erased = 0; erased < birth_erasures_max && !births_.empty();) erased += erase_first(now);
}

void BirthTable::update_alarms(Now now) {
  std::string unresolved;
  if (now.mono < unresolved_until_) {
    unresolved =
        fmt::format("Sparkplug metrics on '{}' lack a name or a sign, because no known birth declares them",
                    unresolved_topic_);
    if (!context_.config.rules.request_rebirths)
      unresolved += ". Request a rebirth, or set rule_engine.sparkplug_rebirth = on";
    if (!context_.config.rules.births_per_client)
      unresolved +=
          ". If several clients use this topic for different metrics, set rule_engine.sparkplug_births = "
          "per_client";
  }
  context_.alarms.set("sparkplug_unresolved", unresolved, now);
  context_.alarms.set(
      "sparkplug_births_dropped",
      now.mono < dropping_until_
          ? "Sparkplug births were dropped: they are malformed, or exceed rule_engine.sparkplug_max_bytes"
          : "",
      now);
}

}  // namespace meshmq::node
