#include "node/replication/held_back_replicas.hpp"

#include "base/hash.hpp"

namespace meshmq::node {

void HeldBackReplicas::announce() {
  for (const auto& [id, replica] : held_.all()) {
    if (replica.held_back) own_.try_emplace(id, Heads{replica.position});
  }
  if (!own_.empty()) broadcast();
}

bool HeldBackReplicas::withdraw() {
  const auto has_ended = [this](const auto& item) {
    const auto replica = held_.all().find(item.first);
    return replica == held_.all().end() || !replica->second.held_back;
  };
  if (std::erase_if(own_, has_ended) == 0) return false;
  broadcast();
  return true;
}

void HeldBackReplicas::broadcast() {
  replica_wire::HeldBack frame;
  for (const auto& [id, heads] : own_) frame.positions.push_back(heads.position);
  receive(context_.config.name, frame);
  for (const std::string& node : context_.cluster.membership().others()) {
    if (context_.cluster.has_feature(node, cluster::wire::feature_resume)) context_.send(node, frame);
  }
}

bool HeldBackReplicas::receive(const std::string& node, const replica_wire::HeldBack& f) {
  return f.positions.empty() ? all_.erase(node) != 0 : std::exchange(all_[node], f.positions) != f.positions;
}

void HeldBackReplicas::read(ReplicaId id, std::string from) {
  std::string to = ReplicaStore::rows_of(id).from + row_key(broker::RowKind::subscription, 0);
  context_.journal.reads().read(
      {StoreArea::replicas, std::move(from), std::move(to)},
      [this, id](const StorePage& page, Now) { take_page(id, page); },
      [this, id](Now) { take_page(id, {}); });
}

void HeldBackReplicas::take_page(ReplicaId id, const StorePage& page) {
  const auto it = own_.find(id);
  if (it == own_.end()) return;
  for (const StoreChange& row : page.rows) {
    ByteReader head(*row.value);
    if (head.u8() == broker::journal_row_version) it->second.clients.insert(hash_bytes(head.bytes16()));
  }
  if (page.more) return read(id, page.next_key());
  it->second.complete = true;
  answer(it->second);
}

void HeldBackReplicas::want(const std::string& node, const std::string& client_id) {
  for (auto& [id, heads] : own_) {
    // No sooner than the first question: the disk serves no reads while the node is loading.
    if (!heads.complete && heads.wanted.empty())
      read(id, ReplicaStore::rows_of(id).from + row_key(broker::RowKind::head, 0));
    heads.wanted.emplace(node, client_id);
    if (heads.complete) answer(heads);
  }
}

void HeldBackReplicas::answer(Heads& heads) const {
  for (const auto& [node, client_id] : std::exchange(heads.wanted, {})) {
    if (!heads.clients.contains(hash_bytes(client_id))) on_absent(node, {client_id, heads.position});
  }
}

}  // namespace meshmq::node
