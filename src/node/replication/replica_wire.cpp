#include "node/replication/replica_wire.hpp"

#include <algorithm>

#include "base/fields.hpp"

namespace meshmq::node::replica_wire {

namespace {

void write_replicas(ByteWriter& w, const std::vector<ReplicaInfo>& replicas) {
  w.varint(replicas.size());
  for (const ReplicaInfo& replica : replicas) w.bytes(encode_fields(replica));
}
std::vector<ReplicaInfo> read_replicas(ByteReader& r) {
  std::vector<ReplicaInfo> replicas;
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) FieldReader{r}(replicas.emplace_back());
  return replicas;
}

void write_delay(ByteWriter& w, Duration delay) {
  w.u32(static_cast<std::uint32_t>(std::min<Duration::rep>(delay.count(), UINT32_MAX)));
}
Duration read_delay(ByteReader& r) {
  return Duration(r.u32());
}

void write_sums(ByteWriter& w, const std::map<std::string, std::uint64_t>& rows) {
  for (const auto& [key, sum] : rows) {
    w.bytes32(key);
    w.u64(sum);
  }
}
std::map<std::string, std::uint64_t> read_sums(ByteReader& r) {
  std::map<std::string, std::uint64_t> rows;
  while (r.ok() && !r.at_end()) {
    const std::string_view key = r.bytes32();
    rows.emplace(key, r.u64());
  }
  return rows;
}

template <std::size_t I = 0>
Result<Frame> read_body(PeerFrame kind, ByteReader& r) {
  if constexpr (I == std::variant_size_v<Frame>) {
    return fail(Errc::unsupported, "unknown replication frame");
  } else {
    using Kind = std::variant_alternative_t<I, Frame>;
    if (kind != Kind::kind) return read_body<I + 1>(kind, r);
    Kind frame;
    FieldReader{r}(frame);
    return frame;
  }
}

}  // namespace

void Report::fields(auto& io, auto& f) {
  io(f.incarnation, f.start, f.settled, f.syncing, f.has_room, f.any_durable);
  io.custom(f.replicas, write_replicas, read_replicas);
  io.custom(f.statuses, write_statuses, read_statuses);
  io.repeated(f.broken_links);
}

void Promote::fields(auto& io, auto& f) {
  io(f.primary);
  if (io.has_optional(f.delay > Duration(0))) io.custom(f.delay, write_delay, read_delay);
}

void Sums::fields(auto& io, auto& f) {
  io(f.replica, f.page);
  io.bytes32(f.from);
  io.bytes32(f.to);
  io.custom(f.rows, write_sums, read_sums);
}

std::string encode(const Frame& frame) {
  return std::visit([](const auto& f) { return encode_fields(f.kind, f); }, frame);
}

Result<Frame> decode(std::string_view bytes) {
  ByteReader r(bytes);
  Result<Frame> frame = read_body(read_frame(r), r);
  if (!r.ok()) return fail(Errc::malformed, "truncated replication frame");
  return frame;
}

void write_row(std::string& rows, const StoreChange& change) {
  ByteWriter w(rows);
  w.bytes32(change.key);
  w.bytes32(change.value ? *change.value : std::string_view());
}

Result<StoreBatch> read_rows(std::string_view rows) {
  StoreBatch batch;
  for (ByteReader r(rows); !r.at_end();) {
    batch.push_back({StoreArea::replicas, std::string(r.bytes32())});
    if (const std::string_view value = r.bytes32(); !value.empty()) batch.back().value = value;
    if (!r.ok()) return fail(Errc::malformed, "truncated rows in a replication frame");
  }
  return batch;
}

void write_position(ByteWriter& w, const LogPosition& position) {
  w.u64(position.log);
  w.u64(position.term);
  w.u64(position.batch);
}

LogPosition read_position(ByteReader& r) {
  return {r.u64(), r.u64(), r.u64()};
}

void write_statuses(ByteWriter& w, const JournalStatuses& statuses) {
  w.varint(statuses.size());
  for (const auto& [log, status] : statuses) {
    w.bytes16(status.primary);
    w.u64(status.term);
    write_position(w, {log, status.promoted.term, status.promoted.batch});
  }
}

JournalStatuses read_statuses(ByteReader& r) {
  JournalStatuses statuses;
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) {
    const JournalStatus status{std::string(r.bytes16()), r.u64(), read_position(r)};
    statuses[status.promoted.log] = status;
  }
  return statuses;
}

}  // namespace meshmq::node::replica_wire
