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
  const std::size_t piece_bytes = context_.config.broker.paging.link_bytes / 2;
  for (; rows.rows.size() > piece_bytes; rows.rows.remove_prefix(piece_bytes))
    unsent_.push_back({replica_wire::encode(replica_wire::Rows{.replica = rows.replica,
                                                               .rows = rows.rows.substr(0, piece_bytes)}),
                       0, true});
  unsent_.push_back({replica_wire::encode(rows), rows.number, true});
  flush(now);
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
    if (paced_ && next.is_rows) {
      budget_.charge(next.frame.size());
      unconfirmed_.push_back({next.number, next.frame.size()});
    }
    (void)context_.cluster.send_message(node_, std::move(next.frame));
  }
}

}  // namespace meshmq::node
