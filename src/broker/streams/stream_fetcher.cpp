#include "broker/streams/stream_fetcher.hpp"

#include <utility>

namespace meshmq::broker {

StreamFetcher::StreamFetcher(StreamPort& port, ReaderId id, std::string lane, std::string filter,
                             StreamTime since, std::optional<StreamTime> until)
    : port_(port), id_(id), lane_(std::move(lane)), fetch_{.filter = std::move(filter), .until = until} {
  fetch_.position.after = since == 0 || since == stream_end ? since : since - 1;
}

void StreamFetcher::request(PageSize room, Now now) {
  if (std::exchange(is_requested_, true) && (room.messages == 0 || fetch_.room.messages != 0)) return;
  fetch_.room = room;
  send(now);
}

void StreamFetcher::send(Now now) {
  if (!owner_) {
    owner_ = port_.locate(lane_, attempts_++);
    heard_at_ = now.mono;
  }
  sent_at_ = now.mono;
  if (owner_) port_.send({*owner_, lane_, id_, sequence_, fetch_}, now);
}

StreamPage* StreamFetcher::accept(StreamSignal& signal, Now now) {
  auto* page = std::get_if<StreamPage>(&signal.what);
  if (page == nullptr || signal.sequence != sequence_) return nullptr;
  if (page->status == StreamPage::Status::not_here) {
    node_down(signal.peer.node);
    return nullptr;
  }
  heard_at_ = now.mono;
  fetch_.position = page->position;
  ++sequence_;
  is_requested_ = false;
  return page;
}

void StreamFetcher::detach(Now now) {
  if (owner_) port_.send({*owner_, lane_, id_, sequence_, StreamDetach{}}, now);
}

void StreamFetcher::node_down(std::uint16_t node) {
  if (owner_ && owner_->node == node) owner_.reset();
}

void StreamFetcher::tick(Now now) {
  constexpr Duration heartbeat = std::chrono::seconds(1);
  if (heard_at_ + 5 * heartbeat <= now.mono) owner_.reset();
  if (!owner_ || sent_at_ + heartbeat <= now.mono) send(now);
}

}  // namespace meshmq::broker
