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

enum class Repetition : std::uint8_t { none, for_wave, for_all };

/// Offering all hints again is expensive, and not every change needs it.
Repetition repetition_after(SessionPlacement before, const SessionPlacement& after) {
  before.replica_nodes = after.replica_nodes;
  before.holds_commits = after.holds_commits;
  before.known_routes = after.known_routes;
  if (!after.promoting) return before == after ? Repetition::none : Repetition::for_all;
  // A promotion slows its node down, whose links then seem to break and heal. Its end repeats the offers.
  before.stale_routes = after.stale_routes;
  before.partitioned = after.partitioned;
  before.provisional = after.provisional;
  if (before == after) return Repetition::none;
  before.promoted = after.promoted;
  before.partly_promoted = after.partly_promoted;
  before.may_have_more = after.may_have_more;
  return before == after ? Repetition::for_wave : Repetition::for_all;
}

}  // namespace

void HintReplay::assume_durable() {
  if (!placed_) placement_ = std::make_shared<const SessionPlacement>(SessionPlacement{true, false});
}

bool HintReplay::is_guaranteed(const std::string& node) const {
  return placement_->any_durable && !(is_among(node, placement_->promoted) && is_among(node, located_));
}

bool HintReplay::is_wanted(const std::string& node) const {
  const SessionPlacement& known = *placement_;
  if (!known.any_durable || (known.complete && is_among(node, known.promoted))) return false;
  return is_guaranteed(node) || outboxes_.bytes(node) < worker_.config.forward_keep_bytes;
}

bool HintReplay::keep(const std::string& node, const mqtt::MessagePtr& message) {
  if (!is_wanted(node)) return false;
  outboxes_.of(node).add({0, node, message});
  return true;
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
    if (!is_among(node, located_)) worker_.log.mark(marks::hints_await_new_owner);
  }
}

void HintReplay::set_placement(std::shared_ptr<const SessionPlacement> placement) {
  const auto before = std::exchange(placement_, std::move(placement));
  const Repetition repetition =
      std::exchange(placed_, true) ? repetition_after(*before, *placement_) : Repetition::for_all;
  placement_->known_routes.for_each([&](Slot slot) {
    if (!before->known_routes.contains(slot)) resynchronized_.insert(slot);
  });
  if (repetition == Repetition::none) return;
  update_located();
  if (repetition == Repetition::for_wave) {
    for (const Slot slot : placement_->promoting_peers) backpressure_.repeat(slot);
    for (auto& [node, pass] : passes_) pass.wave_waits = true;
    return;
  }
  for (const Slot slot : placement_->replay_targets) backpressure_.repeat(slot);
  last_offers_.clear();
  passes_.clear();
  for (auto& [node, box] : outboxes_.all()) {
    if (!is_among(node, placement_->cleaned)) box.resume_suspended();
  }
}

bool HintReplay::all_have_committed() const {
  return uncommitted_here_ == 0 &&
         std::all_of(last_offers_.begin(), last_offers_.end(), [this](const auto& last) {
           return links_.usable(last.first) && last.second < links_.sender(last.first).first_unacknowledged();
         });
}

/// A session may have moved to a bystander since the hints were matched.
bool HintReplay::may_erase(Now now) {
  if (!placement_->complete || !all_have_committed()) return false;
  bool has_joined = false;
  for (auto& [node, pass] : passes_) {
    if (enlist(node, pass, outboxes_.of(node).first_number(), pass.next, now)) has_joined = true;
  }
  if (has_joined) worker_.log.mark(marks::replay_joined_late);
  return !has_joined;
}

bool HintReplay::enlist(const std::string& node, Pass& pass, std::uint64_t first, std::uint64_t end,
                        Now now) {
  const SessionPlacement& known = *placement_;
  if (first == end || pass.participants.size() == known.replay_targets.size()) return false;
  const Outbox& box = outboxes_.of(node);
  cluster::SlotSet routed;
  cluster::RouteMatch match;
  for (std::uint64_t number = first; number < end; ++number) {
    if (number != first && box.topic(number) == box.topic(number - 1)) continue;
    match.clear();
    routes_.match(box.topic(number), match);
    routed.unite(match.slots);
    routed.unite(match.away);
  }
  std::vector<Slot> joining = known.replay_targets;
  std::erase_if(joining, [&](Slot slot) {
    const bool is_bystander = known.known_routes.contains(slot) && !routed.contains(slot) &&
                              links_.usable(slot) && links_.node_of(slot) != node;
    return is_bystander || std::ranges::count(pass.participants, slot) != 0;
  });
  if (joining.empty()) return false;
  repeat_pass(node, pass, joining, false, now);
  pass.participants.insert(pass.participants.end(), joining.begin(), joining.end());
  return true;
}

/// When nodes pause one after another, sessions resume while a former owner is still missing. They order only
/// the hints that they have by then.
bool HintReplay::is_being_collected(const std::string& node, const Outbox& box) const {
  if (!worker_.config.pauses_minority()) return false;
  const SessionPlacement& known = *placement_;
  const bool is_resuming = node == worker_.config.name || links_.reaches(node);
  const bool wave_waits = known.promoting && !(known.promoted.empty() && known.partly_promoted.empty());
  return (box.has_inherited() && is_resuming) || wave_waits;
}

/// A session may have moved from a missing node to a peer whose routes have only just arrived. New messages
/// now reach it directly, and would overtake its hints for as long as that node is missing.
bool HintReplay::has_new_destination(const std::string& node, const Outbox& box) const {
  if (resynchronized_.empty() || !is_among(node, placement_->missing)) return false;
  cluster::RouteMatch match;
  std::string_view topic;
  bool found = false;
  for (std::uint64_t number = box.first_number(); number < box.end_number() && !found; ++number) {
    // A hint from the disk or from another node does not tell where else its message went.
    if (!box.recipients(number).this_node || std::exchange(topic, box.topic(number)) == box.topic(number))
      continue;
    match.clear();
    routes_.match(box.topic(number), match);
    match.slots.for_each([&](Slot slot) {
      if (!resynchronized_.contains(slot) || !links_.usable(slot) ||
          box.recipients(number).peers.contains(slot))
        return;
      const Outbox* own = outboxes_.find(links_.node_of(slot));
      if (own == nullptr || !own->is_for_link(box.message(number))) found = true;
    });
  }
  return found;
}

void HintReplay::advance(const std::function<bool(const std::string&)>& has_all, Now now) {
  const SessionPlacement& known = *placement_;
  const std::vector<Slot> resumed = backpressure_.take_resumed();
  for (const Slot slot : resumed) resume_deferred(slot, now);
  const bool done = may_erase(now);
  for (auto& [node, box] : outboxes_.all()) {
    if (box.first_number() == box.end_number()) continue;
    Pass& pass = passes_.try_emplace(node, Pass{box.first_number()}).first->second;
    if (done && is_among(node, known.cleaned)) worker_.log.mark(marks::hints_outlast_autoclean);
    // The link of an autocleaned node has ended, so only a later replay can still reach its sessions.
    if (done) box.end_replay_before(pass.next, is_among(node, known.cleaned));
    const bool sessions_run = is_among(node, known.promoted) || is_among(node, known.partly_promoted) ||
                              (!is_among(node, known.missing) && has_all(node));
    if (sessions_run || is_being_collected(node, box) || has_new_destination(node, box))
      continue_pass(node, box, pass, now);
  }
  resynchronized_ = {};
  for (const Slot slot : resumed) {
    for (const Envelope& barrier : backpressure_.take_barriers(slot)) links_.tell(slot, barrier);
  }
}

void HintReplay::send_barrier(Slot slot, const Envelope& barrier) {
  if (links_.usable(slot) && backpressure_.defers(slot)) return backpressure_.hold_barrier(slot, barrier);
  links_.tell(slot, barrier);
}

/// All outboxes at once, since the acknowledgement of a link's last batch stands for all of them.
void HintReplay::resume_deferred(Slot slot, Now now) {
  if (std::ranges::count(placement_->replay_targets, slot) == 0) return;
  for (const auto& [node, pass] : passes_) {
    const bool takes_part = std::ranges::count(pass.participants, slot) != 0;
    takes_part ? repeat_pass(node, pass, {slot}, false, now)
               : offer(HintBatch(now.wall).envelope(), {slot}, false, now);
  }
}

void HintReplay::repeat_beside(Slot slow, Now now) {
  const auto last = last_offers_.find(slow);
  if (last == last_offers_.end() || !links_.usable(slow) ||
      last->second < links_.sender(slow).first_unacknowledged())
    return;
  for (const Slot slot : placement_->replay_targets) {
    if (slot != slow) backpressure_.repeat(slot);
  }
  for (auto& [node, pass] : passes_) {
    std::vector<Slot> others = pass.participants;
    if (std::erase(others, slow) == 0) continue;
    worker_.log.mark(marks::replay_repeated_for_move);
    repeat_pass(node, pass, others, true, now);
    enlist(node, pass, outboxes_.of(node).first_number(), pass.next, now);
  }
}

void HintReplay::repeat_pass(const std::string& node, const Pass& pass, const std::vector<Slot>& peers,
                             bool here, Now now) {
  Outbox& box = outboxes_.of(node);
  for (std::uint64_t next = box.first_number(); next < pass.next;)
    offer(next_batch(node, box, next, pass.next, now), peers, here, now);
}

void HintReplay::continue_pass(const std::string& node, Outbox& box, Pass& pass, Now now) {
  const SessionPlacement& known = *placement_;
  if (std::exchange(pass.wave_waits, false))
    repeat_pass(node, pass, known.promoting_peers, known.promoting_here, now);
  if (pass.next == box.end_number()) return;
  enlist(node, pass, pass.next, box.end_number(), now);
  while (pass.next < box.end_number())
    offer(next_batch(node, box, pass.next, box.end_number(), now), pass.participants, true, now);
  // A bystander confirms an empty batch, because the routes of a silent node prove nothing.
  for (const Slot slot : known.replay_targets) {
    if (std::ranges::count(pass.participants, slot) != 0) continue;
    worker_.log.mark(marks::bystander_spared);
    offer(HintBatch(now.wall).envelope(), {slot}, false, now);
  }
}

Envelope HintReplay::next_batch(const std::string& node, Outbox& box, std::uint64_t& next, std::uint64_t end,
                                Now now) const {
  HintBatch batch(now.wall);
  const std::uint64_t first = next;
  while (next < end && batch.bytes() < offer_bytes) batch.add(box.offer(next++));
  const std::uint64_t sender =
      hash_mix(hash_mix(hash_bytes(worker_.config.name), incarnation_), worker_.self.value);
  batch.number(hash_mix(sender, hash_bytes(node)), first);
  mark_direct(batch, node, box, first, next);
  return batch.envelope();
}

void HintReplay::mark_direct(HintBatch& batch, const std::string& node, const Outbox& box,
                             std::uint64_t first, std::uint64_t end) const {
  const auto mark = [&](std::string_view recipient, const std::function<bool(const Recipients&)>& has_it) {
    std::vector<bool> direct;
    for (std::uint64_t number = first; number < end; ++number)
      direct.push_back(has_it(box.recipients(number)));
    if (std::ranges::count(direct, true) != 0) batch.mark_direct(recipient, direct);
  };
  mark(worker_.config.name, &Recipients::this_node);
  for (const Slot slot : placement_->replay_targets) {
    if (!links_.usable(slot)) continue;
    const std::string& peer = links_.node_of(slot);
    mark(peer, [&](const Recipients& recipients) {
      return recipients.peers.contains(slot) || (recipients.target && peer == node);
    });
  }
}

void HintReplay::offer(const Envelope& batch, const std::vector<Slot>& peers, bool here, Now now) {
  for (const Slot slot : peers) {
    last_offers_[slot] = UINT64_MAX;
    if (!links_.usable(slot) || backpressure_.defers(slot)) continue;
    links_.forward(slot, batch, 0, now);
    backpressure_.sent(slot);
    last_offers_[slot] = links_.sender(slot).last_number();
  }
  if (here && deliver_here_(batch)) ++uncommitted_here_;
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
  const ReceivedHints received = read_hint_batch(wrapped, worker_.config.name);
  broker::HintNumber place{received.outbox, received.first, run_of(received)};
  for (const broker::JournalHint& hint : received.hints) {
    worker_.broker.transfer().follow(hint, now, place);
    ++place.number;
  }
}

std::string_view HintReplay::check() const {
  for (const auto& [node, pass] : passes_) {
    const Outbox& box = *outboxes_.find(node);
    if (pass.next > box.end_number()) return "an outbox has offered more hints than it has";
    if (pass.next < box.first_number()) return "an outbox has erased hints that it has not offered";
    const auto was_offered = [this](Slot slot) { return last_offers_.contains(slot); };
    if (pass.next != box.first_number() && !std::ranges::all_of(placement_->replay_targets, was_offered))
      return "a hint counts as offered without a running node";
  }
  return {};
}

}  // namespace meshmq::node
