#include "cluster/replication/replicator.hpp"

#include <algorithm>
#include <boost/container/static_vector.hpp>
#include <utility>
#include <vector>

namespace meshmq::cluster {

namespace {

constexpr std::size_t entries_per_append_max = 4000;
constexpr std::size_t append_bytes_max = 1024 * 1024;

}  // namespace

Replicator::Replicator(std::uint64_t incarnation, std::uint32_t own_slots, std::size_t log_entries_max,
                       RouteWriter& routes, ClientRows& clients, SharedRows& shared, const Clocks& clocks,
                       ClusterPorts& ports, FlowControl& flow, Logger log)
    : incarnation_(incarnation),
      log_(log_entries_max),
      routes_(routes),
      clients_(clients),
      route_rows_(routes, own_slots),
      session_rows_(clients),
      group_rows_(routes, own_slots),
      tables_{{LogEntry::Table::routes, &route_rows_},
              {LogEntry::Table::clients, &session_rows_},
              {LogEntry::Table::groups, &group_rows_}},
      shared_(shared),
      clocks_(clocks),
      ports_(ports),
      flow_(flow),
      logger_(log) {}

void Replicator::send(const std::string& node, const wire::Frame& frame) {
  std::string bytes = wire::encode(frame);
  bytes_sent_ += bytes.size();
  ports_.send(node, std::move(bytes));
}

Replicator::Peer* Replicator::find_up(const std::string& node) {
  const auto it = peers_.find(node);
  return it != peers_.end() && it->second.up ? &it->second : nullptr;
}

// ---------------------------------------------------------------- own rows

void Replicator::count(wire::TableSums& sums, LogEntry::Table table, RowChange change) {
  if (change.nothing()) return;
  routes_changed_ = routes_changed_ || change.routes;
  wire::TableSum& sum = sums[table];
  sum.rows += static_cast<std::uint64_t>(change.rows);
  sum.digest ^= change.digest;
}

std::uint64_t Replicator::append(const LogEntry& entry, RowChange change) {
  count(own_sums_, entry.table, change);
  if (next_snapshot_) next_snapshot_->note(entry);
  return log_.append(entry);
}

std::uint64_t Replicator::write(const LogEntry& entry) {
  const RowChange change = tables_.at(entry.table)->apply({own_slot, {}}, entry.add, entry.key, entry.value);
  return change.nothing() ? log_.last() : append(entry, change);
}

std::uint64_t Replicator::append_route(std::string_view filter, bool add) {
  return append({.table = LogEntry::Table::routes, .add = add, .key = std::string(filter), .value = {}},
                RouteRows::change(filter, add));
}

std::uint64_t Replicator::set_client(ClientKey key, const ClientRow& row) {
  const RowChange change = session_rows_.set(own_slot, key, row);
  return append({.table = LogEntry::Table::clients,
                 .add = true,
                 .key = SessionRows::key_of(key),
                 .value = SessionRows::value_of(row)},
                change);
}

void Replicator::erase_client(ClientKey key) {
  const RowChange change = session_rows_.erase(own_slot, key);
  if (change.nothing()) return;
  append({.table = LogEntry::Table::clients, .add = false, .key = SessionRows::key_of(key), .value = {}},
         change);
}

std::uint64_t Replicator::append_group(std::string_view group, topic::GroupWeight before,
                                       topic::GroupWeight now) {
  return append({.table = LogEntry::Table::groups,
                 .add = now.total != 0,
                 .key = std::string(group),
                 .value = GroupRows::value_of(now)},
                GroupRows::change(group, before, now));
}

std::uint64_t Replicator::append_shared(std::string_view key, RowStamp stamp, std::string_view value) {
  std::string stamped;
  ByteWriter w(stamped);
  wire::write(w, stamp);
  w.bytes(value);
  return log_.append(
      {.table = LogEntry::Table::shared, .add = true, .key = std::string(key), .value = std::move(stamped)});
}

bool Replicator::is_late(const std::string& node) const {
  const auto it = peers_.find(node);
  return it != peers_.end() && it->second.out.acknowledged < it->second.out.given_up;
}

std::uint64_t Replicator::acknowledged_by_all() const {
  std::uint64_t least = log_.last();
  for (const auto& [node, peer] : peers_) {
    const bool late = peer.out.acknowledged < peer.out.given_up;
    if (peer.up && !late) least = std::min(least, peer.out.acknowledged);
  }
  return least;
}

void Replicator::give_up(std::uint64_t entry) {
  for (auto& [node, peer] : peers_) {
    if (peer.out.acknowledged < entry) peer.out.given_up = std::max(peer.out.given_up, entry);
  }
}

Replicator::Copy Replicator::copy_of(std::uint64_t entry) const {
  Copy best = Copy::nowhere;
  for (const auto& [node, peer] : peers_) {
    if (!peer.up) continue;
    const bool skipped = peer.deferred.was_skipped(entry);
    if (!skipped && entry <= peer.out.acknowledged && entry < peer.deferred.first_unconfirmed())
      return Copy::made;
    if (peer.out.acknowledged < peer.out.given_up) continue;
    best = std::min(best, skipped && peer.out.streaming ? Copy::skipped : Copy::pending);
  }
  return best;
}

std::optional<std::uint64_t> Replicator::repeat(std::uint64_t entry) {
  if (!log_.holds_after(entry - 1)) return std::nullopt;
  const LogEntry row = log_.at(entry);
  return row.table == LogEntry::Table::shared ? std::optional(log_.append(row)) : std::nullopt;
}

bool Replicator::has_deferred_rows(std::uint64_t entry, bool even_if_stalled) const {
  return std::ranges::any_of(peers_, [&](const auto& item) {
    return item.second.deferred.first_unconfirmed() <= entry &&
           (even_if_stalled || !flow_.is_stalled(item.first));
  });
}

bool Replicator::is_congested() const {
  return std::ranges::any_of(peers_, [this](const auto& item) {
    const std::size_t bytes = item.second.deferred.bytes();
    return bytes > FlowControl::piece_bytes_max && bytes > flow_.limit(item.first) &&
           !flow_.is_stalled(item.first);
  });
}

// ---------------------------------------------------------------- peers

std::vector<std::string> Replicator::late_peers() const {
  std::vector<std::string> nodes;
  for (const auto& [node, peer] : peers_) {
    if (peer.up && peer.out.acknowledged < peer.out.given_up) nodes.push_back(node);
  }
  return nodes;
}

void Replicator::peer_up(const std::string& node, Slot slot, Now now) {
  const auto [it, is_new] = peers_.try_emplace(node, flow_, node);
  Peer& peer = it->second;
  if (is_new) peer.deferred.skip_through(log_.last());
  peer.slot = slot;
  peer.up = true;
  peer.out = {};
  if (forgotten_.remove_if([slot](const StaleRows& rows) { return rows.slot() == slot; }) != 0) {
    peer.in.has_leftovers = true;
    clients_.set_hidden(slot, false);
  }
  cancel_snapshot(peer.in);
  peer.in.sync_requested = false;
  request_sync(node, peer, peer.in.incarnation);
  if (next_digest_ < now.mono) next_digest_ = now.mono + digest_interval;
}

void Replicator::peer_down(const std::string& node) {
  const auto it = peers_.find(node);
  if (it == peers_.end()) return;
  it->second.up = false;
  it->second.out = {};
  cancel_snapshot(it->second.in);
  it->second.in.ack.reset();
  it->second.in.held_acks.clear();
  it->second.in.ack_follows_rows = false;
  it->second.deferred.clear();
}

void Replicator::cancel_snapshot(Incoming& in) {
  if (!std::exchange(in.snapshot, false) || !in.stale) return;
  // Only another snapshot can tell which rows are stale.
  in.stale.reset();
  in.has_leftovers = true;
  in.incarnation = 0;
}

bool Replicator::erase_stale_rows() {
  bool left = false;
  const auto erase = [&](StaleRows& rows) {
    Budget budget(Budget::scan_slice);
    const bool done = rows.erase(budget);
    routes_changed_ = true;
    left = left || !done;
    return done;
  };
  for (auto& [node, peer] : peers_) {
    if (peer.in.stale && !peer.in.snapshot && erase(*peer.in.stale)) peer.in.stale.reset();
  }
  while (!forgotten_.empty() && erase(forgotten_.front())) {
    const Slot slot = forgotten_.front().slot();
    forgotten_.pop_front();
    if (std::ranges::count(forgotten_, slot, &StaleRows::slot) == 0) clients_.set_hidden(slot, false);
  }
  return left;
}

void Replicator::forget(const std::string& node) {
  const auto it = peers_.find(node);
  if (it == peers_.end()) return;
  const RowOwner owner{it->second.slot, node};
  // Groups go first, because messages wait for them. The routes of a node without a link have no effect.
  StaleRows& first = forgotten_.emplace_front(owner, 0);
  StaleRows& last = forgotten_.emplace_back(owner, 0);
  for (const auto& [id, table] : tables_) {
    const bool can_wait = id == LogEntry::Table::routes || id == LogEntry::Table::clients;
    (can_wait ? last : first).add_table(id, *table);
  }
  clients_.set_hidden(owner.slot, true);
  it->second.in.stale.reset();
  erase_stale_rows();
  peers_.erase(it);
}

bool Replicator::in_sync_with(const std::string& node) const {
  const auto it = peers_.find(node);
  if (it == peers_.end() || !it->second.up) return false;
  const Peer& peer = it->second;
  return !peer.in.sync_requested && !peer.in.snapshot && !peer.in.stale && peer.out.streaming &&
         peer.out.acknowledged >= peer.out.goal;
}

void Replicator::request_sync(const std::string& node, Peer& peer, std::uint64_t incarnation) {
  if (peer.in.sync_requested) return;
  peer.in.sync_requested = true;
  send(node, wire::SyncRequest{incarnation, peer.in.applied});
}

// ---------------------------------------------------------------- receiving a peer's log

void Replicator::apply(Peer& peer, const std::string& node, const LogEntry& entry) {
  if (entry.table == LogEntry::Table::shared) {
    ByteReader r(entry.value);
    const RowStamp stamp = wire::read_row_stamp(r);
    if (r.ok() && take_row(shared_, entry.key, stamp, r.rest(), clocks_.ahead_of(node)))
      ++shared_rows_changed_;
    return;
  }
  // Entries of a later version's tables only advance the position.
  const auto table = tables_.find(entry.table);
  if (table == tables_.end()) return;
  if (entry.table != LogEntry::Table::clients) peer.in.ack_follows_rows = true;
  if (Incoming& in = peer.in; in.stale) {
    const bool was_stale = in.stale->keep(entry.table, entry.key);
    if (in.snapshot) {
      if (was_stale) count(in.snapshot_sums, entry.table, {1, table->second->digest(entry.key, entry.value)});
    } else if (was_stale) {
      // The sums do not include an earlier row with this key.
      routes_changed_ |= table->second->apply({peer.slot, node}, false, entry.key, {}).routes;
    }
  }
  const RowChange change = table->second->apply({peer.slot, node}, entry.add, entry.key, entry.value);
  if (!change.nothing()) ++rows_changed_;
  count(peer.in.sums, entry.table, change);
}

void Replicator::handle(const std::string& node, const wire::Append& frame) {
  Peer* peer = find_up(node);
  if (peer == nullptr) return;
  Incoming& in = peer->in;
  if (frame.incarnation != in.incarnation || frame.first_seq > in.applied + 1) {
    // A gap. The link is ordered and lossless, so one of us restarted or was damaged. Request a new sync.
    if (!in.snapshot) request_sync(node, *peer, in.incarnation);
    return;
  }
  in.sync_requested = false;
  for (std::size_t i = 0; i < frame.entries.size(); ++i) {
    if (i % RouteWriter::prefetch_batch == 0) prefetch(std::span(frame.entries).subspan(i));
    if (frame.first_seq + i != in.applied + 1) continue;
    apply(*peer, node, frame.entries[i]);
    ++in.applied;
  }
  in.ack_due = true;
}

/// In large tables every row is a cache miss. This overlaps the misses of the next rows.
void Replicator::prefetch(std::span<const LogEntry> rows) const {
  boost::container::static_vector<std::string_view, RouteWriter::prefetch_batch> filters;
  boost::container::static_vector<ClientKey, RouteWriter::prefetch_batch> clients;
  for (const LogEntry& row : rows.first(std::min(rows.size(), RouteWriter::prefetch_batch))) {
    if (row.table == LogEntry::Table::routes) filters.emplace_back(row.key);
    if (row.table == LogEntry::Table::clients) clients.push_back(ByteReader(row.key).u64());
  }
  if (!filters.empty()) routes_.prefetch_rows({filters.data(), filters.size()});
  if (!clients.empty()) clients_.prefetch_rows({clients.data(), clients.size()});
}

void Replicator::handle(const std::string& node, const wire::SnapshotPart& frame) {
  Peer* peer = find_up(node);
  if (peer == nullptr) return;
  Incoming& in = peer->in;
  if (frame.first) {
    in.snapshot = true;
    in.snapshot_sums = {};
    if (in.incarnation != 0 || !in.sums.empty() || in.has_leftovers)
      in.stale = std::make_unique<StaleRows>(RowOwner{peer->slot, node}, frame.seq);
    in.incarnation = frame.incarnation;
    in.applied = 0;
  }
  if (!in.snapshot || frame.incarnation != in.incarnation) return;
  for (std::size_t i = 0; i < frame.rows.size(); ++i) {
    if (i % RouteWriter::prefetch_batch == 0) prefetch(std::span(frame.rows).subspan(i));
    apply(*peer, node, frame.rows[i]);
  }
  if (!frame.last) {
    send(node, wire::SnapshotAck{frame.seq});
    return;
  }
  in.applied = frame.seq;
  finish_snapshot(in);
}

void Replicator::finish_snapshot(Incoming& in) {
  in.snapshot = false;
  if (in.stale) {
    // This repairs a damaged checksum too.
    in.sums = in.snapshot_sums;
    for (const auto& [id, table] : tables_) in.stale->add_table(id, *table);
    erase_stale_rows();
  }
  in.sync_requested = false;
  in.ack_due = in.ack_follows_rows = true;
}

void Replicator::handle(const std::string& node, const wire::Digest& frame) {
  Peer* peer = find_up(node);
  if (peer == nullptr || peer->in.snapshot || peer->in.sync_requested) return;
  Incoming& in = peer->in;
  if (frame.incarnation != in.incarnation || frame.seq != in.applied) return;
  for (const auto& [id, table] : tables_) {
    const wire::TableSum ours = wire::sum_of(in.sums, id);
    const wire::TableSum theirs = wire::sum_of(frame.sums, id);
    if (ours == theirs) continue;
    logger_.error(
        "Replica of {} differs from its origin at {}: {} rows of table {} here, {} there; requesting a "
        "snapshot",
        node, in.applied, ours.rows, static_cast<int>(id), theirs.rows);
    return request_sync(node, *peer, 0);
  }
}

// ---------------------------------------------------------------- sending our log

void Replicator::handle(const std::string& node, const wire::SyncRequest& frame,
                        std::function<void()> log_begins) {
  Peer* peer = find_up(node);
  if (peer == nullptr) return;
  Outgoing& out = peer->out;
  // A busy peer repeats its request before it reads the answer. Starting over would cost both nodes a scan of
  // all tables, and make them busier.
  if (out.requested_at == frame.seq) return;
  out.requested_at.reset();
  const auto reusable = std::exchange(out.snapshot, nullptr);  // by start_snapshot()
  out.parts_in_flight = 0;
  out.goal = log_.last();
  if (!out.compared_at) out.compared_at = log_.last();
  peer->deferred.doubt_unconfirmed();
  if (!out.awaits_snapshot && frame.incarnation == incarnation_ && log_.holds_after(frame.seq)) {
    out.streaming = true;
    out.sent = frame.seq;
    out.acknowledged = frame.seq;
    // Even with nothing to send, the peer needs confirmation that it is up to date.
    if (out.sent == log_.last()) send(node, wire::Append{incarnation_, out.sent + 1, {}});
    return log_begins();
  }
  out.log_begins = std::move(log_begins);
  out.requested_at = frame.seq;
  start_snapshot(node, *peer);
}

/// A node that starts is asked by all peers at once, so they share a snapshot.
void Replicator::start_snapshot(const std::string& node, Peer& peer) {
  peer.out.streaming = false;
  peer.deferred.clear();
  if (auto recent = last_snapshot_.lock(); recent && last_snapshot_seq_ == log_.last())
    return send_snapshot(node, peer, std::move(recent));
  peer.out.awaits_snapshot = true;
  if (next_snapshot_) return;
  next_snapshot_ = std::make_shared<Snapshot>();
  for (const auto& [id, table] : tables_) {
    // A scan passes the rows of all owners.
    if (wire::sum_of(own_sums_, id).rows != 0) next_snapshot_->add_table(id, *table);
  }
  continue_snapshot();
}

void Replicator::continue_snapshot() {
  if (std::ranges::none_of(peers_, [](const auto& item) { return item.second.out.awaits_snapshot; }))
    return next_snapshot_.reset();
  if (Budget budget(Budget::scan_slice); !next_snapshot_->advance(budget)) return;
  const std::shared_ptr<const Snapshot> snapshot = std::exchange(next_snapshot_, nullptr);
  last_snapshot_ = snapshot;
  last_snapshot_seq_ = log_.last();
  for (auto& [node, peer] : peers_) {
    if (peer.out.awaits_snapshot) send_snapshot(node, peer, snapshot);
  }
}

void Replicator::send_snapshot(const std::string& node, Peer& peer,
                               std::shared_ptr<const Snapshot> snapshot) {
  Outgoing& out = peer.out;
  out.awaits_snapshot = false;
  out.snapshot_seq = log_.last();
  peer.deferred.skip_through(out.snapshot_seq);
  out.snapshot = std::move(snapshot);
  out.parts_sent = 0;
  send_parts(node, peer);
  if (out.log_begins) std::exchange(out.log_begins, nullptr)();
}

void Replicator::send_parts(const std::string& node, Peer& peer) {
  Outgoing& out = peer.out;
  while (out.snapshot && out.parts_in_flight < parts_in_flight_max) {
    const std::size_t index = out.parts_sent++;
    const bool is_last = out.parts_sent == out.snapshot->parts();
    send(node,
         wire::SnapshotPart{incarnation_, out.snapshot_seq, index == 0, is_last, out.snapshot->part(index)});
    ++out.parts_in_flight;
    if (!is_last) continue;
    out.snapshot.reset();
    // Entries that came while the snapshot streamed follow it, if the log still has them.
    out.parts_in_flight = 0;
    if (!log_.holds_after(out.snapshot_seq)) return start_snapshot(node, peer);
    out.streaming = true;
    out.sent = out.snapshot_seq;
  }
}

void Replicator::handle(const std::string& node, const wire::SnapshotAck& frame) {
  Peer* peer = find_up(node);
  if (peer == nullptr || frame.seq != peer->out.snapshot_seq) return;
  if (peer->out.parts_in_flight > 0) --peer->out.parts_in_flight;
  send_parts(node, *peer);
}

void Replicator::handle(const std::string& node, const wire::Ack& frame) {
  Peer* peer = find_up(node);
  if (peer == nullptr || frame.incarnation != incarnation_ || !peer->out.streaming) return;
  peer->out.acknowledged = std::max(peer->out.acknowledged, std::min(frame.seq, log_.last()));
  peer->out.requested_at.reset();
}

void Replicator::send_entries(const std::string& node, Peer& peer) {
  Outgoing& out = peer.out;
  if (!out.streaming) return;
  if (!log_.holds_after(std::min(out.sent, peer.deferred.first_in_log() - 1)))
    return start_snapshot(node, peer);
  bytes_sent_ += peer.deferred.send(log_);
  if (batch_last_ == log_.last() && out.sent >= batch_after_) return;
  while (out.sent < log_.last()) {
    wire::Append frame{.incarnation = incarnation_, .first_seq = out.sent + 1, .entries = {}};
    std::size_t bytes = 0;
    while (out.sent < log_.last() && frame.entries.size() < entries_per_append_max &&
           bytes < append_bytes_max) {
      frame.entries.push_back(log_.at(++out.sent));
      bytes += OriginLog::size_of(frame.entries.back());
    }
    const std::size_t row_bytes = peer.deferred.filter(frame, out.compared_at.value_or(0));
    send(node, frame);
    flow_.charge(node, Flow::rows, row_bytes);
  }
  bytes_sent_ += peer.deferred.send(log_);
}

void Replicator::send_acks(const std::string& node, Peer& peer) {
  Incoming& in = peer.in;
  if (in.ack)
    in.held_acks.emplace_back(*std::exchange(in.ack, std::nullopt), in.ack_follows_rows ? last() : 0);
  std::optional<wire::Ack> newest;
  for (; !in.held_acks.empty() && in.held_acks.front().second < peer.deferred.first_unsent();
       in.held_acks.pop_front())
    newest = in.held_acks.front().first;
  if (newest) send(node, *newest);
  in.ack_follows_rows = in.ack_follows_rows && in.ack_due;
  if (std::exchange(in.ack_due, false)) in.ack = wire::Ack{in.incarnation, in.applied};
}

// ---------------------------------------------------------------- verification

wire::OwnerState Replicator::position_of(const std::string& node) const {
  const auto it = peers_.find(node);
  if (it == peers_.end()) return {};
  return {.incarnation = it->second.in.incarnation, .seq = it->second.in.applied};
}

Cursor<Replicator::TableRow> Replicator::scan() const {
  std::vector<Cursor<TableRow>> parts;
  for (const auto& [table_id, table] : tables_) {
    parts.push_back(transformed<TableRow>(
        table->scan({}), [id = table_id](const OwnedRow& row) { return TableRow(id, row); }));
  }
  return chained(std::move(parts));
}

wire::TableSums Replicator::sums_of(const std::string& node) const {
  const auto it = peers_.find(node);
  return it == peers_.end() ? wire::TableSums() : it->second.in.sums;
}

bool Replicator::has_stale_rows(const std::string& node) const {
  const auto it = peers_.find(node);
  return it != peers_.end() && it->second.in.stale;
}

void Replicator::fetch_anew(const std::string& node) {
  Peer* peer = find_up(node);
  if (peer != nullptr && !peer->in.snapshot) request_sync(node, *peer, 0);
}

void Replicator::damage_for_test(const std::string& node, std::string_view filter) {
  apply(peers_.at(node), node,
        {.table = LogEntry::Table::routes, .add = false, .key = std::string(filter), .value = {}});
}

void Replicator::commit_routes() {
  if (std::exchange(routes_changed_, false)) routes_.commit();
}

bool Replicator::end_of_turn() {
  const bool has_stale_rows = erase_stale_rows();
  commit_routes();
  if (next_snapshot_) continue_snapshot();
  if (std::ranges::any_of(peers_, [](const auto& item) { return item.second.in.ack_follows_rows; }))
    release_batch();
  for (auto& [node, peer] : peers_) send_entries(node, peer);
  bool again = has_stale_rows || next_snapshot_ != nullptr;
  for (auto& [node, peer] : peers_) {
    if (!peer.up) continue;
    send_acks(node, peer);
    again = again || peer.in.ack.has_value();
  }
  return again;
}

void Replicator::tick(Now now) {
  // History is kept for peers that lack it. A peer that is down has acknowledged nothing; a new one gets a
  // snapshot.
  std::uint64_t everywhere = log_.last();
  for (const auto& [node, peer] : peers_)
    everywhere = std::min({everywhere, peer.out.acknowledged, peer.deferred.first_in_log() - 1});
  log_.drop_through(everywhere);
  for (auto& [node, peer] : peers_) {
    Incoming& in = peer.in;
    if (!peer.up || !in.sync_requested || in.snapshot) {
      in.ask_again = now.mono + sync_wait;
    } else if (in.ask_again <= now.mono) {
      in.sync_requested = false;
      in.ask_again = now.mono + sync_wait;
      request_sync(node, peer, in.incarnation);
    }
  }
  if (now.mono < next_digest_) return;
  next_digest_ = now.mono + digest_interval;
  for (auto& [node, peer] : peers_) {
    if (peer.up && peer.out.streaming && peer.out.acknowledged == log_.last()) {
      send(node, wire::Digest{incarnation_, log_.last(), own_sums_});
    }
  }
}

}  // namespace meshmq::cluster
