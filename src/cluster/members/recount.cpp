#include "cluster/members/recount.hpp"

namespace meshmq::cluster {

std::optional<wire::VerifyReply> Recount::advance() {
  Budget budget(Budget::scan_slice);
  if (!owned_) {
    if (!world_.shared_sync.count(reply_, next_shared_, budget)) return std::nullopt;
    owned_ = world_.replicator.scan();
    at_start_ = positions();
    // Their rows are compared like those that change during the scan.
    std::erase_if(at_start_,
                  [this](const auto& item) { return world_.replicator.has_stale_rows(item.first); });
  }
  const auto add = [this](const Replicator::TableRow& row) {
    wire::TableSum& sum = sums_[row.second.owner][row.first];
    ++sum.rows;
    sum.digest ^= row.second.digest;
  };
  if (!owned_->advance(budget, add)) return std::nullopt;
  reply_.records = world_.membership.records();
  add_owners();
  return std::move(reply_);
}

Recount::Positions Recount::positions() const {
  Positions result;
  result[world_.settings.self] = {.incarnation = world_.settings.incarnation,
                                  .seq = world_.replicator.last()};
  for (const auto& [node, peer] : world_.peers) {
    if (peer.is_up()) result[node] = world_.replicator.position_of(node);
  }
  return result;
}

void Recount::add_owners() {
  const std::string& self = world_.settings.self;
  reply_.owners = positions();
  for (const auto& [slot, sums] : sums_) {
    const auto owner = reply_.owners.find(slot == own_slot ? self : world_.names_by_slot.at(slot.value));
    if (owner != reply_.owners.end()) owner->second.sums = sums;
  }
  for (auto& [node, state] : reply_.owners) {
    const wire::OwnerState& before = at_start_[node];
    if (before.incarnation != state.incarnation || before.seq != state.seq)
      state.sums = node == self ? world_.replicator.own_sums() : world_.replicator.sums_of(node);
  }
}

}  // namespace meshmq::cluster
