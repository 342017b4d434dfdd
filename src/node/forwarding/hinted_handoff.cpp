#include "node/forwarding/hinted_handoff.hpp"

#include <algorithm>

#include "broker/journal/session_journal.hpp"
#include "broker/lanes.hpp"
#include "node/contract/envelope_wire.hpp"
#include "node/forwarding/handover_wire.hpp"

namespace meshmq::node {

namespace {

/// Their sender keeps these hints, so the message needs none.
bool carries_hints(const mqtt::Message& message) {
  return HintReplay::are_in(message) || is_handover(message);
}

}  // namespace

bool HintedHandoff::enabled() const {
  const auto is_durable = [](const broker::Config& zone) { return zone.durable_sessions; };
  return worker_.broker.journal().begun() &&
         (worker_.config.broker.in_any_zone(is_durable) || worker_.broker.lanes().in_use());
}

broker::RowNumber HintedHandoff::write(const std::string& node, const mqtt::Message& message) {
  std::string encoded;
  message.encode(encoded);
  return worker_.broker.journal().write(broker::RowKind::handoff, broker::handoff_value(node, encoded));
}

void HintedHandoff::erase(broker::RowNumber row) {
  worker_.broker.journal().erase(broker::RowKind::handoff, row);
}

void HintedHandoff::restore(std::vector<broker::JournalHint> envelopes, Now now) {
  for (broker::JournalHint& envelope : envelopes) {
    Box& box = boxes_[envelope.node];
    box.unsent_bytes += envelope.message->footprint();
    box.unsent.emplace_back(envelope.row, std::move(envelope.message));
  }
  tick(now);
}

void HintedHandoff::peer_up(const PeerUp& peer, Now now) {
  Box& box = boxes_[peer.node];
  box.slot = peer.slot;
  box.unsent_bytes = 0;
  for (const auto& [row, message] : std::exchange(box.unsent, {})) {
    links_.forward(peer.slot, {message}, 0, now);
    box.saved_until = links_.sender(peer.slot).last_number();
    box.saved.emplace_back(box.saved_until, row);
  }
}

void HintedHandoff::peer_gone(Slot slot) {
  std::erase_if(boxes_, [&](const auto& item) {
    if (item.second.slot != slot) return false;
    for (const auto& [number, row] : item.second.saved) erase(row);
    for (const auto& [number, row] : item.second.group_rows)
      worker_.broker.journal().erase(broker::RowKind::hint, row);
    return true;
  });
}

bool HintedHandoff::keep(Slot slot, const mqtt::MessagePtr& message, Now now) {
  const auto box = std::ranges::find_if(boxes_, [&](const auto& item) { return item.second.slot == slot; });
  return links_.keep(slot, {message}, now, box != boxes_.end() && hint_replay_.is_guaranteed(box->first));
}

std::size_t HintedHandoff::guaranteed_bytes(const std::string& node) const {
  if (!hint_replay_.is_guaranteed(node)) return 0;
  const auto it = boxes_.find(node);
  if (it == boxes_.end()) return hint_replay_.bytes(node);
  const Box& box = it->second;
  return std::max(hint_replay_.bytes(node),
                  box.slot ? links_.sender(*box.slot).queued_bytes() : box.unsent_bytes);
}

std::size_t HintedHandoff::guaranteed_bytes_max() const {
  std::size_t bytes = 0;
  for (const auto& [node, box] : boxes_) bytes = std::max(bytes, guaranteed_bytes(node));
  for (const std::string& node : hint_replay_.stale_routes()) bytes = std::max(bytes, guaranteed_bytes(node));
  return bytes;
}

std::vector<std::string> HintedHandoff::full_nodes() const {
  std::vector<std::string> nodes;
  if (!hint_replay_.sessions_are_missing()) return nodes;
  for (const auto& [node, box] : boxes_) {
    if (!links_.reaches(node) && guaranteed_bytes(node) >= worker_.config.forward_keep_bytes)
      nodes.push_back(node);
  }
  return nodes;
}

bool HintedHandoff::lacks_room(const cluster::RouteMatch& match) const {
  const auto is_full = [this](const std::string& node) {
    return guaranteed_bytes(node) >= worker_.config.forward_keep_bytes;
  };
  const auto is_full_destination = [&](const auto& item) {
    return item.second.slot && match.away.contains(*item.second.slot) && is_full(item.first);
  };
  const auto is_full_of_unrouted = [&](const std::string& node) {
    const auto box = boxes_.find(node);
    return is_full(node) && box != boxes_.end() &&
           box->second.unrouted_bytes >= worker_.config.forward_keep_bytes;
  };
  return std::ranges::any_of(unmet_, is_full) ||
         std::ranges::any_of(hint_replay_.stale_routes(), is_full_of_unrouted) ||
         std::ranges::any_of(boxes_, is_full_destination);
}

/// While this process runs, the link hands the picks back if their node fails. The rows cover a crash.
void HintedHandoff::save_picks(Box& box, std::uint64_t number, const Envelope& envelope) {
  if (!hint_replay_.any_durable()) return;
  for (const broker::SharedPick& pick : envelope.picks->picks()) {
    std::string value = broker::hint_value({0, std::string(pick.group), envelope.message});
    box.group_rows.emplace(number, worker_.broker.journal().write(broker::RowKind::hint, std::move(value)));
  }
}

void HintedHandoff::erase_group_rows(Slot slot, std::uint64_t number) {
  for (auto& [node, box] : boxes_) {
    if (box.slot != slot) continue;
    while (const auto row = box.group_rows.extract(number))
      worker_.broker.journal().erase(broker::RowKind::hint, row.mapped());
  }
}

bool HintedHandoff::save(const std::string& node, Box& box) {
  if (!enabled()) return false;
  const cluster::ForwardSender& sender = links_.sender(*box.slot);
  sender.for_each_unacknowledged(box.saved_until, [&](std::uint64_t number, const auto& kept) {
    const Envelope envelope{kept.message, decode_picks(kept.picks)};
    if (!envelope.message || is_hint_token(kept.token) || carries_hints(*envelope.message)) return;
    if (envelope.picks) save_picks(box, number, envelope);
    if (!envelope.ordinary()) return;
    hint_replay_.keep(node, envelope.message);
    box.saved.emplace_back(number, write(node, *envelope.message));
  });
  box.saved_until = sender.last_number();
  return !box.saved.empty() || !box.group_rows.empty();
}

bool HintedHandoff::save(Slot slot) {
  for (auto& [node, box] : boxes_) {
    if (box.slot == slot) return save(node, box);
  }
  return false;
}

bool HintedHandoff::save_overdue(Now now) {
  bool saved = false;
  for (auto& [node, box] : boxes_) {
    const auto oldest = box.slot ? links_.sender(*box.slot).oldest_unacknowledged() : std::nullopt;
    if (oldest && *oldest + worker_.config.forward_ack_wait <= now.mono && save(node, box)) saved = true;
  }
  return saved;
}

void HintedHandoff::save_for_stale_routes(const std::vector<std::string>& stale_before) {
  for (auto& [node, box] : boxes_) {
    const bool is_news = std::ranges::count(hint_replay_.stale_routes(), node) != 0 &&
                         std::ranges::count(stale_before, node) == 0;
    if (!is_news || !box.slot) continue;
    // Under pause_minority a silent link ends in a failover, which replays the hints in the order of saving.
    if (!links_.sender(*box.slot).ready() || worker_.config.pauses_minority()) save(node, box);
  }
}

bool HintedHandoff::keep_for_unmet(const mqtt::MessagePtr& message, const cluster::RouteMatch& match,
                                   Now now) {
  if (!enabled()) return false;
  bool saved = false;
  for (const std::string& node : hint_replay_.stale_routes()) {
    boxes_[node].unrouted_bytes += message->footprint();
    if (hint_replay_.keep(node, message)) saved = true;
  }
  for (const std::string& node : unmet_) {
    if (keep_unrouted(node, message, match, now)) saved = true;
  }
  for (const std::string& node : hint_replay_.partitioned()) {
    if (std::ranges::count(unmet_, node) == 0 && keep_unrouted(node, message, match, now)) saved = true;
  }
  return saved;
}

bool HintedHandoff::keep_unrouted(const std::string& node, const mqtt::MessagePtr& message,
                                  const cluster::RouteMatch& match, Now now) {
  const bool late = hint_replay_.keep(node, message);
  Box& box = boxes_[node];
  if (!box.slot) return keep_unsent(node, box, message) || late;
  const bool routed = match.slots.contains(*box.slot) || match.away.contains(*box.slot);
  return (!routed && keep(*box.slot, message, now) && save(node, box)) || late;
}

bool HintedHandoff::keep_unsent(const std::string& node, Box& box, const mqtt::MessagePtr& message) {
  if (box.unsent_bytes >= worker_.config.forward_keep_bytes && !hint_replay_.is_guaranteed(node)) {
    discards_.add(broker::Discard::unmet_node);
    if (discards_.total() == 1)
      worker_.log.warning(
          "{} has not connected yet and its buffer is full (cluster.forward_keep_bytes): further messages "
          "are dropped",
          node);
    return false;
  }
  box.unsent.emplace_back(write(node, *message), message);
  box.unsent_bytes += message->footprint();
  return true;
}

void HintedHandoff::copy_to(std::vector<broker::JournalHint>& hints) const {
  for (const auto& item : boxes_) {
    const std::string& node = item.first;
    const Box& box = item.second;
    if (!hint_replay_.is_guaranteed(node)) continue;
    for (const auto& [row, message] : box.unsent) hints.push_back({0, node, message, true});
    if (!box.slot) continue;
    links_.sender(*box.slot).for_each_unacknowledged(0, [&](std::uint64_t number, const auto& kept) {
      if (number > box.saved_until || !kept.message || carries_hints(*kept.message)) return;
      const Envelope envelope{kept.message, decode_picks(kept.picks)};
      if (envelope.ordinary()) hints.push_back({0, node, kept.message, true});
      if (!envelope.picks || is_hint_token(kept.token)) return;
      for (const broker::SharedPick& pick : envelope.picks->picks())
        hints.push_back({0, std::string(pick.group), kept.message});
    });
  }
}

void HintedHandoff::tick(Now now) {
  for (auto& [node, box] : boxes_) {
    if (box.unrouted_bytes != 0)
      box.unrouted_bytes =
          std::min(box.unrouted_bytes, std::max(hint_replay_.bytes(node), guaranteed_bytes(node)));
    const WallMillis oldest =
        hint_replay_.is_guaranteed(node) ? 0 : now.wall - worker_.config.forward_keep.count();
    const bool is_member = box.slot || std::ranges::count(unmet_, node) != 0;
    for (; !box.unsent.empty() && (!is_member || box.unsent.front().second->created_at() < oldest);
         box.unsent.pop_front()) {
      erase(box.unsent.front().first);
      box.unsent_bytes -= box.unsent.front().second->footprint();
      discards_.add(broker::Discard::unmet_node);
    }
    while (!box.saved.empty() && box.saved.front().first < links_.sender(*box.slot).first_unacknowledged()) {
      erase(box.saved.front().second);
      box.saved.pop_front();
    }
    while (!box.group_rows.empty() &&
           box.group_rows.begin()->first < links_.sender(*box.slot).first_unacknowledged())
      erase_group_rows(*box.slot, box.group_rows.begin()->first);
  }
  hint_replay_.advance(
      [this](const std::string& node) { return !boxes_.contains(node) || boxes_[node].saved.empty(); }, now);
}

std::string_view HintedHandoff::check() const {
  for (const auto& [node, box] : boxes_) {
    if (box.slot && !box.unsent.empty()) return "a stored message was not given to its link";
    if (!box.slot && !box.saved.empty()) return "a stored message waits for a link that does not exist";
    if (box.slot && box.saved_until > links_.sender(*box.slot).last_number())
      return "messages count as stored before they are sent";
  }
  return hint_replay_.check();
}

}  // namespace meshmq::node
