#include "broker/session/parked_keys.hpp"

#include <algorithm>

#include "base/printable.hpp"

namespace meshmq::broker {

static_assert(sizeof(ParkedKeys::Entry) == 16);

// ---------------------------------------------------------------- messages

const ParkedKeys::Entry* ParkedKeys::front(OrderingKey key) const {
  const auto it = keys_.find(key);
  return it == keys_.end() || it->second.size() == 0 ? nullptr : &it->second.entries[it->second.first];
}

void ParkedKeys::push_front(OrderingKey key, Entry entry) {
  Key& state = keys_[key];
  if (state.first == 0) {
    state.first = static_cast<std::uint32_t>(state.size() / 4 + 1);
    state.entries.insert(state.entries.begin(), state.first, Entry());
  }
  state.entries[--state.first] = entry;
  if (entry.where() == Where::in_window) ++in_window_;
}

void ParkedKeys::push_back(OrderingKey key, Entry entry) {
  std::vector<Entry>& entries = keys_[key].entries;
  if (entries.size() == entries.capacity()) entries.reserve(entries.size() + entries.size() / 4 + 1);
  entries.push_back(entry);
  if (entry.where() == Where::in_window) ++in_window_;
}

void ParkedKeys::pop(Key& key) {
  if (key.entries[key.first++].where() == Where::in_window) --in_window_;
  if (key.first <= key.size()) return;
  key.entries = std::vector(key.entries.begin() + key.first, key.entries.end());
  key.first = 0;
}

void ParkedKeys::forget(Where where) {
  for (auto& [id, key] : keys_) {
    const auto is_meant = [where](const Entry& entry) { return entry.where() == where; };
    key.entries.erase(std::remove_if(key.entries.begin() + key.first, key.entries.end(), is_meant),
                      key.entries.end());
  }
  if (where == Where::in_window) in_window_ = 0;
}

// ---------------------------------------------------------------- keys

void ParkedKeys::schedule(OrderingKey id, Key& key, TimePoint at) {
  if (key.due_at != not_due) due_.erase({key.due_at, id});
  key.due_at = at;
  if (at != not_due) due_.emplace(at, id);
}

void ParkedKeys::erase(OrderingKey id) {
  schedule(id, keys_.at(id), not_due);
  keys_.erase(id);
  shown_.erase(id);
}

void ParkedKeys::delay(OrderingKey key, TimePoint until) {
  Key& state = keys_.at(key);
  state.quota = 1;
  schedule(key, state, until);
}

void ParkedKeys::resume(OrderingKey key) {
  const auto it = keys_.find(key);
  if (it == keys_.end() || (it->second.due_at != not_due && it->second.due_at != TimePoint{})) return;
  it->second.size() == 0 ? erase(key) : schedule(key, it->second, {});
}

void ParkedKeys::resume_all() {
  for (auto& [id, key] : keys_) schedule(id, key, {});
}

void ParkedKeys::sweep(TimePoint now, const SizeOf& size_of) {
  constexpr Duration interval{100};
  constexpr std::size_t keys_per_sweep = 256;
  if (now < sweep_at_) return;
  sweep_at_ = now + interval;
  auto it = due_.lower_bound(std::max(swept_, {now + Duration(1), 0}));
  for (std::size_t left = keys_per_sweep; left != 0 && it != due_.end(); --left) {
    const OrderingKey id = it++->second;
    Key& key = keys_.at(id);
    const std::size_t before = key.size();
    while (key.size() != 0 && !size_of(key.entries[key.first])) pop(key);
    if (key.size() == before) continue;
    if (key.size() == 0 || key.entries[key.first].attempts.failures == 0) schedule(id, key, now);
  }
  swept_ = it == due_.end() ? decltype(swept_)() : *it;
}

std::deque<ParkedKeys::Fetch> ParkedKeys::plan(TimePoint by, PageSize size, const SizeOf& size_of) {
  constexpr std::size_t quota_growth = 16;
  const std::size_t share = std::max(size.messages / keys_.size(), quota_growth);
  std::deque<Fetch> page;
  std::size_t bytes = 0;
  const auto is_full = [&] { return size.reached_by(page.size(), bytes); };
  for (auto it = due_.begin(); it != due_.end() && it->first <= by && !is_full();) {
    const OrderingKey id = it++->second;
    Key& key = keys_.at(id);
    while (key.size() != 0 && !size_of(key.entries[key.first])) pop(key);
    for (std::size_t i = 0; i < std::min<std::size_t>(key.quota, key.size()) && !is_full(); ++i) {
      const std::optional<std::size_t> more = size_of(key.entries[key.first + i]);
      if (!more) break;
      bytes += *more;
      page.push_back({id, key.entries[key.first + i]});
    }
    key.quota = static_cast<std::uint32_t>(std::min(key.quota * quota_growth, share));
    if (key.size() == 0) erase(id);
  }
  return page;
}

bool ParkedKeys::is_next(const Fetch& fetch, TimePoint now) const {
  const Entry* first = front(fetch.key);
  if (first == nullptr || first->place != fetch.entry.place) return false;
  const TimePoint due_at = keys_.at(fetch.key).due_at;
  return due_at <= now || due_at == not_due;
}

void ParkedKeys::take(OrderingKey key) {
  Key& state = keys_.at(key);
  pop(state);
  schedule(key, state, not_due);
}

// ---------------------------------------------------------------- operators

void ParkedKeys::describe(OrderingKey key, ParkedKey shown) {
  constexpr std::size_t name_bytes_max = 256;
  keys_.try_emplace(key);
  if (shown_.size() >= ParkedSummary::listed_max && !shown_.contains(key)) return;
  shown.name = std::string(shortened(shown.name, name_bytes_max));
  shown_[key] = std::move(shown);
}

void ParkedKeys::note_age(RowNumber row, WallMillis created_at) {
  const auto later = ages_.upper_bound(row);
  if (later == ages_.begin()) return (void)ages_.emplace_hint(later, row, Age{created_at, created_at});
  auto& [sampled_row, sample] = *std::prev(later);
  const WallMillis newest = std::max(sample.newest, created_at);
  // Samples thin out, so that a long backlog has few.
  if (row != sampled_row &&
      created_at - sample.first > 1000 + (created_at - ages_.begin()->second.first) / 256)
    ages_.emplace_hint(later, row, Age{created_at, newest});
  else
    sample.newest = newest;
}

WallMillis ParkedKeys::created_at(RowNumber first_row) {
  return age_of(first_row).first;
}

WallMillis ParkedKeys::created_by(RowNumber first_row) {
  return age_of(first_row).newest;
}

const ParkedKeys::Age& ParkedKeys::age_of(RowNumber first_row) {
  while (ages_.size() > 1 && std::next(ages_.begin())->first <= first_row) ages_.erase(ages_.begin());
  return ages_.begin()->second;
}

ParkedSummary ParkedKeys::summary(std::size_t on_disk) const {
  ParkedSummary result{keys_.size(), on_disk + in_window_};
  for (const auto& [id, shown] : shown_)
    result.listed.emplace_back(shown).messages =
        std::min<std::uint64_t>(keys_.at(id).size(), result.messages);
  return result;
}

}  // namespace meshmq::broker
