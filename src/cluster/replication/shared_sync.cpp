#include "cluster/replication/shared_sync.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"

#include "cluster/contract/backdated_time.hpp"

namespace meshmq::cluster {

namespace {

/// The writer of tombstones that are not new deletions, but report that one row had been deleted. They sort
/// after that row and before any later write.
constexpr std::uint64_t nobody = UINT64_MAX;

BucketSet differences(const BucketDigests& a, const BucketDigests& b) {
  BucketSet result;
  for (std::size_t i = 0; i < shared_buckets; ++i) result[i] = a[i] != b[i];
  return result;
}

}  // namespace

// ---------------------------------------------------------------- peers

void SharedSync::belong_to(ClusterId cluster) {
  if (cluster == cluster_) return;
  cluster_ = cluster;
  version_vector_ = {};
  forgotten_until_ = 0;
  writer_ = hash_mix(writer_, cluster.value);
  known_.clear();
  early_settled_ = false;
}

void SharedSync::peer_up(const std::string& node, bool hears, ClusterId cluster) {
  belong_to(cluster);
  peers_[node] = {};
  peers_[node].hears = hears;
  if (hears) {
    early_.erase(node);
  } else {
    early_.insert(node);
    early_settled_ = false;
  }
}

void SharedSync::peer_down(const std::string& node) {
  peers_.erase(node);
  cancel_pull(node);
  if (pulling_from_ == node) pulling_from_.clear();
}

bool SharedSync::in_sync_with(const std::string& node) const {
  const auto it = peers_.find(node);
  return it != peers_.end() && it->second.met && pulling_from_ != node;
}

std::uint64_t SharedSync::early_tombstones_since() const {
  const WallMillis since = clocks_.wall() - early_mark_keep.count();
  return since <= 0 ? 0 : static_cast<std::uint64_t>(since) << 16;
}

BucketDigests SharedSync::sums_for(const Peer& peer) const {
  BucketDigests sums = rows_.digests();
  if (!peer.hears) rows_.add_tombstones(sums, early_tombstones_since());
  return sums;
}

void SharedSync::announce(const std::string& node, const Peer& peer) {
  wire::SharedDigest frame{.digests = sums_for(peer)};
  if (peer.hears) {
    frame.heard = version_vector_;
    frame.sent_at = clocks_.wall();
    frame.system_ahead = clocks_.system_ahead();
  }
  ports_.send(node, wire::encode(frame));
}

void SharedSync::log_begins(const std::string& node) {
  const auto it = peers_.find(node);
  if (it == peers_.end()) return;
  it->second.log_begun = true;
  // Node time may have stepped since the Hello, and version 0.5 believes that only after all its samples.
  const std::size_t samples = clocks_.system_ahead() == 0 ? 1 : Clocks::sample_count;
  for (std::size_t i = 0; i < samples; ++i) announce(node, it->second);
}

// ---------------------------------------------------------------- the version vector

void SharedSync::logged(const std::string& node, const std::vector<LogEntry>& entries) {
  const auto it = peers_.find(node);
  if (it == peers_.end() || !it->second.hears) return;
  Peer& peer = it->second;
  for (const LogEntry& entry : entries) {
    if (entry.table != LogEntry::Table::shared) continue;
    ByteReader r(entry.value);
    const RowStamp stamp = wire::read_row_stamp(r);
    if (!r.ok()) continue;
    peer.log_vector.raise(stamp.writer, stamp.time);
    if (peer.caught_up) version_vector_.raise(stamp.writer, stamp.time);
  }
}

bool SharedSync::is_seen_by_peer(std::uint64_t time) const {
  return std::ranges::any_of(known_, [&](const auto& item) {
    return peers_.contains(item.first) && item.second.covers({time, writer_});
  });
}

void SharedSync::log_broke(const std::string& node) {
  const auto it = peers_.find(node);
  if (it == peers_.end()) return;
  it->second.caught_up = false;
  it->second.log_vector = {};
  it->second.goal.reset();
}

void SharedSync::listen(const std::string& node, Peer& peer, const wire::SharedDigest& frame,
                        const BucketDigests& ours) {
  const BucketSet equal = ~differences(frame.digests, ours);
  if (!frame.heard) {
    if (equal.all()) known_[node] = version_vector_;
    return;
  }
  clocks_.told(node, frame.sent_at, frame.system_ahead);
  known_[node] = *frame.heard;
  if (!peer.goal) {
    peer.goal = frame.heard;
    peer.agreed.reset();
  }
  agree(peer, equal);
}

void SharedSync::agree(Peer& peer, const BucketSet& buckets) {
  if (!peer.goal) return;
  peer.agreed |= buckets;
  if (!peer.agreed.all()) return;
  version_vector_.merge(*peer.goal);
  version_vector_.merge(peer.log_vector);
  peer.goal.reset();
  peer.caught_up = true;
  peer.agrees = true;
}

bool SharedSync::was_deleted(const std::string& node, const wire::SharedRow& row) const {
  const RowStamp written{BackdatedTime::original(row.stamp.time), row.stamp.writer};
  const bool heard = version_vector_.covers(written) || written.time <= forgotten_until_;
  if (!heard || rows_.holds(row.key)) return false;
  if (row.value.empty()) return true;
  const RowLife life = rows_.life_of(row.key, row.value);
  if (life != RowLife::ending) return life == RowLife::permanent;
  return !clocks_.is_apart_from(node) && !clocks_.went_back();
}

// ---------------------------------------------------------------- tombstones

void SharedSync::set_members(const MemberRecords& records, const std::string& self, std::uint64_t time) {
  settle_early_rows(records, self, time);
  if (const std::uint64_t silent = version_vector_.trim(); silent != 0) forget_until(silent);
  common_.reset();
  for (const auto& [node, record] : records) {
    // An autocleaned node rejoins by itself, so it must see the deletion too.
    if (node == self || record.status == MemberStatus::removed) continue;
    if (!common_) common_ = version_vector_;
    const auto known = known_.find(node);
    common_->narrow(known == known_.end() ? VersionVector() : known->second);
  }
}

void SharedSync::settle_early_rows(const MemberRecords& records, const std::string& self,
                                   std::uint64_t time) {
  if (early_settled_) return;
  bool alone = true;
  bool all_agree = true;
  for (const auto& [node, record] : records) {
    if (node == self || !record.is_member()) continue;
    alone = false;
    const auto peer = peers_.find(node);
    if (peer == peers_.end() || !peer->second.hears) {
      settling_early_ = false;
      return;
    }
    all_agree = all_agree && peer->second.agrees;
  }
  if (alone) return;
  if (!std::exchange(settling_early_, true)) {
    for (auto& [node, peer] : peers_) {
      peer.agrees = false;
      peer.goal.reset();
    }
  } else if (all_agree) {
    // Their writer id was the hash of their name.
    for (const auto& [node, record] : records) version_vector_.raise(hash_bytes(node), time);
    early_settled_ = true;
  }
}

bool SharedSync::known_to_all(RowStamp tombstone) const {
  if (!early_.empty() && tombstone.time > early_tombstones_since()) return false;
  return !common_ || tombstone.writer == nobody || tombstone.time <= forgotten_until_ ||
         common_->covers(tombstone);
}

void SharedSync::forget_until(std::uint64_t time) {
  if (time <= forgotten_until_) return;
  if (forgotten_until_ == 0)
    log_.warning(
        "Too many deletions to keep tombstones for unreachable members: rows older than the oldest tombstone "
        "are treated as deleted when such a member returns");
  forgotten_until_ = time;
}

std::string SharedSync::image() const {
  std::string bytes;
  ByteWriter w(bytes);
  w.u64(cluster_.value);
  w.u64(forgotten_until_);
  wire::write_version_vector(w, version_vector_);
  w.u64(static_cast<std::uint64_t>(clocks_.latest()));
  return bytes;
}

void SharedSync::restore(std::string_view image) {
  ByteReader r(image);
  const ClusterId cluster(r.u64());
  const std::uint64_t forgotten_until = r.u64();
  const VersionVector heard = wire::read_version_vector(r);
  if (!r.ok() || cluster != cluster_) return;
  forgotten_until_ = forgotten_until;
  if (!r.at_end()) clocks_.has_shown(r.time());
  version_vector_.merge(heard);
}

// ---------------------------------------------------------------- comparing

void SharedSync::request(const std::string& node, const BucketSet& wanted, Now now) {
  pulling_from_ = node;
  pulling_ = wanted;
  pull_deadline_ = now.mono + pull_wait;
  ports_.send(node, wire::encode(wire::SharedRequest{wanted}));
}

void SharedSync::handle(const std::string& node, const wire::SharedDigest& frame, Now now) {
  const auto it = peers_.find(node);
  if (it == peers_.end()) return;
  Peer& peer = it->second;
  const BucketDigests ours = sums_for(peer);
  listen(node, peer, frame, ours);
  if (!peer.met) {
    peer.theirs = frame.digests;
    return pull_next(now);
  }
  BucketSet wanted = differences(frame.digests, ours);
  if (peer.theirs && !peer.suspect)
    wanted &= ~differences(frame.digests, *peer.theirs) & ~differences(ours, peer.ours);
  const bool counts = peer.theirs.has_value() || peer.suspect;
  peer.theirs = frame.digests;
  peer.ours = ours;
  if (!counts || !pulling_from_.empty()) return;
  peer.suspect = false;
  if (wanted.any()) request(node, wanted, now);
}

void SharedSync::pull_next(Now now) {
  if (!pulling_from_.empty()) return;
  for (auto& [node, peer] : peers_) {
    if (peer.met || !peer.theirs) continue;
    peer.met = true;
    const BucketSet wanted = differences(*peer.theirs, sums_for(peer));
    peer.theirs.reset();
    if (wanted.any()) return request(node, wanted, now);
  }
}

void SharedSync::handle(const std::string& node, const wire::SharedRequest& frame) {
  if (!peers_.contains(node)) return;
  cancel_pull(node);
  send_part({node, frame.buckets});
}

void SharedSync::cancel_pull(const std::string& node) {
  std::erase_if(pulls_, [&](const Pull& pull) { return pull.node == node; });
}

/// A row that changes behind the scan reaches the peer through its writer's log. Empty parts are sent too,
/// because they extend the peer's timeout.
void SharedSync::send_part(Pull pull) {
  wire::SharedPart part;
  std::size_t bytes = 0;
  const std::size_t bytes_max = std::min(part_bytes_max, flow_.limit(pull.node));
  Budget budget(Budget::scan_slice);
  const auto take = [&](std::string_view key, RowStamp stamp, std::string_view value) {
    part.rows.push_back({std::string(key), stamp, std::string(value)});
    bytes += key.size() + value.size();
    bytes < bytes_max ? budget.spend(Budget::heavy_row) : budget.exhaust();
  };
  part.last = rows_.scan_buckets(pull.buckets, pull.next, budget, take);
  flow_.send(pull.node, Flow::pull, wire::encode(part));
  if (!part.last) pulls_.push_back(std::move(pull));
}

bool SharedSync::end_of_turn() {
  const auto ready = std::ranges::find_if(pulls_, [this](const Pull& pull) {
    return !flow_.is_queued(pull.node, Flow::pull) && !ports_.is_congested(pull.node);
  });
  if (ready == pulls_.end()) return false;
  Pull pull = std::move(*ready);
  pulls_.erase(ready);
  send_part(std::move(pull));
  return !pulls_.empty();
}

void SharedSync::handle(const std::string& node, const wire::SharedPart& frame, Now now) {
  const auto it = peers_.find(node);
  if (it == peers_.end()) return;
  Peer& peer = it->second;
  wire::SharedPart deleted;
  for (const wire::SharedRow& row : frame.rows) {
    if (row.value.empty() && row.stamp.writer == nobody && !rows_.holds(row.key)) continue;
    if (!was_deleted(node, row)) {
      if (take_row(rows_, row.key, row.stamp, row.value, clocks_.ahead_of(node))) ++rows_changed_;
    } else if (!row.value.empty()) {
      deleted.rows.push_back({row.key, {row.stamp.time, nobody}, {}});
    }
  }
  if (!deleted.rows.empty()) {
    peer.refused += deleted.rows.size();
    ports_.send(node, wire::encode(deleted));
  }
  if (node != pulling_from_) return;
  pull_deadline_ = now.mono + pull_wait;
  if (!frame.last) return;
  if (const std::uint64_t refused = std::exchange(peer.refused, 0); refused != 0)
    log_.warning("Discarded {} rows from {} that were deleted while it was unreachable", refused, node);
  pulling_from_.clear();
  if (!peer.late_parts) agree(peer, pulling_);
  pull_next(now);
}

void SharedSync::compare_anew() {
  for (auto& [node, peer] : peers_) {
    peer.suspect = true;
    if (peer.log_begun) announce(node, peer);
  }
}

bool SharedSync::count(wire::VerifyReply& reply, std::string& next, Budget& budget) const {
  const std::uint64_t early_tombstones = early_tombstones_since();
  auto& rows = reply.rows ? *reply.rows : reply.rows.emplace();
  const auto add = [](wire::TableSum& sum, std::uint64_t digest) {
    ++sum.rows;
    sum.digest ^= digest;
  };
  const auto take = [&](std::string_view key, RowStamp stamp, std::string_view value) {
    budget.spend(1, value.size());
    if (key.empty()) return;
    const auto table = static_cast<std::uint8_t>(key[0]);
    const std::uint64_t digest = row_digest(key, stamp);
    if (!value.empty()) add(rows[table], digest);
    if (!value.empty() || stamp.time > early_tombstones) add(reply.shared[table], digest);
  };
  return rows_.scan_buckets(BucketSet().set(), next, budget, take);
}

void SharedSync::tick(Now now) {
  if (!pulling_from_.empty() && pull_deadline_ <= now.mono) {
    if (const auto peer = peers_.find(pulling_from_); peer != peers_.end()) peer->second.late_parts = true;
    pulling_from_.clear();
    pull_next(now);
  }
  if (now.mono < next_round_) return;
  next_round_ = now.mono + interval;
  announce_to_all();
}

void SharedSync::announce_to_all() {
  for (const auto& [node, peer] : peers_) {
    if (peer.log_begun) announce(node, peer);
  }
}

}  // namespace meshmq::cluster
