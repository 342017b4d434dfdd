#include "node/replication/replica_store.hpp"

namespace meshmq::node {

StoreQuery ReplicaStore::rows_of(ReplicaId id) {
  StoreQuery query{StoreArea::replicas};
  ByteWriter(query.from).u64(id);
  query.to = query.from + '\xFF';
  return query;
}

bool ReplicaStore::load(ReplicaId id, ByteReader& r) {
  StoredReplica replica;
  replica.primary = r.bytes16();
  replica.position = replica_wire::read_position(r);
  replica.cluster = cluster::ClusterId(r.u64());
  replica.included_by = r.u64();
  replica.complete = r.u8() != 0;
  replica.held_back = replica.left_behind = !r.at_end() && r.u8() != 0;
  if (r.ok()) replicas_[id] = std::move(replica);
  return r.ok();
}

void ReplicaStore::write_head(ReplicaId id, StoredReplica& replica) {
  std::string value = broker::new_row_value();
  ByteWriter w(value);
  w.bytes16(replica.primary);
  replica_wire::write_position(w, replica.position);
  w.u64(replica.cluster.value);
  w.u64(replica.included_by);
  w.u8(replica.complete ? 1 : 0);
  w.u8(replica.left_behind ? 1 : 0);
  replica.last_change = context_.journal.writer().write(
      StoreArea::journal, row_key(broker::RowKind::replica, id), std::move(value));
}

void ReplicaStore::loaded(bool damaged) {
  for (auto it = replicas_.begin(); it != replicas_.end();) {
    auto& [id, replica] = *it++;
    if (!replica.complete) {
      erase(id);
    } else if (damaged) {
      replica.position = {replica.position.log, replica.position.term - 1, 0};
      write_head(id, replica);
    }
  }
}

void ReplicaStore::handle(const std::string& node, std::uint64_t incarnation, const replica_wire::Rows& f) {
  if (f.number <= 1)
    replicas_.try_emplace(f.replica,
                          StoredReplica{{node, {}, ReplicaInfo::State::streaming, true, incarnation}});
  const auto it = replicas_.find(f.replica);
  if (it == replicas_.end() || it->second.state != ReplicaInfo::State::streaming ||
      it->second.primary != node)
    return;
  StoredReplica& replica = it->second;
  replica.pieces += f.rows;
  if (f.number == 0 && context_.cluster.has_feature(node, cluster::wire::feature_byte_budget))
    context_.send(node, replica_wire::Replicated{f.replica, 0});
  if (f.number == 0) return;
  const std::size_t bytes = replica.pieces.size();
  auto rows = replica_wire::read_rows(std::exchange(replica.pieces, {}));
  if (!rows || f.number != replica.received + 1) return detach(node, f.replica);
  StoreWriter& writer = context_.journal.writer();
  const std::string prefix = rows_of(f.replica).from;
  for (StoreChange& row : *rows) {
    reuse_.note_change(f.replica, row.key);
    checks_.note_change(f.replica, row.key);
    row.value ? writer.write(row.area, prefix + row.key, std::move(*row.value))
              : writer.erase(row.area, prefix + row.key);
  }
  if (replica.exact != f.complete || (f.complete && !replica.complete)) context_.changed = true;
  // One that catches up stays usable, but its primary commits without it.
  replica.complete = replica.complete || f.complete;
  replica.exact = f.complete;
  replica.position = f.position;
  replica.cluster = context_.cluster.membership().id();
  replica.received = f.number;
  write_head(f.replica, replica);
  unwritten_.emplace_back(replica.last_change, bytes);
  unwritten_bytes_ += bytes;
}

void ReplicaStore::handle(const std::string& node, std::uint64_t incarnation, const replica_wire::Resume& f) {
  const auto can_resume = [&](const StoredReplica& replica) {
    return replica.primary == node && replica.included_by == incarnation &&
           replica.state == ReplicaInfo::State::detached && replica.complete && !replica.damaged &&
           replica.cluster == context_.cluster.membership().id();
  };
  const auto it = replicas_.find(f.replica);
  if (it == replicas_.end() || !can_resume(it->second) || context_.journal.reads().found_damage())
    return context_.send(node, replica_wire::Position{f.replica, f.number});
  StoredReplica& replica = it->second;
  replica.state = ReplicaInfo::State::streaming;
  replica.received = replica.answered = f.number;
  replica.held_back = replica.left_behind = false;
  context_.changed = true;
  context_.send(node, replica_wire::Position{f.replica, f.number, replica.position});
}

void ReplicaStore::handle(const std::string& node, const replica_wire::PageOffer& f) {
  const auto it = replicas_.find(f.replica);
  const bool is_being_built = it != replicas_.end() && it->second.primary == node && !it->second.complete;
  for (const auto& [id, older] : replicas_) {
    if (is_being_built && older.primary == node && older.complete && !older.damaged)
      return reuse_.begin(node, f, id);
  }
  context_.send(node, replica_wire::PageReused{f.replica});
}

void ReplicaStore::primary_reported(const std::string& node) {
  for (auto& [id, replica] : replicas_) {
    if (replica.primary == node) replica.awaits_report = false;
  }
}

void ReplicaStore::handle(const std::string& node, replica_wire::Sums sums, Now now) {
  std::string prefix = rows_of(sums.replica).from;
  checks_.begin(node, std::move(sums), std::move(prefix), now);
}

void ReplicaStore::answer(ReplicaId id, StoredReplica& replica) {
  if (unwritten_bytes_ <= unwritten_bytes_max &&
      std::exchange(replica.answered, replica.received) != replica.received)
    context_.send(replica.primary, replica_wire::Replicated{id, replica.received});
}

void ReplicaStore::detach(const std::string& node, ReplicaId id) {
  for (auto it = replicas_.begin(); it != replicas_.end();) {
    auto& [number, replica] = *it++;
    if (replica.primary != node || replica.state != ReplicaInfo::State::streaming ||
        (id != 0 && id != number))
      continue;
    answer(number, replica);
    replica.state = ReplicaInfo::State::detached;
    replica.pieces = {};
    replica.awaits_report = id != 0;
    context_.changed = true;
    if (!replica.complete) erase(number);
  }
}

void ReplicaStore::mark_left_behind(ReplicaId id) {
  StoredReplica& replica = replicas_.at(id);
  if (!std::exchange(replica.left_behind, true)) write_head(id, replica);
}

void ReplicaStore::erase(ReplicaId id) {
  StoredReplica& replica = replicas_.at(id);
  replica.complete = false;
  write_head(id, replica);
  erasing_.push_back({id, rows_of(id), replica.last_change});
  erasing_.back().rest.keys_only = true;
  reuse_.cancel(id);
  replicas_.erase(id);
  context_.changed = true;
}

void ReplicaStore::erase_page() {
  erasing_.front().after_change = UINT64_MAX;
  const auto on_page = [this](const StorePage& page, Now) {
    StoreWriter& writer = context_.journal.writer();
    Erasing& first = erasing_.front();
    for (const StoreChange& row : page.rows) first.after_change = writer.erase(StoreArea::replicas, row.key);
    if (page.more) {
      first.rest.from = page.next_key();
      return;
    }
    writer.erase(StoreArea::journal, row_key(broker::RowKind::replica, first.id));
    erasing_.pop_front();
  };
  // The head stays, marked incomplete: the next start repairs the store and erases the rest.
  const auto on_damage = [this](Now) { erasing_.pop_front(); };
  context_.journal.reads().read(erasing_.front().rest, on_page, on_damage);
}

void ReplicaStore::advance(Now now) {
  checks_.advance(now);
  const std::uint64_t durable = context_.journal.writer().durable();
  for (; !unwritten_.empty() && unwritten_.front().first <= durable; unwritten_.pop_front())
    unwritten_bytes_ -= unwritten_.front().second;
  for (auto& [id, replica] : replicas_) answer(id, replica);
  if (!erasing_.empty() && erasing_.front().after_change <= durable) erase_page();
}

}  // namespace meshmq::node
