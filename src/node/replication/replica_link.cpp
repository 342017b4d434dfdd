#include "node/replication/replica_link.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::node {

ReplicaLink::ReplicaLink(ReplicationContext& context, std::string node)
    : context_(context),
      node_(std::move(node)),
      paced_(context.cluster.has_feature(node_, cluster::wire::feature_byte_budget)),
      budget_(context.config.broker.paging.link_bytes) {}

void ReplicaLink::send_rows(replica_wire::Rows rows, Now now) {
  if (unsent_.empty() && send_pieces(rows, now)) return;
  std::string rest(std::exchange(rows.rows, {}));
  unsent_.push_back({std::move(rest), rows});
}

bool ReplicaLink::send_pieces(replica_wire::Rows& rows, Now now) {
  cluster::FlowControl& flow = context_.cluster.flow();
  while (budget_.room(now.mono) != 0) {
    const std::size_t piece_bytes = std::min(context_.config.broker.paging.link_bytes / 2,
                                             flow.piece_bytes(node_, cluster::Flow::replica));
    if (piece_bytes == 0) break;
    const bool is_last = rows.rows.size() <= piece_bytes;
    std::string frame = replica_wire::encode(
        is_last ? rows
                : replica_wire::Rows{.replica = rows.replica, .rows = rows.rows.substr(0, piece_bytes)});
    const std::size_t bytes = frame.size();
    if (paced_) {
      budget_.charge(bytes);
      unconfirmed_.push_back({is_last ? rows.number : 0, bytes});
    }
    (void)context_.cluster.send_message(node_, std::move(frame));
    flow.charge(node_, cluster::Flow::replica, bytes);
    if (is_last) return true;
    rows.rows.remove_prefix(piece_bytes);
  }
  return false;
}

void ReplicaLink::send_behind_rows(const replica_wire::Frame& frame) {
  unsent_.empty() ? context_.send(node_, frame) : unsent_.push_back({replica_wire::encode(frame)});
}

void ReplicaLink::confirm(std::uint64_t number, Now now) {
  // The confirmation of a piece can overtake that of earlier rows.
  const auto last = std::ranges::find(unconfirmed_, number, &Unconfirmed::number);
  if (last == unconfirmed_.end()) return;
  for (auto it = unconfirmed_.begin(); it <= last; ++it) budget_.confirm(it->bytes, now.mono);
  unconfirmed_.erase(unconfirmed_.begin(), last + 1);
  confirmed_at_ = now.mono;
  flush(now);
}

void ReplicaLink::flush(Now now) {
  for (; !unsent_.empty() && budget_.room(now.mono) != 0; unsent_.pop_front()) {
    Unsent& next = unsent_.front();
    if (!next.head) {
      (void)context_.cluster.send_message(node_, std::move(next.bytes));
      continue;
    }
    replica_wire::Rows rest = *next.head;
    rest.rows = std::string_view(next.bytes).substr(next.sent);
    if (send_pieces(rest, now)) continue;
    next.sent = next.bytes.size() - rest.rows.size();
    return;
  }
}

}  // namespace meshmq::node
