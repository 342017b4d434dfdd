#include "node/sessions/moves/move_preparation.hpp"

#include <utility>

namespace meshmq::node {

void MovePreparation::send(const std::string& node, PeerFrame kind, std::uint64_t request,
                           std::string_view rest) {
  std::string bytes;
  ByteWriter w(bytes);
  write(w, kind);
  w.u64(request);
  w.bytes(rest);
  (void)ports_.send_to_peer(node, std::move(bytes));
}

void MovePreparation::begin(const std::string& node, const wire::TakeOver& request,
                            std::function<void()> done) {
  pending_[request.request] = {node, request, std::move(done)};
  send(node, PeerFrame::prepare, request.request, request.client_id);
}

bool MovePreparation::frame(const std::string& node, std::string_view bytes) {
  ByteReader r(bytes);
  const PeerFrame kind = read_frame(r);
  if (kind != PeerFrame::prepare && kind != PeerFrame::prepared) return false;
  const std::uint64_t number = r.u64();
  const std::string rest(r.rest());
  if (kind == PeerFrame::prepare) {
    ports_.to_home(rest, DescribeSession{rest, node, number});
  } else if (const auto it = pending_.find(number); it != pending_.end() && it->second.node == node) {
    const wire::TakeOver& request = it->second.request;
    ports_.to_home(request.client_id,
                   ExpectSession{request.client_id, number, request.clean_start ? "" : rest});
  }
  return true;
}

void MovePreparation::handle(const SessionDescribed& m) {
  send(m.node, PeerFrame::prepared, m.request, m.subscriptions);
}

void MovePreparation::handle(const SessionExpected& m) {
  if (const auto prepared = pending_.extract(m.request)) prepared.mapped().done();
}

void MovePreparation::peer_down(const std::string& node) {
  std::erase_if(pending_, [&](const auto& item) { return item.second.node == node; });
}

}  // namespace meshmq::node
