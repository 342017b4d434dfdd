#include "node/forwarding/hinted_handoff.hpp"

#include <algorithm>

#include "broker/lanes.hpp"
#include "node/contract/control_message.hpp"
#include "node/contract/envelope_wire.hpp"

namespace meshmq::node {

bool HintedHandoff::enabled() const {
  const auto is_durable = [](const broker::Config& zone) { return zone.durable_sessions; };
  return worker_.broker.journal().begun() &&
         (worker_.config.broker.in_any_zone(is_durable) || worker_.broker.lanes().in_use());
}

void HintedHandoff::store(const std::string& node, const mqtt::MessagePtr& message,
                          std::uint64_t link_number) {
  Outbox& box = outboxes_.of(node);
  box.add(
      {.node = node, .message = message, .unconfirmed = true, .needs_replay = hint_replay_.is_wanted(node)},
      link_number);
  Recipients& recipients = *box.find_recipients(*message);
  recipients.this_node = recipients.target = true;
}

void HintedHandoff::note_recipients(const mqtt::Message& message, const cluster::RouteMatch& match) {
  for (auto& [node, box] : outboxes_.all()) {
    Recipients* recipients = box.find_recipients(message);
    if (recipients == nullptr) continue;
    recipients->this_node = true;
    recipients->peers = match.slots;
  }
}

void HintedHandoff::restore(broker::JournalHint hint) {
  if (hint.unconfirmed) peers_.try_emplace(hint.node);
  Outbox& box = outboxes_.of(hint.node);
  box.add(std::move(hint));
}

void HintedHandoff::convert(std::vector<broker::JournalHint> old_rows) {
  for (broker::JournalHint& hint : old_rows) {
    worker_.broker.journal().erase(broker::RowKind::handoff, std::exchange(hint.row, 0));
    restore(std::move(hint));
  }
}

bool HintedHandoff::has_link(const std::string& node) const {
  const auto found = peers_.find(node);
  return found != peers_.end() && found->second.slot.has_value();
}

bool HintedHandoff::is_unmet_for(const std::string& node, std::string_view topic) const {
  const auto supplied = unmet_.filters.find(node);
  if (supplied == unmet_.filters.end()) return std::ranges::count(unmet_.nodes, node) != 0;
  cluster::RouteMatch match;
  supplied->second->match(topic, match);
  if (match.slots.empty()) worker_.log.mark(marks::supplied_routes_spare_hint);
  return !match.slots.empty();
}

bool HintedHandoff::has_unmet_for(std::string_view topic) const {
  return !hint_replay_.stale_routes().empty() ||
         std::ranges::any_of(unmet_.nodes,
                             [&](const std::string& node) { return is_unmet_for(node, topic); });
}

void HintedHandoff::peer_up(const PeerUp& up, Now now) {
  Peer& peer = peers_[up.node];
  if (std::exchange(peer.slot, up.slot).has_value()) return;
  outboxes_.of(up.node).send_unconfirmed([&](const mqtt::MessagePtr& message) {
    links_.forward(up.slot, {message}, 0, now);
    peer.saved_until = links_.sender(up.slot).last_number();
    return peer.saved_until;
  });
}

void HintedHandoff::peer_gone(Slot slot) {
  for (auto& [node, box] : outboxes_.all())
    box.forget_recipient(slot, !has_link(node) || peers_.at(node).slot == slot);
  hint_replay_.peer_gone(slot);
  std::erase_if(peers_, [&](const auto& item) {
    if (item.second.slot != slot) return false;
    outboxes_.of(item.first).confirm_before(UINT64_MAX);
    for (const auto& [number, row] : item.second.group_rows)
      worker_.broker.journal().erase(broker::RowKind::hint, row);
    return true;
  });
}

bool HintedHandoff::keep(Slot slot, const mqtt::MessagePtr& message, Now now) {
  const auto peer = std::ranges::find_if(peers_, [&](const auto& item) { return item.second.slot == slot; });
  return links_.keep(slot, {message}, now, peer != peers_.end() && hint_replay_.is_guaranteed(peer->first));
}

std::size_t HintedHandoff::guaranteed_bytes(const std::string& node) const {
  if (!hint_replay_.is_guaranteed(node)) return 0;
  // The link also holds messages for groups, and those that are not stored yet.
  return std::max(outboxes_.bytes(node),
                  has_link(node) ? links_.sender(*peers_.at(node).slot).queued_bytes() : 0);
}

std::size_t HintedHandoff::guaranteed_bytes_max() const {
  std::size_t bytes = 0;
  for (const auto& [node, peer] : peers_) bytes = std::max(bytes, guaranteed_bytes(node));
  for (const std::string& node : hint_replay_.stale_routes()) bytes = std::max(bytes, guaranteed_bytes(node));
  return bytes;
}

std::vector<std::string> HintedHandoff::full_nodes() const {
  std::vector<std::string> nodes;
  if (!hint_replay_.sessions_are_missing()) return nodes;
  for (const auto& [node, peer] : peers_) {
    if (!links_.reaches(node) && guaranteed_bytes(node) >= worker_.config.forward_keep_bytes)
      nodes.push_back(node);
  }
  return nodes;
}

std::vector<RecoveryTask> HintedHandoff::tasks() const {
  std::vector<RecoveryTask> found;
  for (const auto& [node, box] : outboxes_.all()) {
    if (box.bytes() == 0) continue;
    const bool replays =
        hint_replay_.complete() && (links_.reaches(node) || box.first_number() != box.end_number());
    found.push_back(
        {replays ? RecoveryTask::Kind::replaying : RecoveryTask::Kind::buffering, node, box.bytes()});
  }
  return found;
}

bool HintedHandoff::lacks_room(std::string_view topic, const cluster::RouteMatch& match) const {
  const auto is_full = [this](const std::string& node) {
    return guaranteed_bytes(node) >= worker_.config.forward_keep_bytes;
  };
  const auto is_full_destination = [&](const auto& item) {
    const bool is_away = item.second.slot && match.away.contains(*item.second.slot);
    return (is_away || is_provisional_destination(item.second, match)) && is_full(item.first);
  };
  const auto is_full_of_unrouted = [&](const std::string& node) {
    const auto peer = peers_.find(node);
    if (!is_full(node) || peer == peers_.end()) return false;
    if (peer->second.unrouted_bytes >= worker_.config.forward_keep_bytes) return true;
    worker_.log.mark(marks::full_buffer_spares_others);
    return false;
  };
  const auto is_full_unmet = [&](const std::string& node) {
    return is_full(node) && is_unmet_for(node, topic);
  };
  return std::ranges::any_of(unmet_.nodes, is_full_unmet) ||
         std::ranges::any_of(hint_replay_.stale_routes(), is_full_of_unrouted) ||
         std::ranges::any_of(peers_, is_full_destination);
}

/// While this process runs, the link hands the picks back if their node fails. The rows cover a crash.
void HintedHandoff::save_picks(Peer& peer, std::uint64_t number, const Envelope& envelope) {
  if (!hint_replay_.any_durable()) return;
  for (const broker::SharedPick& pick : envelope.picks->picks()) {
    std::string value = broker::hint_value({0, std::string(pick.group), envelope.message});
    peer.group_rows.emplace(number, worker_.broker.journal().write(broker::RowKind::hint, std::move(value)));
  }
}

void HintedHandoff::erase_group_rows(Slot slot, std::uint64_t number) {
  for (auto& [node, peer] : peers_) {
    if (peer.slot != slot) continue;
    while (const auto row = peer.group_rows.extract(number))
      worker_.broker.journal().erase(broker::RowKind::hint, row.mapped());
  }
}

bool HintedHandoff::save(const std::string& node, Peer& peer) {
  if (!enabled()) return false;
  const cluster::ForwardSender& sender = links_.sender(*peer.slot);
  sender.for_each_unacknowledged(peer.saved_until, [&](std::uint64_t number, const auto& kept) {
    const Envelope envelope{kept.message, decode_picks(kept.picks)};
    if (!envelope.message || is_hint_token(kept.token) || carries_hints(*envelope.message)) return;
    if (envelope.picks) save_picks(peer, number, envelope);
    if (envelope.ordinary()) store(node, envelope.message, number);
  });
  peer.saved_until = sender.last_number();
  return outboxes_.of(node).oldest_unconfirmed() != nullptr || !peer.group_rows.empty();
}

bool HintedHandoff::save(Slot slot) {
  for (auto& [node, peer] : peers_) {
    if (peer.slot == slot) return save(node, peer);
  }
  return false;
}

bool HintedHandoff::save_overdue(Now now) {
  bool saved = false;
  for (auto& [node, peer] : peers_) {
    const auto oldest = peer.slot ? links_.sender(*peer.slot).oldest_unacknowledged() : std::nullopt;
    if (oldest && *oldest + worker_.config.forward_ack_wait <= now.mono && save(node, peer)) saved = true;
  }
  return saved;
}

void HintedHandoff::save_for_stale_routes(const std::vector<std::string>& stale_before) {
  for (auto& [node, peer] : peers_) {
    const bool is_news = std::ranges::count(hint_replay_.stale_routes(), node) != 0 &&
                         std::ranges::count(stale_before, node) == 0;
    if (!is_news || !peer.slot) continue;
    // Under pause_minority a silent link ends in a failover, which replays the hints in the order of saving.
    if (!links_.sender(*peer.slot).ready() || worker_.config.pauses_minority()) save(node, peer);
  }
}

bool HintedHandoff::keep_for_unmet(const mqtt::MessagePtr& message, const cluster::RouteMatch& match,
                                   Now now) {
  if (!enabled()) return false;
  bool saved = false;
  for (const std::string& node : unmet_.nodes) {
    if (is_unmet_for(node, message->topic()) && keep_unrouted(node, message, match, now)) saved = true;
  }
  for (const std::string& node : hint_replay_.partitioned()) {
    if (!is_unmet_for(node, message->topic()) && keep_unrouted(node, message, match, now)) saved = true;
  }
  for (const std::string& node : hint_replay_.stale_routes()) {
    peers_[node].unrouted_bytes += message->footprint();
    if (hint_replay_.keep(node, message)) saved = true;
  }
  return saved;
}

bool HintedHandoff::keep_for_provisional(const mqtt::MessagePtr& message, const cluster::RouteMatch& match) {
  bool saved = false;
  for (const auto& [node, peer] : peers_) {
    if (is_provisional_destination(peer, match) && enabled() && hint_replay_.keep(node, message))
      saved = true;
  }
  return saved;
}

bool HintedHandoff::is_provisional_destination(const Peer& peer, const cluster::RouteMatch& match) const {
  return peer.slot && match.slots.contains(*peer.slot) &&
         std::ranges::count(hint_replay_.provisional(), *peer.slot) != 0;
}

bool HintedHandoff::keep_unrouted(const std::string& node, const mqtt::MessagePtr& message,
                                  const cluster::RouteMatch& match, Now now) {
  Peer& peer = peers_[node];
  if (!peer.slot) return keep_unsent(node, message);
  const bool routed = match.slots.contains(*peer.slot) || match.away.contains(*peer.slot);
  return (!routed && keep(*peer.slot, message, now) && save(node, peer)) || hint_replay_.keep(node, message);
}

bool HintedHandoff::keep_unsent(const std::string& node, const mqtt::MessagePtr& message) {
  if (outboxes_.bytes(node) >= worker_.config.forward_keep_bytes && !hint_replay_.is_guaranteed(node)) {
    discards_.add(broker::Discard::unmet_node);
    if (discards_.total() == 1)
      worker_.log.warning(
          "{} has not connected yet and its buffer is full (cluster.forward_keep_bytes): further messages "
          "are dropped",
          node);
    return false;
  }
  store(node, message, 0);
  return true;
}

std::vector<broker::JournalHint> HintedHandoff::copies() {
  std::vector<broker::JournalHint> hints;
  for (auto& [node, peer] : peers_) {
    if (!peer.slot || !hint_replay_.is_guaranteed(node)) continue;
    release_confirmed(node, peer);
    const std::uint64_t saved_until = peer.saved_until;
    links_.sender(*peer.slot).for_each_unacknowledged(0, [&](std::uint64_t number, const auto& kept) {
      if (number > saved_until || !kept.message || is_hint_token(kept.token)) return;
      const auto picks = decode_picks(kept.picks);
      if (!picks) return;
      for (const broker::SharedPick& pick : picks->picks())
        hints.push_back({0, std::string(pick.group), kept.message});
    });
  }
  for (const auto& [node, box] : outboxes_.all()) box.copy_to(hints, hint_replay_.is_guaranteed(node));
  return hints;
}

void HintedHandoff::release_confirmed(const std::string& node, Peer& peer) {
  const std::uint64_t first = links_.sender(*peer.slot).first_unacknowledged();
  outboxes_.of(node).confirm_before(first);
  while (!peer.group_rows.empty() && peer.group_rows.begin()->first < first)
    erase_group_rows(*peer.slot, peer.group_rows.begin()->first);
}

void HintedHandoff::expire_unsent(const std::string& node, Now now) {
  const WallMillis oldest =
      hint_replay_.is_guaranteed(node) ? 0 : now.wall - worker_.config.forward_keep.count();
  const bool is_member = std::ranges::count(unmet_.nodes, node) != 0;
  Outbox& box = outboxes_.of(node);
  while (const mqtt::Message* message = box.oldest_unconfirmed()) {
    if (is_member && oldest == 0 && message->created_at() < now.wall - worker_.config.forward_keep.count())
      worker_.log.mark(marks::old_hint_kept);
    const WallMillis skipped = worker_.broker.time().skipped_since(message->created_at());
    if (is_member && message->created_at() + skipped >= oldest) return;
    box.find_recipients(*message)->target = false;
    box.confirm_oldest();
    discards_.add(broker::Discard::unmet_node);
  }
}

/// Routes are stale when a node fails, and again when it returns. In between, the hints of the first period
/// join the ordinary backlog as far as they fit, so the total stays within twice the limit.
std::size_t HintedHandoff::unrouted_bytes_max(const std::string& node) const {
  const std::size_t bytes = std::max(outboxes_.bytes(node), guaranteed_bytes(node));
  if (std::ranges::count(hint_replay_.stale_routes(), node) != 0) return bytes;
  return bytes - std::min<std::size_t>(bytes, worker_.config.forward_keep_bytes);
}

void HintedHandoff::tick(Now now) {
  for (auto& [node, peer] : peers_) {
    if (peer.unrouted_bytes != 0)
      peer.unrouted_bytes = std::min(peer.unrouted_bytes, unrouted_bytes_max(node));
    peer.slot ? release_confirmed(node, peer) : expire_unsent(node, now);
  }
  const auto has_all = [this](const std::string& node) {
    return !has_link(node) || outboxes_.of(node).oldest_unconfirmed() == nullptr;
  };
  hint_replay_.advance(has_all, now);
  outboxes_.update_rows();
}

std::string_view HintedHandoff::check() const {
  for (const auto& [node, peer] : peers_) {
    if (peer.slot && peer.saved_until > links_.sender(*peer.slot).last_number())
      return "messages count as stored before they are sent";
  }
  for (const auto& [node, box] : outboxes_.all()) {
    if (const std::string_view violated = box.check(has_link(node)); !violated.empty()) return violated;
  }
  return hint_replay_.check();
}

}  // namespace meshmq::node
