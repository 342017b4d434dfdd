#include "node/forwarding/late_messages.hpp"

#include <algorithm>

#include "broker/journal/session_journal.hpp"
#include "broker/transfer/session_transfer.hpp"

namespace meshmq::node {

namespace {

constexpr std::size_t offer_bytes = 256 * 1024;

bool is_among(const std::string& node, const std::vector<std::string>& nodes) {
  return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

}  // namespace

void LateMessages::add(broker::JournalParcel parcel) {
  Box& box = boxes_[parcel.node];
  if (parcel.row == 0) parcel.row = worker_.broker.journal().write(broker::RowKind::late, late_value(parcel));
  box.ids.insert(parcel.message->id());
  box.bytes += parcel.message->footprint();
  box.parcels.push_back(std::move(parcel));
}

void LateMessages::restore(std::vector<broker::JournalParcel> parcels) {
  for (broker::JournalParcel& parcel : parcels) add(std::move(parcel));
}

bool LateMessages::keep(const std::string& node, const mqtt::MessagePtr& message) {
  const Whereabouts& known = *whereabouts_;
  if (!known.any_durable || (known.complete && is_among(node, known.woken))) return false;
  const Box& box = boxes_[node];
  if (box.bytes >= worker_.config.forward_keep_bytes) return false;
  if (!box.ids.contains(message->id())) add({0, node, message});
  return true;
}

void LateMessages::erase_first(Box& box) {
  const broker::JournalParcel& first = box.parcels.front();
  worker_.broker.journal().erase(broker::RowKind::late, first.row);
  box.ids.erase(first.message->id());
  box.bytes -= first.message->footprint();
  box.offered -= box.offered == 0 ? 0 : 1;
  box.parcels.pop_front();
}

void LateMessages::set_whereabouts(std::shared_ptr<const Whereabouts> whereabouts) {
  whereabouts_ = std::move(whereabouts);
  last_offers_.clear();
  for (auto& [node, box] : boxes_) box.offered = 0;
}

bool LateMessages::all_have_kept() const {
  return unkept_here_ == 0 && std::all_of(last_offers_.begin(), last_offers_.end(), [this](const auto& last) {
           return links_.usable(last.first) && last.second < links_.sender(last.first).first_unacknowledged();
         });
}

void LateMessages::advance(const std::function<bool(const std::string&)>& has_all, Now now) {
  if (boxes_.empty()) return;
  const Whereabouts& known = *whereabouts_;
  const bool done = known.complete && all_have_kept();
  const WallMillis oldest = now.wall - worker_.config.forward_keep.count();
  for (auto& [node, box] : boxes_) {
    while (done && box.offered != 0) erase_first(box);
    while (!box.parcels.empty() && box.parcels.front().message->created_at() < oldest) erase_first(box);
    const bool sessions_run =
        is_among(node, known.woken) || (!is_among(node, known.missing) && has_all(node));
    while (sessions_run && box.offered < box.parcels.size()) offer(box, now);
  }
  std::erase_if(boxes_, [](const auto& item) { return item.second.parcels.empty(); });
}

void LateMessages::offer(Box& box, Now now) {
  std::string payload;
  ByteWriter w(payload);
  w.u64(static_cast<std::uint64_t>(now.wall));
  for (; box.offered < box.parcels.size() && payload.size() < offer_bytes; ++box.offered)
    w.bytes32(late_value(box.parcels[box.offered]));
  const Parcel parcel{mqtt::Message::make(
      {.topic = late_topic, .payload = payload, .qos = mqtt::QoS::at_least_once, .created_at = now.wall})};
  for (const Slot slot : whereabouts_->audience) {
    last_offers_[slot] = UINT64_MAX;
    if (!links_.usable(slot)) continue;
    links_.forward(slot, parcel, 0, now);
    last_offers_[slot] = links_.sender(slot).last_number();
  }
  if (deliver_here_(parcel)) ++unkept_here_;
}

void LateMessages::take(const mqtt::Message& wrapped, Now now) {
  ByteReader all(wrapped.payload());
  const WallMillis clock_ahead = wrapped.created_at() - all.time();
  while (all.ok() && !all.at_end()) {
    ByteReader r(all.bytes32());
    if (r.u8() != broker::journal_row_version) return;
    const std::string_view node = r.bytes16();
    const bool for_residents = r.u8() != 0;
    if (const auto message = mqtt::Message::decode(r.rest(), clock_ahead))
      worker_.broker.transfer().follow({0, std::string(node), *message, for_residents}, now);
  }
}

}  // namespace meshmq::node
