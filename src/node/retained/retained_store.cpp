#include "node/retained/retained_store.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::node {

namespace {

enum class ScanMove { match, next, seek, stop };

/// Compares a topic with a filter. For `seek`, no topic between this one and `target` can match.
ScanMove scan_move(std::string_view filter, std::string_view topic, std::string& target) {
  if (topic.starts_with('$') && (filter[0] == '#' || filter[0] == '+')) {  // [MQTT-4.7.2-1]
    target.assign(1, '$' + 1);
    return ScanMove::seek;
  }
  const auto level_at = [](std::string_view text, std::size_t at) {
    return text.substr(at, text.find('/', at) - at);
  };
  std::optional<std::size_t> plus_end;
  for (std::size_t f = 0, t = 0; f <= filter.size();) {
    const std::string_view wanted = level_at(filter, f);
    if (wanted == "#") return ScanMove::match;
    if (t > topic.size()) return ScanMove::next;
    const std::string_view level = level_at(topic, t);
    if (wanted == "+") {
      plus_end = t + level.size();
    } else if (level < wanted) {
      target.assign(topic, 0, t).append(wanted);
      return ScanMove::seek;
    } else if (level != wanted) {
      break;
    }
    f += wanted.size() + 1;
    t += level.size() + 1;
    if (f > filter.size() && t > topic.size()) return ScanMove::match;
  }
  if (!plus_end) return ScanMove::stop;
  // The byte that follows '/' in TopicOrder skips all topics below the last `+`.
  target.assign(topic, 0, *plus_end).push_back('\x01');
  return ScanMove::seek;
}

}  // namespace

bool TopicOrder::operator()(std::string_view a, std::string_view b) const {
  const auto [x, y] = std::mismatch(a.begin(), a.end(), b.begin(), b.end());
  if (y == b.end()) return false;
  if (x == a.end()) return true;
  // Levels end at '/': it sorts before everything else, as if it were NUL (which no topic contains).
  const unsigned char left = *x == '/' ? 0 : static_cast<unsigned char>(*x);
  const unsigned char right = *y == '/' ? 0 : static_cast<unsigned char>(*y);
  return left < right;
}

std::optional<WallMillis> RetainedStore::end_of(const mqtt::Message& message) const {
  const std::uint32_t expiry_s = message.expiry_s();
  if (expiry_s != mqtt::Message::no_expiry)
    return message.created_at() + static_cast<WallMillis>(expiry_s) * 1000;
  if (lifetime_ == Duration{}) return std::nullopt;
  return message.created_at() + lifetime_.count();
}

void RetainedStore::count(const Messages::value_type& item) {
  const auto& [topic, row] = item;
  const std::uint64_t digest = cluster::row_digest(topic, row.stamp);
  sum_ ^= digest;
  if (row.message) digests_[cluster::bucket_of(topic)] ^= digest;
}

bool RetainedStore::put(std::string_view topic, cluster::RowStamp stamp, mqtt::MessagePtr message) {
  auto it = messages_.find(topic);
  if (it == messages_.end()) {
    it = messages_.emplace(std::string(topic), Row{}).first;
  } else if (const Row& old = it->second; stamp <= old.stamp) {
    return false;
  } else {
    adjust(*it);
    count(*it);
    if (!old.message) {
      tombstones_.remove(old.stamp, it->first);
    } else if (const auto end = end_of(*old.message)) {
      ends_.erase({*end, it->first});
    }
  }
  if (it->second.message && on_replace) on_replace(*it->second.message);
  if (topic.starts_with('$') && it->second.message) --dollar_topics_;
  if (topic.starts_with('$') && message) ++dollar_topics_;
  it->second = {stamp, std::move(message)};
  count(*it);
  if (!it->second.message) {
    tombstones_.add(stamp, it->first);
  } else if (const auto end = end_of(*it->second.message)) {
    ends_.emplace(*end, it->first);
  }
  return true;
}

bool RetainedStore::store(const mqtt::MessagePtr& message, cluster::RowStamp stamp) {
  if (message->will() != mqtt::WillKind::none && message->payload().empty() && on_clearing_will)
    on_clearing_will(*message, stamp);
  return put(message->topic(), stamp, message->payload().empty() ? mqtt::MessagePtr() : message);
}

bool RetainedStore::apply(std::string_view key, cluster::RowStamp stamp, std::string_view value) {
  if (value.empty()) {
    const auto it = on_deletion ? messages_.find(key) : messages_.end();
    if (it != messages_.end()) adjust(*it);
    if (it != messages_.end() && it->second.message && it->second.stamp < stamp)
      on_deletion(it->second.message, it->second.stamp, stamp);
    return put(key, stamp, {});
  }
  auto message = mqtt::Message::decode(value);
  if (message && (*message)->will() != mqtt::WillKind::none && on_will) {
    const auto it = messages_.find(key);
    if (it != messages_.end()) adjust(*it);
    const Row previous = it == messages_.end() ? Row{} : it->second;
    if (previous.stamp < stamp) on_will(*message, previous.message, previous.stamp);
  }
  return message && put(key, stamp, std::move(*message));
}

cluster::RowLife RetainedStore::life_of(std::string_view, std::string_view value) const {
  const auto message = mqtt::Message::decode(value);
  if (!message) return cluster::RowLife::unreadable;
  return end_of(**message) ? cluster::RowLife::ending : cluster::RowLife::permanent;
}

std::string RetainedStore::in_our_time(std::string_view, std::string_view value, WallMillis ahead) const {
  const auto message = mqtt::Message::decode(value, ahead);
  if (!message) return std::string(value);
  std::string result;
  (*message)->encode(result);
  return result;
}

bool RetainedStore::scan_buckets(const cluster::BucketSet& buckets, std::string& next, Budget& budget,
                                 const Visit& visit) const {
  std::string value;
  return scan_map(messages_, next, budget, [&](const std::string& topic, const Row& row) {
    if (!buckets[cluster::bucket_of(topic)]) return;
    if (!unadjusted_.empty()) adjust(*messages_.find(topic));
    value.clear();
    if (row.message) row.message->encode(value);
    visit(topic, row.stamp, value);
  });
}

mqtt::MessagePtr RetainedStore::find(std::string_view topic) const {
  const auto it = messages_.find(topic);
  if (it == messages_.end()) return {};
  adjust(*it);
  return it->second.message;
}

Cursor<mqtt::MessagePtr> RetainedStore::scan(std::string_view filter, WallMillis now) const {
  std::string first(filter.substr(0, std::min(filter.find('+'), filter.find('#'))));
  if (first.ends_with('/')) first.pop_back();  // `a/#` matches `a` too
  return {[this, wanted = std::string(filter), now, next = std::move(first)](
              Budget& budget, const Cursor<mqtt::MessagePtr>::Visit& visit) mutable {
            return advance(wanted, now, next, budget, visit);
          },
          filter == "#" && now == 0 ? std::optional(size() - dollar_topics_) : std::nullopt};
}

bool RetainedStore::advance(std::string_view filter, WallMillis now, std::string& next, Budget& budget,
                            const Cursor<mqtt::MessagePtr>::Visit& visit) const {
  constexpr std::size_t seek_units = 2;
  auto it = messages_.lower_bound(next);
  while (it != messages_.end() && !budget.exhausted()) {
    adjust(*it);
    const auto& [topic, row] = *it++;
    budget.spend(1, topic.size() + filter.size());
    const ScanMove move = filter.empty() ? ScanMove::match : scan_move(filter, topic, next);
    if (move == ScanMove::stop) return true;
    if (move == ScanMove::match && row.message && now < end_of(*row.message).value_or(INT64_MAX)) {
      visit(mqtt::MessagePtr(row.message));
    } else if (move == ScanMove::seek && it != messages_.end() && TopicOrder()(it->first, next)) {
      budget.spend(seek_units);
      it = messages_.lower_bound(next);
    }
  }
  if (it == messages_.end()) return true;
  next = it->first;
  return false;
}

void RetainedStore::clock_stepped(const TimeStep& step, const Visit& changed) {
  on_adjusted_ = changed;
  Ends moved = step.take_moved(
      ends_, [this](const auto& end) { return messages_.find(end.second)->second.stamp.wall(); });
  if (!moved.empty()) unadjusted_.push_back({0, std::move(moved)});
  for (Unadjusted& messages : unadjusted_) messages.by += step.by;
  Budget budget(Budget::scan_slice);
  continue_clock_step(budget);
}

bool RetainedStore::continue_clock_step(Budget& budget) {
  while (!unadjusted_.empty() && !budget.exhausted()) {
    const auto& item = *messages_.find(unadjusted_.front().ends.begin()->second);
    budget.spend(Budget::heavy_row, item.second.message->payload().size());
    adjust(item);
  }
  return unadjusted_.empty();
}

void RetainedStore::adjust(const Messages::value_type& item) const {
  const auto& [topic, row] = item;
  if (unadjusted_.empty() || !row.message) return;
  const std::optional<WallMillis> end = end_of(*row.message);
  for (auto it = unadjusted_.begin(); end && it != unadjusted_.end(); ++it) {
    if (it->ends.erase({*end, topic}) == 0) continue;
    mqtt::MessageParts parts = row.message->parts();
    parts.created_at += it->by;
    ends_.emplace(*end + it->by, topic);
    if (it->ends.empty()) unadjusted_.erase(it);
    if (on_replace) on_replace(*row.message);
    row.message = mqtt::Message::make(parts);
    std::string value;
    row.message->encode(value);
    return on_adjusted_(topic, row.stamp, value);
  }
}

void RetainedStore::expire(WallMillis now, cluster::Deletions& deletions, const Forgotten& forgotten) {
  const auto drop = [&](std::string_view topic) {
    const auto it = messages_.find(topic);
    count(*it);
    if (topic.starts_with('$') && it->second.message) --dollar_topics_;
    forgotten(it->first);
    messages_.erase(it);
  };
  tombstones_.sweep(deletions, drop);
  for (std::size_t n = 0; n < Tombstones::sweep_max && !ends_.empty() && ends_.begin()->first <= now; ++n) {
    const std::string_view topic = ends_.begin()->second;
    ends_.erase(ends_.begin());
    drop(topic);
  }
}

}  // namespace meshmq::node
