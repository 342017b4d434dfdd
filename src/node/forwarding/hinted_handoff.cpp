#include "node/forwarding/hinted_handoff.hpp"

#include <algorithm>

#include "broker/journal/session_journal.hpp"
#include "node/contract/envelope_wire.hpp"

namespace meshmq::node {

bool HintedHandoff::enabled() const {
  return worker_.broker.journal().begun() &&
         worker_.config.broker.in_any_zone([](const broker::Config& zone) { return zone.durable_sessions; });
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
    return true;
  });
}

bool HintedHandoff::save(const std::string& node, Box& box) {
  if (!enabled()) return false;
  const cluster::ForwardSender& sender = links_.sender(*box.slot);
  sender.for_each_unacknowledged(box.saved_until, [&](std::uint64_t number, const auto& kept) {
    // What is for a group goes to another member when its node is down.
    const Envelope envelope{kept.message, decode_picks(kept.picks)};
    if (!envelope.message || !envelope.ordinary() || HintReplay::are_in(*envelope.message)) return;
    hint_replay_.keep(node, envelope.message);
    box.saved.emplace_back(number, write(node, *envelope.message));
  });
  box.saved_until = sender.last_number();
  return !box.saved.empty();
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
    if (is_news && box.slot && !links_.sender(*box.slot).ready()) save(node, box);
  }
}

bool HintedHandoff::keep_for_unmet(const mqtt::MessagePtr& message, const cluster::RouteMatch& match,
                                   Now now) {
  if (!enabled()) return false;
  bool saved = false;
  for (const std::string& node : hint_replay_.stale_routes()) {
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
  return (!routed && links_.keep(*box.slot, {message}, now) && save(node, box)) || late;
}

bool HintedHandoff::keep_unsent(const std::string& node, Box& box, const mqtt::MessagePtr& message) {
  if (box.unsent_bytes >= worker_.config.forward_keep_bytes) {
    if (dropped_++ == 0)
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

void HintedHandoff::tick(Now now) {
  const WallMillis oldest = now.wall - worker_.config.forward_keep.count();
  for (auto& [node, box] : boxes_) {
    const bool is_member = box.slot || std::ranges::count(unmet_, node) != 0;
    for (; !box.unsent.empty() && (!is_member || box.unsent.front().second->created_at() < oldest);
         box.unsent.pop_front()) {
      erase(box.unsent.front().first);
      box.unsent_bytes -= box.unsent.front().second->footprint();
      ++dropped_;
    }
    while (!box.saved.empty() && box.saved.front().first < links_.sender(*box.slot).first_unacknowledged()) {
      erase(box.saved.front().second);
      box.saved.pop_front();
    }
  }
  hint_replay_.advance(
      [this](const std::string& node) { return !boxes_.contains(node) || boxes_[node].saved.empty(); }, now);
}

}  // namespace meshmq::node
