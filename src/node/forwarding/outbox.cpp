#include "node/forwarding/outbox.hpp"

#include <algorithm>

#include "broker/journal/session_journal.hpp"
#include "node/contract/parcel_wire.hpp"

namespace meshmq::node {

bool Outbox::enabled() const {
  return worker_.broker.journal().begun() &&
         worker_.config.broker.in_any_zone([](const broker::Config& zone) { return zone.durable_sessions; });
}

broker::RowNumber Outbox::write(const std::string& node, const mqtt::Message& message) {
  std::string encoded;
  message.encode(encoded);
  return worker_.broker.journal().write(broker::RowKind::outbox, broker::outbox_value(node, encoded));
}

void Outbox::erase(broker::RowNumber row) {
  worker_.broker.journal().erase(broker::RowKind::outbox, row);
}

void Outbox::restore(std::vector<broker::JournalParcel> parcels, Now now) {
  for (broker::JournalParcel& parcel : parcels) {
    Box& box = boxes_[parcel.node];
    box.unsent_bytes += parcel.message->footprint();
    box.unsent.emplace_back(parcel.row, std::move(parcel.message));
  }
  tick(now);
}

void Outbox::peer_up(const PeerUp& peer, Now now) {
  Box& box = boxes_[peer.node];
  box.slot = peer.slot;
  box.unsent_bytes = 0;
  for (const auto& [row, message] : std::exchange(box.unsent, {})) {
    links_.forward(peer.slot, {message}, 0, now);
    box.saved_until = links_.sender(peer.slot).last_number();
    box.saved.emplace_back(box.saved_until, row);
  }
}

void Outbox::peer_gone(Slot slot) {
  std::erase_if(boxes_, [&](const auto& item) {
    if (item.second.slot != slot) return false;
    for (const auto& [number, row] : item.second.saved) erase(row);
    return true;
  });
}

bool Outbox::save(const std::string& node, Box& box) {
  if (!enabled()) return false;
  const cluster::ForwardSender& sender = links_.sender(*box.slot);
  sender.for_each_unacknowledged(box.saved_until, [&](std::uint64_t number, const auto& kept) {
    // What is for a group goes to another member when its node is down.
    const Parcel parcel{kept.message, decode_picks(kept.picks)};
    if (!parcel.message || !parcel.ordinary() || LateMessages::are_in(*parcel.message)) return;
    late_.keep(node, parcel.message);
    box.saved.emplace_back(number, write(node, *parcel.message));
  });
  box.saved_until = sender.last_number();
  return !box.saved.empty();
}

bool Outbox::save(Slot slot) {
  for (auto& [node, box] : boxes_) {
    if (box.slot == slot) return save(node, box);
  }
  return false;
}

bool Outbox::save_overdue(Now now) {
  bool saved = false;
  for (auto& [node, box] : boxes_) {
    const auto oldest = box.slot ? links_.sender(*box.slot).oldest_unacknowledged() : std::nullopt;
    if (oldest && *oldest + worker_.config.forward_ack_wait <= now.mono && save(node, box)) saved = true;
  }
  return saved;
}

void Outbox::save_for_unsure(const std::vector<std::string>& unsure_before) {
  for (auto& [node, box] : boxes_) {
    const bool is_news =
        std::ranges::count(late_.unsure(), node) != 0 && std::ranges::count(unsure_before, node) == 0;
    if (is_news && box.slot && !links_.sender(*box.slot).ready()) save(node, box);
  }
}

bool Outbox::keep_for_unmet(const mqtt::MessagePtr& message, const cluster::RouteMatch& match, Now now) {
  if (!enabled()) return false;
  bool saved = false;
  for (const std::string& node : late_.unsure()) {
    if (late_.keep(node, message)) saved = true;
  }
  for (const std::string& node : unmet_) {
    if (keep_unrouted(node, message, match, now)) saved = true;
  }
  for (const std::string& node : late_.unheard()) {
    if (std::ranges::count(unmet_, node) == 0 && keep_unrouted(node, message, match, now)) saved = true;
  }
  return saved;
}

bool Outbox::keep_unrouted(const std::string& node, const mqtt::MessagePtr& message,
                           const cluster::RouteMatch& match, Now now) {
  const bool late = late_.keep(node, message);
  Box& box = boxes_[node];
  if (!box.slot) return keep_unsent(node, box, message) || late;
  const bool routed = match.slots.contains(*box.slot) || match.away.contains(*box.slot);
  return (!routed && links_.keep(*box.slot, {message}, now) && save(node, box)) || late;
}

bool Outbox::keep_unsent(const std::string& node, Box& box, const mqtt::MessagePtr& message) {
  if (box.unsent_bytes >= worker_.config.forward_keep_bytes) {
    if (dropped_++ == 0)
      worker_.log.warning(
          "{} has not been met, and cluster.forward_keep_bytes wait for it: further messages are dropped",
          node);
    return false;
  }
  box.unsent.emplace_back(write(node, *message), message);
  box.unsent_bytes += message->footprint();
  return true;
}

void Outbox::tick(Now now) {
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
  late_.advance(
      [this](const std::string& node) { return !boxes_.contains(node) || boxes_[node].saved.empty(); }, now);
}

}  // namespace meshmq::node
