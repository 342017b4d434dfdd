#include "node/forwarding/hint_replay.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"
#include "broker/journal/session_journal.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::node {

namespace {

constexpr std::size_t offer_bytes = 256 * 1024;

bool is_among(const std::string& node, const std::vector<std::string>& nodes) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

/// Offering all hints again is expensive, and not every change needs it.
bool calls_for_new_offers(SessionPlacement before, const SessionPlacement& after) {
  before.replica_nodes = after.replica_nodes;
  before.holds_commits = after.holds_commits;
  // A promotion slows its node down, whose links then seem to break and heal. Its end repeats the offers.
  if (after.promoting) {
    before.stale_routes = after.stale_routes;
    before.partitioned = after.partitioned;
  }
  return before != after;
}

}  // namespace

void HintReplay::add(broker::JournalHint hint) {
  Outbox& box = boxes_[hint.node];
  if (hint.row == 0) hint.row = worker_.broker.journal().write(broker::RowKind::hint, hint_value(hint));
  box.inherited = box.inherited || hint.for_residents;
  box.ids.insert(hint.message->id());
  box.bytes += hint.message->footprint();
  box.hints.push_back(std::move(hint));
}

void HintReplay::assume_durable() {
  if (!placed_) placement_ = std::make_shared<const SessionPlacement>(SessionPlacement{true, false});
}

bool HintReplay::is_guaranteed(const std::string& node) const {
  return placement_->any_durable && !(is_among(node, placement_->promoted) && is_among(node, located_));
}

std::size_t HintReplay::bytes(const std::string& node) const {
  const auto it = boxes_.find(node);
  return it == boxes_.end() ? 0 : it->second.bytes;
}

bool HintReplay::contains(const broker::JournalHint& hint) const {
  const auto it = boxes_.find(hint.node);
  return it != boxes_.end() && it->second.ids.contains(hint.message->id());
}

void HintReplay::copy_to(std::vector<broker::JournalHint>& hints) const {
  for (const auto& [node, parked] : parked_) hints.insert(hints.end(), parked.begin(), parked.end());
  for (const auto& [node, box] : boxes_) hints.insert(hints.end(), box.hints.begin(), box.hints.end());
}

bool HintReplay::keep(const std::string& node, const mqtt::MessagePtr& message) {
  const SessionPlacement& known = *placement_;
  if (!known.any_durable || (known.complete && is_among(node, known.promoted))) return false;
  const Outbox& box = boxes_[node];
  if (box.bytes >= worker_.config.forward_keep_bytes && !is_guaranteed(node)) return false;
  if (!box.ids.contains(message->id())) add({0, node, message});
  return true;
}

void HintReplay::erase_first(Outbox& box) {
  const broker::JournalHint& first = box.hints.front();
  worker_.broker.journal().erase(broker::RowKind::hint, first.row);
  if (is_among(first.node, placement_->cleaned)) park(first);
  box.ids.erase(first.message->id());
  box.bytes -= first.message->footprint();
  box.offered -= box.offered == 0 ? 0 : 1;
  box.hints.pop_front();
  ++box.first_number;
  if (!box.hints.empty()) return;
  box.inherited = false;
  box.ids.rehash(0);
}

/// The node's link has ended with its membership, so only a replay can still reach its sessions.
void HintReplay::park(broker::JournalHint hint) {
  hint.for_residents = true;
  hint.row = worker_.broker.journal().write(broker::RowKind::hint, hint_value(hint));
  parked_[hint.node].push_back(std::move(hint));
}

/// News of a failover can come through a third node while the new owner is unreachable. The new owner's own
/// report, which follows its routes, shows as a node that is promoted and still missing.
void HintReplay::update_located() {
  const SessionPlacement& known = *placement_;
  std::erase_if(located_, [&](const std::string& node) {
    return !is_among(node, known.promoted) && !is_among(node, known.missing);
  });
  for (const std::string& node : known.promoted) {
    if ((known.complete || is_among(node, known.missing)) && !is_among(node, located_))
      located_.push_back(node);
  }
}

void HintReplay::set_placement(std::shared_ptr<const SessionPlacement> placement) {
  const auto before = std::exchange(placement_, std::move(placement));
  if (std::exchange(placed_, true) && !calls_for_new_offers(*before, *placement_)) return;
  update_located();
  last_offers_.clear();
  for (auto& [node, box] : boxes_) box.offered = 0;
  for (auto& [node, hints] : parked_) {
    if (is_among(node, placement_->cleaned)) continue;
    for (broker::JournalHint& hint : std::exchange(hints, {})) add(std::move(hint));
  }
  std::erase_if(parked_, [](const auto& item) { return item.second.empty(); });
}

bool HintReplay::all_have_committed() const {
  return uncommitted_here_ == 0 &&
         std::all_of(last_offers_.begin(), last_offers_.end(), [this](const auto& last) {
           return links_.usable(last.first) && last.second < links_.sender(last.first).first_unacknowledged();
         });
}

/// When nodes pause one after another, sessions resume while a former owner is still missing. They order only
/// the hints that they have by then.
bool HintReplay::is_being_collected(const std::string& node, const Outbox& box) const {
  if (!worker_.config.pauses_minority()) return false;
  const SessionPlacement& known = *placement_;
  const bool is_resuming = node == worker_.config.name || links_.reaches(node);
  const bool wave_waits = known.promoting && !(known.promoted.empty() && known.partly_promoted.empty());
  return (box.inherited && is_resuming) || wave_waits;
}

void HintReplay::advance(const std::function<bool(const std::string&)>& has_all, Now now) {
  if (boxes_.empty()) return;
  const SessionPlacement& known = *placement_;
  const bool done = known.complete && all_have_committed();
  for (auto& [node, box] : boxes_) {
    while (done && box.offered != 0) erase_first(box);
    const bool sessions_run = is_among(node, known.promoted) || is_among(node, known.partly_promoted) ||
                              (!is_among(node, known.missing) && has_all(node));
    if (!sessions_run && !is_being_collected(node, box)) continue;
    while (box.offered < box.hints.size()) offer(box, now);
  }
}

void HintReplay::offer(Outbox& box, Now now) {
  HintBatch batch(now.wall);
  const std::uint64_t first = box.first_number + box.offered;
  while (box.offered < box.hints.size() && batch.bytes() < offer_bytes) batch.add(box.hints[box.offered++]);
  const std::uint64_t sender =
      hash_mix(hash_mix(hash_bytes(worker_.config.name), incarnation_), worker_.self.value);
  batch.number(hash_mix(sender, hash_bytes(box.hints.front().node)), first);
  const Envelope envelope = batch.envelope();
  for (const Slot slot : placement_->replay_targets) {
    last_offers_[slot] = UINT64_MAX;
    if (!links_.usable(slot)) continue;
    links_.forward(slot, envelope, 0, now);
    last_offers_[slot] = links_.sender(slot).last_number();
  }
  if (deliver_here_(envelope)) ++uncommitted_here_;
}

std::uint64_t HintReplay::run_of(const ReceivedHints& received) {
  // Those of ended processes pile up. A run that is forgotten only costs its sessions one more range.
  constexpr std::size_t runs_max = 4096;
  if (runs_.size() == runs_max) runs_.clear();
  Run& run = runs_[received.outbox];
  if (run.id == 0 || run.next_number != received.first) run.id = ++last_run_;
  run.next_number = received.first + received.hints.size();
  return run.id;
}

void HintReplay::take(const mqtt::Message& wrapped, Now now) {
  const ReceivedHints received = read_hint_batch(wrapped);
  broker::HintNumber place{received.outbox, received.first, run_of(received)};
  for (const broker::JournalHint& hint : received.hints) {
    worker_.broker.transfer().follow(hint, now, place);
    ++place.number;
  }
}

std::string_view HintReplay::check() const {
  for (const auto& [node, box] : boxes_) {
    if (box.offered > box.hints.size()) return "an outbox has offered more hints than it has";
    if (box.ids.size() > box.hints.size()) return "an outbox takes a message for stored that it has erased";
    if (box.hints.empty() != (box.bytes == 0)) return "the size of an outbox is miscounted";
    if (!box.hints.empty() && box.hints.back().row == 0) return "a hint is not in the journal";
    const auto was_offered = [this](Slot slot) { return last_offers_.contains(slot); };
    if (box.offered != 0 && !std::ranges::all_of(placement_->replay_targets, was_offered))
      return "a hint counts as offered without a running node";
  }
  return {};
}

}  // namespace meshmq::node
