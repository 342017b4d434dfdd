#include "node/sessions/store/space_reports.hpp"

#include <utility>

#include "node/contract/peer_frames.hpp"

namespace meshmq::node {

void SpaceReports::announce(FreeSpace own) {
  if (!own.differs_from(told_)) return;
  told_ = own;
  for (const std::string& node : cluster_.membership().others()) tell(node);
}

void SpaceReports::tell(const std::string& node) {
  if (!cluster_.has_feature(node, cluster::wire::feature_free_space)) return;
  std::string bytes;
  ByteWriter w(bytes);
  write(w, PeerFrame::free_space);
  w.u64(told_.bytes);
  w.u8(told_.has_reserve ? 1 : 0);
  (void)cluster_.send_message(node, std::move(bytes));
}

void SpaceReports::receive(const std::string& node, std::string_view frame) {
  ByteReader r(frame.substr(1));
  const FreeSpace space{r.u64(), r.u8() != 0};
  if (r.ok()) peers_[node] = space;
}

void SpaceReports::peer(const PeerEvent& event) {
  if (std::holds_alternative<PeerWent>(event.what)) peers_.erase(event.node);
  if (std::holds_alternative<PeerCame>(event.what) && told_.differs_from({})) tell(event.node);
}

}  // namespace meshmq::node
