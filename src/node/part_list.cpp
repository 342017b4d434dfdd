#include "node/part_list.hpp"

#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "base/assert.hpp"
#include "node/contract/peer_frames.hpp"

namespace meshmq::node {

PartList::PartList(std::vector<ControlPart*> parts, Logger log) : parts_(std::move(parts)), log_(log) {
  for (ControlPart* part : parts_) {
    if (part->frames() == FrameOwner::nobody) continue;
    const bool is_new = owners_.emplace(part->frames(), part).second;
    MESHMQ_ASSERT(is_new, "each frame type has only one handler");
  }
  for (const FrameRow& row : peer_frames)
    MESHMQ_ASSERT(owners_.contains(row.owner), "every frame type has a handler");
}

void PartList::pass_on(const PeerEvent& event, Now now) const {
  if (const auto* message = std::get_if<PeerMessage>(&event.what)) {
    return pass_on_frame(event.node, message->bytes, now);
  }
  for (ControlPart* part : parts_) part->peer(event, now);
}

void PartList::pass_on_frame(const std::string& node, std::string_view bytes, Now now) const {
  const auto owner = owners_.find(owner_of(bytes));
  if (owner != owners_.end()) return owner->second->frame(node, bytes, now);
  const int kind = bytes.empty() ? -1 : static_cast<unsigned char>(bytes.front());
  log_.warning("From {}: frame of unknown kind {}", node, kind);
}

void PartList::tick(Now now) const {
  for (ControlPart* part : parts_) part->tick(now);
}

void PartList::write_rows(Now now) const {
  for (ControlPart* part : parts_) part->write_rows(now);
}

bool PartList::answer_waiting(Now now) const {
  bool again = false;
  for (ControlPart* part : parts_) again = part->answer_waiting(now) || again;
  return again;
}

}  // namespace meshmq::node
