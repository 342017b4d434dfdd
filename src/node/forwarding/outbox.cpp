#include "node/forwarding/outbox.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"

namespace meshmq::node {

namespace {

/// A copy with another topic may keep its ID. A message without an ID is equal only to itself.
std::uint64_t outbox_key(const mqtt::Message& message) {
  if (message.id() == 0) return std::hash<const mqtt::Message*>()(&message);
  return hash_mix(hash_bytes(message.topic()), message.id());
}

}  // namespace

// ---------------------------------------------------------------- rows

void Outbox::add(broker::JournalHint hint, std::uint64_t link_number) {
  inherited_ = inherited_ || hint.for_residents;
  const auto [place, is_new] = entries_.try_emplace(outbox_key(*hint.message));
  Entry& entry = place->second;
  if (!is_new) return extend(entry, hint, link_number);
  if (hint.row == 0) hint.row = journal_.write(broker::RowKind::hint, hint_value(hint));
  bytes_ += hint.message->footprint();
  entry.hint = std::move(hint);
  if (entry.hint.needs_replay) enqueue_replay(entry);
  if (entry.hint.unconfirmed) unconfirmed_.push_back({link_number, &entry});
}

void Outbox::extend(Entry& entry, const broker::JournalHint& hint, std::uint64_t link_number) {
  if (hint.row != 0) journal_.erase(broker::RowKind::hint, hint.row);
  broker::JournalHint& stored = entry.hint;
  const bool widens = hint.for_residents && !std::exchange(stored.for_residents, true);
  const bool replays = hint.needs_replay && !std::exchange(stored.needs_replay, true);
  const bool sends = hint.unconfirmed && !std::exchange(stored.unconfirmed, true);
  // Residents skip a number that has passed them once.
  if (replays || (widens && entry.offered)) enqueue_replay(entry);
  // After a restart, the link sends in the order of the rows.
  if (sends && !unconfirmed_.empty() && stored.row < unconfirmed_.back().entry->hint.row) {
    journal_.erase(broker::RowKind::hint, stored.row);
    stored.row = journal_.write(broker::RowKind::hint, hint_value(stored));
  } else if (widens || replays || sends) {
    journal_.rewrite(broker::RowKind::hint, stored.row, hint_value(stored));
  }
  if (sends) unconfirmed_.push_back({link_number, &entry});
}

void Outbox::end_duty(Entry& entry) {
  const std::uint64_t key = outbox_key(*entry.hint.message);
  if (entry.hint.needs_replay || entry.hint.unconfirmed) return outdated_.push_back(key);
  journal_.erase(broker::RowKind::hint, entry.hint.row);
  bytes_ -= entry.hint.message->footprint();
  entries_.erase(key);
  if (entries_.empty()) entries_.rehash(0);
}

std::size_t Outbox::update_rows(std::size_t bytes_max) {
  std::size_t written = 0;
  for (; !outdated_.empty() && written < bytes_max; outdated_.pop_front()) {
    const auto found = entries_.find(outdated_.front());
    if (found == entries_.end()) continue;
    const broker::JournalHint& hint = found->second.hint;
    journal_.rewrite(broker::RowKind::hint, hint.row, hint_value(hint));
    written += hint.message->footprint();
  }
  return written;
}

void Outbox::copy_to(std::vector<broker::JournalHint>& hints, bool has_residents) const {
  hints.insert(hints.end(), suspended_.begin(), suspended_.end());
  const auto first = std::ssize(hints);
  for (const auto& [key, entry] : entries_) {
    if (auto copy = broker::inherit(entry.hint, has_residents)) hints.push_back(*std::move(copy));
  }
  std::sort(hints.begin() + first, hints.end(), [](const auto& a, const auto& b) { return a.row < b.row; });
}

std::string_view Outbox::check(bool has_link) const {
  if (entries_.empty() != (bytes_ == 0)) return "the size of an outbox is miscounted";
  if (entries_.size() > replay_.size() + unconfirmed_.size()) return "a hint has outlived its duties";
  if (!replay_.empty() && replay_.back()->hint.row == 0) return "a hint is not in the journal";
  if (unconfirmed_.empty()) return {};
  if (unconfirmed_.front().entry->hint.row > unconfirmed_.back().entry->hint.row)
    return "a restart would reorder the messages for a link";
  if (has_link == (unconfirmed_.back().link_number != 0)) return {};
  return has_link ? "a stored message was not given to its link"
                  : "a stored message waits for a link that does not exist";
}

// ---------------------------------------------------------------- the node itself

const mqtt::Message* Outbox::oldest_unconfirmed() const {
  return unconfirmed_.empty() ? nullptr : unconfirmed_.front().entry->hint.message.get();
}

void Outbox::send_unconfirmed(const std::function<std::uint64_t(const mqtt::MessagePtr&)>& send) {
  for (Unconfirmed& one : unconfirmed_) one.link_number = send(one.entry->hint.message);
}

bool Outbox::is_for_link(const mqtt::Message& message) const {
  const auto found = entries_.find(outbox_key(message));
  return found != entries_.end() && (found->second.hint.unconfirmed || found->second.recipients.target);
}

void Outbox::confirm_oldest() {
  Entry& entry = *unconfirmed_.front().entry;
  unconfirmed_.pop_front();
  entry.hint.unconfirmed = false;
  end_duty(entry);
}

void Outbox::confirm_before(std::uint64_t link_number) {
  while (!unconfirmed_.empty() && unconfirmed_.front().link_number < link_number) confirm_oldest();
}

// ---------------------------------------------------------------- replay

void Outbox::enqueue_replay(Entry& entry) {
  entry.number = end_number();
  entry.offered = false;
  replay_.push_back(&entry);
}

bool Outbox::is_to_replay(const mqtt::Message& message) const {
  const auto found = entries_.find(outbox_key(message));
  return found != entries_.end() && found->second.hint.needs_replay;
}

broker::JournalHint Outbox::offer(std::uint64_t number) {
  Entry& entry = *replay_[number - first_number_];
  entry.offered = true;
  return {0, entry.hint.node, entry.hint.message, entry.hint.for_residents};
}

Recipients* Outbox::find_recipients(const mqtt::Message& message) {
  const auto found = entries_.empty() ? entries_.end() : entries_.find(outbox_key(message));
  return found == entries_.end() ? nullptr : &found->second.recipients;
}

void Outbox::forget_recipient(cluster::Slot slot, bool is_target) {
  for (auto& [key, entry] : entries_) {
    entry.recipients.peers.erase(slot);
    if (is_target) entry.recipients.target = false;
  }
}

void Outbox::end_replay_before(std::uint64_t number, bool suspend) {
  for (; first_number_ < number; ++first_number_) {
    Entry& entry = *replay_.front();
    replay_.pop_front();
    if (entry.number != first_number_) continue;
    if (suspend) {
      suspended_.push_back({0, entry.hint.node, entry.hint.message, true});
      suspended_.back().row = journal_.write(broker::RowKind::hint, hint_value(suspended_.back()));
    }
    entry.hint.needs_replay = entry.hint.for_residents = false;
    end_duty(entry);
  }
  if (replay_.empty()) inherited_ = false;
}

void Outbox::resume_suspended() {
  for (broker::JournalHint& hint : std::exchange(suspended_, {})) add(std::move(hint));
}

// ---------------------------------------------------------------- all outboxes

const Outbox* Outboxes::find(const std::string& node) const {
  const auto found = boxes_.find(node);
  return found == boxes_.end() ? nullptr : &found->second;
}

std::size_t Outboxes::bytes(const std::string& node) const {
  const Outbox* box = find(node);
  return box == nullptr ? 0 : box->bytes();
}

void Outboxes::update_rows() {
  constexpr std::size_t portion_bytes = 256 * 1024;
  if (updating_) return;
  std::size_t left = portion_bytes;
  for (auto& [node, box] : boxes_) left -= std::min(left, box.update_rows(left));
  if (left != 0) return;
  updating_ = true;
  journal_().wait([this](Now) {
    updating_ = false;
    update_rows();
  });
}

}  // namespace meshmq::node
