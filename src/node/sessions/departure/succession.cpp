#include "node/sessions/departure/succession.hpp"

#include <algorithm>

#include "base/bytes.hpp"
#include "node/contract/peer_frames.hpp"

namespace meshmq::node {

void Succession::announce_leaving(bool leaving) {
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::leaving);
  w.u8(leaving ? 1 : 0);
  for (const std::string& node : cluster_.membership().others()) {
    if (cluster_.has_feature(node, cluster::wire::feature_handover)) (void)cluster_.send_message(node, bytes);
  }
}

void Succession::frame(const std::string& node, std::string_view bytes, Now) {
  leaving_.erase(node);
  if (ByteReader(bytes.substr(1)).u8() != 0) leaving_.insert(node);
}

void Succession::peer(const PeerEvent& event, Now) {
  if (!std::holds_alternative<PeerWent>(event.what)) return;
  leaving_.erase(event.node);
  if (event.node == successor_) reset();
}

std::vector<std::string> Succession::candidates() const {
  std::vector<std::string> nodes = cluster_.available_peers();
  std::erase_if(nodes, [this](const std::string& node) {
    return leaving_.contains(node) || !cluster_.has_feature(node, cluster::wire::feature_handover);
  });
  if (std::ranges::any_of(nodes, has_room)) std::erase_if(nodes, std::not_fn(has_room));
  return nodes;
}

bool Succession::hand_over() {
  const std::vector<std::string> nodes = candidates();
  if (nodes.empty() || !is_needed()) return true;
  if (std::ranges::count(nodes, successor_) != 0) return unanswered_ == 0;
  successor_ = nodes.front();
  unanswered_ = config_.workers;
  tell_workers(ports_, config_.workers, HandOverHints{*cluster_.slot_of(successor_), ++round_});
  return false;
}

}  // namespace meshmq::node
