#include "node/replication/replica_wire.hpp"

#include <algorithm>

namespace meshmq::node::replica_wire {

namespace {

void write_body(ByteWriter& w, const Report& f) {
  w.u64(f.incarnation);
  write_position(w, f.start);
  for (const bool flag : {f.settled, f.syncing, f.has_room, f.any_durable}) w.u8(flag ? 1 : 0);
  w.varint(f.replicas.size());
  for (const ReplicaInfo& replica : f.replicas) {
    w.bytes16(replica.primary);
    write_position(w, replica.position);
    w.u8(static_cast<std::uint8_t>(replica.state));
    w.u8(replica.exact ? 1 : 0);
    w.u64(replica.included_by);
  }
  write_statuses(w, f.statuses);
  for (const auto& [from, to] : f.broken_links) {
    w.bytes16(from);
    w.bytes16(to);
  }
}
void write_body(ByteWriter& w, const Rows& f) {
  w.u64(f.replica);
  w.u64(f.number);
  w.u8(f.complete ? 1 : 0);
  write_position(w, f.position);
  w.bytes32(f.rows);
}
void write_body(ByteWriter& w, const Replicated& f) {
  w.u64(f.replica);
  w.u64(f.number);
}
void write_body(ByteWriter& w, const Released& f) {
  w.u64(f.replica);
}
void write_body(ByteWriter& w, const Resume& f) {
  w.u64(f.replica);
  w.u64(f.number);
}
void write_body(ByteWriter& w, const Position& f) {
  w.u64(f.replica);
  w.u64(f.number);
  write_position(w, f.position);
}
void write_body(ByteWriter& w, const PageOffer& f) {
  w.u64(f.replica);
  w.bytes32(f.from);
  w.bytes32(f.to);
  w.u64(f.rows);
  w.u64(f.checksum);
}
void write_body(ByteWriter& w, const PageReused& f) {
  w.u64(f.replica);
  w.u8(static_cast<std::uint8_t>(f.outcome));
}
void write_body(ByteWriter& w, const HeldBack& f) {
  for (const LogPosition& position : f.positions) write_position(w, position);
}
void write_body(ByteWriter& w, const Promote& f) {
  w.bytes16(f.primary);
  if (f.delay > Duration(0))
    w.u32(static_cast<std::uint32_t>(std::min<Duration::rep>(f.delay.count(), UINT32_MAX)));
}
void write_body(ByteWriter& w, const SessionWanted& f) {
  w.bytes16(f.client_id);
}
void write_body(ByteWriter& w, const SessionAbsent& f) {
  w.bytes16(f.client_id);
  write_position(w, f.position);
}
void write_body(ByteWriter& w, const Duplicates& f) {
  for (const std::uint64_t id : f.ids) w.u64(id);
}
void write_body(ByteWriter& w, const Verify& f) {
  w.u64(f.id);
}
void write_body(ByteWriter& w, const Verified& f) {
  w.u64(f.id);
  w.u8(f.done ? 1 : 0);
  for (const Finding& finding : f.findings) {
    w.bytes16(finding.replica_node);
    w.u8(static_cast<std::uint8_t>(finding.outcome));
    w.u64(finding.rows);
    w.u64(finding.unequal);
  }
}
void write_body(ByteWriter& w, const Sums& f) {
  w.u64(f.replica);
  w.u64(f.page);
  w.bytes32(f.from);
  w.bytes32(f.to);
  for (const auto& [key, sum] : f.rows) {
    w.bytes32(key);
    w.u64(sum);
  }
}
void write_body(ByteWriter& w, const Unequal& f) {
  w.u64(f.page);
  w.u64(f.rows);
}

Report read_report(ByteReader& r) {
  Report f{r.u64(), read_position(r), r.u8() != 0, r.u8() != 0, r.u8() != 0, r.u8() != 0};
  for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) {
    f.replicas.push_back({std::string(r.bytes16()), read_position(r), static_cast<ReplicaInfo::State>(r.u8()),
                          r.u8() != 0, r.u64()});
  }
  f.statuses = read_statuses(r);
  while (r.ok() && !r.at_end()) {
    const std::string_view from = r.bytes16();
    f.broken_links.emplace(from, r.bytes16());
  }
  return f;
}

Duplicates read_twice(ByteReader& r) {
  Duplicates f;
  while (r.ok() && !r.at_end()) f.ids.push_back(r.u64());
  return f;
}

HeldBack read_held_back(ByteReader& r) {
  HeldBack f;
  while (!r.at_end()) f.positions.push_back(read_position(r));
  return f;
}

Verified read_verified(ByteReader& r) {
  Verified f{r.u64(), r.u8() != 0};
  while (r.ok() && !r.at_end())
    f.findings.push_back({std::string(r.bytes16()), static_cast<Finding::Outcome>(r.u8()), r.u64(), r.u64()});
  return f;
}

Sums read_sums(ByteReader& r) {
  Sums f{r.u64(), r.u64(), std::string(r.bytes32()), std::string(r.bytes32())};
  while (r.ok() && !r.at_end()) {
    const std::string_view key = r.bytes32();
    f.rows.emplace(key, r.u64());
  }
  return f;
}

Result<Frame> read_any(ByteReader& r) {
  switch (read_frame(r)) {
    case Report::kind:
      return read_report(r);
    case Rows::kind:
      return Rows{r.u64(), r.u64(), r.u8() != 0, read_position(r), r.bytes32()};
    case Replicated::kind:
      return Replicated{r.u64(), r.u64()};
    case Released::kind:
      return Released{r.u64()};
    case Resume::kind:
      return Resume{r.u64(), r.u64()};
    case Position::kind:
      return Position{r.u64(), r.u64(), read_position(r)};
    case PageOffer::kind:
      return PageOffer{r.u64(), std::string(r.bytes32()), std::string(r.bytes32()), r.u64(), r.u64()};
    case PageReused::kind:
      return PageReused{r.u64(), static_cast<PageReused::Outcome>(r.u8())};
    case HeldBack::kind:
      return read_held_back(r);
    case Promote::kind:
      return Promote{std::string(r.bytes16()), Duration(r.at_end() ? 0 : r.u32())};
    case SessionWanted::kind:
      return SessionWanted{std::string(r.bytes16())};
    case SessionAbsent::kind:
      return SessionAbsent{std::string(r.bytes16()), read_position(r)};
    case Duplicates::kind:
      return read_twice(r);
    case Verify::kind:
      return Verify{r.u64()};
    case Verified::kind:
      return read_verified(r);
    case Sums::kind:
      return read_sums(r);
    case Unequal::kind:
      return Unequal{r.u64(), r.u64()};
    default:
      return fail(Errc::unsupported, "unknown replication frame");
  }
}

}  // namespace

std::string encode(const Frame& frame) {
  std::string bytes;
  ByteWriter w(bytes);
  std::visit(
      [&](const auto& f) {
        write(w, f.kind);
        write_body(w, f);
      },
      frame);
  return bytes;
}

Result<Frame> decode(std::string_view bytes) {
  ByteReader r(bytes);
  Result<Frame> frame = read_any(r);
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
