#include "cluster/contract/wire.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "cluster/contract/routine_frame.hpp"

namespace meshmq::cluster::wire {

namespace {

constexpr std::uint8_t entry_add = 0x80;

void write(ByteWriter& w, const std::vector<LogEntry>& entries) {
  w.varint(entries.size());
  for (const LogEntry& entry : entries) {
    w.u8(static_cast<std::uint8_t>(static_cast<std::uint8_t>(entry.table) | (entry.add ? entry_add : 0)));
    w.varint(entry.key.size());
    w.bytes(entry.key);
    w.varint(entry.value.size());
    w.bytes(entry.value);
  }
}

std::vector<LogEntry> read_entries(ByteReader& r) {
  std::vector<LogEntry> entries;
  const std::uint64_t count = r.varint();
  constexpr std::uint64_t reserved_max = 4096;  // the count is not validated yet
  entries.reserve(std::min(count, reserved_max));
  for (std::uint64_t i = 0; i < count && r.ok(); ++i) {
    LogEntry& entry = entries.emplace_back();
    const std::uint8_t head = r.u8();
    entry.table = static_cast<LogEntry::Table>(head & ~entry_add);
    entry.add = (head & entry_add) != 0;
    entry.key = r.bytes(r.varint());
    entry.value = r.bytes(r.varint());
  }
  return entries;
}

void write(ByteWriter& w, const std::vector<std::string>& names) {
  w.varint(names.size());
  for (const std::string& name : names) w.bytes16(name);
}

std::vector<std::string> read_names(ByteReader& r) {
  std::vector<std::string> names;
  const std::uint64_t count = r.varint();
  for (std::uint64_t i = 0; i < count && r.ok(); ++i) names.emplace_back(r.bytes16());
  return names;
}

/// TableSums, or sums by the numbers of shared tables.
template <class Table>
void write(ByteWriter& w, const std::map<Table, TableSum>& sums) {
  w.varint(sums.size());
  for (const auto& [table, sum] : sums) {
    w.u8(static_cast<std::uint8_t>(table));
    w.u64(sum.rows);
    w.u64(sum.digest);
  }
}

template <class Table>
void read(ByteReader& r, std::map<Table, TableSum>& sums) {
  const std::uint64_t tables = r.varint();
  for (std::uint64_t i = 0; i < tables && r.ok(); ++i) {
    TableSum& sum = sums[static_cast<Table>(r.u8())];
    sum.rows = r.u64();
    sum.digest = r.u64();
  }
}

void write(ByteWriter& w, const Merged& merged) {
  w.varint(merged.rows);
  w.varint(merged.shared_rows);
  w.varint(merged.sessions);
}

Merged read_merged(ByteReader& r) {
  Merged merged;
  merged.rows = r.varint();
  merged.shared_rows = r.varint();
  merged.sessions = r.varint();
  return merged;
}

void write(ByteWriter& w, const HealRecord& heal) {
  w.u64(heal.id);
  w.bytes16(heal.coordinator);
  w.u64(static_cast<std::uint64_t>(heal.split_at));
  w.u64(static_cast<std::uint64_t>(heal.met_at));
  w.u64(static_cast<std::uint64_t>(heal.healed_at));
  w.varint(heal.views.size());
  for (const auto& view : heal.views) write(w, view);
  w.varint(heal.merged.size());
  for (const auto& [node, merged] : heal.merged) {
    w.bytes16(node);
    write(w, merged);
  }
}

HealRecord read_heal(ByteReader& r) {
  HealRecord heal;
  heal.id = r.u64();
  heal.coordinator = r.bytes16();
  heal.split_at = r.time();
  heal.met_at = r.time();
  heal.healed_at = r.time();
  const std::uint64_t views = r.varint();
  for (std::uint64_t i = 0; i < views && r.ok(); ++i) heal.views.push_back(read_names(r));
  const std::uint64_t nodes = r.varint();
  for (std::uint64_t i = 0; i < nodes && r.ok(); ++i) {
    const std::string node(r.bytes16());
    heal.merged[node] = read_merged(r);
  }
  return heal;
}

/// An optional last field: a tag, and the signed difference.
constexpr std::uint8_t system_ahead_tag = 1;

void write_system_ahead(ByteWriter& w, WallMillis ahead) {
  if (ahead == 0) return;
  w.u8(system_ahead_tag);
  w.u64(static_cast<std::uint64_t>(ahead));
}

/// Other trailing bytes are skipped like any unknown field.
WallMillis read_system_ahead(ByteReader r) {
  constexpr WallMillis limit = WallMillis{1} << 48;
  if (r.u8() != system_ahead_tag) return 0;
  const auto ahead = static_cast<WallMillis>(r.u64());
  return r.ok() && ahead > -limit && ahead < limit ? ahead : 0;
}

struct Encoder {
  ByteWriter& w;

  void operator()(const Hello& f) const {
    w.u16(f.version_min);
    w.u16(f.version_max);
    w.u64(f.incarnation);
    w.u64(f.cluster.value);
    wire::write(w, f.records);
    w.u8(f.open ? 1 : 0);
    w.u64(f.features);
    const bool has_seeds = !f.seeds.empty() || f.system_ahead != 0;
    const bool has_rack = !f.rack.empty() || has_seeds;
    if (f.sent_at != 0 || has_rack) w.u64(static_cast<std::uint64_t>(f.sent_at));
    if (has_rack) w.bytes16(f.rack);
    if (has_seeds) write(w, f.seeds);
    write_system_ahead(w, f.system_ahead);
  }
  void operator()(const View& f) const {
    w.u64(f.cluster.value);
    wire::write(w, f.records);
  }
  void operator()(const Left& f) const {
    w.u64(f.cluster.value);
    wire::write(w, f.since);
    w.u32(f.term);
  }
  void operator()(const JoinRequest& f) const {
    if (f.proof) w.u8(1);
  }
  void operator()(const JoinAccept& f) const {
    w.u64(f.cluster.value);
    wire::write(w, f.records);
    write(w, f.running);
  }
  void operator()(const JoinRefuse& f) const { w.bytes16(f.reason); }
  void operator()(const SyncRequest& f) const {
    w.u64(f.incarnation);
    w.u64(f.seq);
  }
  void operator()(const Append& f) const {
    w.u64(f.incarnation);
    w.u64(f.first_seq);
    write(w, f.entries);
  }
  void operator()(const SnapshotPart& f) const {
    w.u64(f.incarnation);
    w.u64(f.seq);
    w.u8(static_cast<std::uint8_t>((f.first ? 1 : 0) | (f.last ? 2 : 0)));
    write(w, f.rows);
  }
  void operator()(const SnapshotAck& f) const { w.u64(f.seq); }
  void operator()(const Ack& f) const {
    w.u64(f.incarnation);
    w.u64(f.seq);
  }
  void operator()(const Digest& f) const {
    w.u64(f.incarnation);
    w.u64(f.seq);
    write(w, f.sums);
  }
  void operator()(const SharedDigest& f) const {
    for (const std::uint64_t digest : f.digests) w.u64(digest);
    if (!f.heard) return;
    w.u64(static_cast<std::uint64_t>(f.sent_at));
    write_version_vector(w, *f.heard);
    write_system_ahead(w, f.system_ahead);
  }
  void operator()(const SharedRequest& f) const {
    for (std::size_t i = 0; i < shared_buckets; i += 8) {
      std::uint8_t byte = 0;
      for (std::size_t bit = 0; bit < 8; ++bit)
        byte = static_cast<std::uint8_t>(byte | f.buckets[i + bit] << bit);
      w.u8(byte);
    }
  }
  void operator()(const SharedPart& f) const {
    w.u8(f.last ? 1 : 0);
    w.varint(f.rows.size());
    for (const SharedRow& row : f.rows) {
      w.varint(row.key.size());
      w.bytes(row.key);
      wire::write(w, row.stamp);
      w.varint(row.value.size());
      w.bytes(row.value);
    }
  }
  void operator()(const Message& f) const { w.bytes(f.bytes); }
  void operator()(const Sight& f) const { write(w, f.running); }
  void operator()(const Shutdown& f) const {
    if (f.soon) w.u8(1);
  }
  void operator()(const HealReport& f) const {
    write(w, f.view);
    w.u64(static_cast<std::uint64_t>(f.split_at));
  }
  void operator()(const HealBegin& f) const { write(w, f.heal); }
  void operator()(const HealDone& f) const {
    w.u64(f.id);
    write(w, f.merged);
  }
  void operator()(const HealOver& f) const { write(w, f.heal); }
  void operator()(const HealNow&) const {}
  void operator()(const VerifyRequest& f) const { w.u64(f.id); }
  void operator()(const VerifyReply& f) const {
    w.u64(f.id);
    wire::write(w, f.records);
    w.varint(f.owners.size());
    for (const auto& [node, state] : f.owners) {
      w.bytes16(node);
      w.u64(state.incarnation);
      w.u64(state.seq);
      write(w, state.sums);
    }
    write(w, f.shared);
    if (f.rows) write(w, *f.rows);
  }
  void operator()(const Resync& f) const { w.bytes16(f.owner); }
  void operator()(const LeaseRequest& f) const {
    w.u64(f.round);
    w.u32(static_cast<std::uint32_t>(f.hold.count()));
    w.u8(f.active ? 1 : 0);
    w.u8(f.wants_vote ? 1 : 0);
    write(w, f.unlinked);
    if (f.on_probation) w.u8(1);
  }
  void operator()(const LeaseReply& f) const {
    w.u64(f.round);
    w.u8(f.granted ? 1 : 0);
    w.u8(f.active ? 1 : 0);
    write(w, f.denied);
    w.u8(f.dispensable ? 1 : 0);
    write(w, f.hears);
  }
  void operator()(const CreditRequest& f) const { w.u64(f.number); }
  void operator()(const Credit& f) const { w.u64(f.number); }
  void operator()(const Piece& f) const {
    w.u8(static_cast<std::uint8_t>((f.first ? 1 : 0) | (f.last ? 2 : 0)));
    w.bytes(f.bytes);
  }
};

void read(ByteReader& r, VerifyRequest& f) {
  f.id = r.u64();
}
void read(ByteReader& r, VerifyReply& f) {
  f.id = r.u64();
  f.records = read_records(r);
  const std::uint64_t owners = r.varint();
  for (std::uint64_t i = 0; i < owners && r.ok(); ++i) {
    OwnerState& state = f.owners[std::string(r.bytes16())];
    state.incarnation = r.u64();
    state.seq = r.u64();
    read(r, state.sums);
  }
  read(r, f.shared);
  if (r.ok() && !r.at_end()) read(r, f.rows.emplace());
}
void read(ByteReader& r, Resync& f) {
  f.owner = r.bytes16();
}

void read(ByteReader& r, LeaseRequest& f) {
  f = {r.u64(), Duration(r.u32()), r.u8() != 0, r.u8() != 0, read_names(r)};
  f.on_probation = !r.at_end() && r.u8() != 0;
}
void read(ByteReader& r, LeaseReply& f) {
  f = {r.u64(), r.u8() != 0, r.u8() != 0, read_names(r)};
  if (r.at_end()) return;
  f.dispensable = r.u8() != 0;
  f.hears = read_names(r);
}

void read(ByteReader& r, CreditRequest& f) {
  f.number = r.u64();
}
void read(ByteReader& r, Credit& f) {
  f.number = r.u64();
}
void read(ByteReader& r, Piece& f) {
  const std::uint8_t flags = r.u8();
  f = {(flags & 1) != 0, (flags & 2) != 0, std::string(r.rest())};
}

void read(ByteReader& r, Sight& f) {
  f.running = read_names(r);
}
void read(ByteReader& r, Shutdown& f) {
  f.soon = !r.at_end() && r.u8() != 0;
}
void read(ByteReader& r, HealReport& f) {
  f.view = read_names(r);
  f.split_at = r.time();
}
void read(ByteReader& r, HealBegin& f) {
  f.heal = read_heal(r);
}
void read(ByteReader& r, HealDone& f) {
  f.id = r.u64();
  f.merged = read_merged(r);
}
void read(ByteReader& r, HealOver& f) {
  f.heal = read_heal(r);
}
void read(ByteReader&, HealNow&) {}

void read(ByteReader& r, Message& f) {
  f.bytes = r.rest();
}

void read(ByteReader& r, SharedDigest& f) {
  for (std::uint64_t& digest : f.digests) digest = r.u64();
  if (!r.ok() || r.at_end()) return;
  f.sent_at = r.time();
  f.heard = read_version_vector(r);
  if (r.ok()) f.system_ahead = read_system_ahead(ByteReader(r.rest()));
}
void read(ByteReader& r, SharedRequest& f) {
  for (std::size_t i = 0; i < shared_buckets; i += 8) {
    const std::uint8_t byte = r.u8();
    for (std::size_t bit = 0; bit < 8; ++bit) f.buckets[i + bit] = (byte >> bit & 1) != 0;
  }
}
void read(ByteReader& r, SharedPart& f) {
  f.last = r.u8() != 0;
  const std::uint64_t count = r.varint();
  for (std::uint64_t i = 0; i < count && r.ok(); ++i) {
    SharedRow row;
    row.key = r.bytes(r.varint());
    row.stamp = read_row_stamp(r);
    row.value = r.bytes(r.varint());
    f.rows.push_back(std::move(row));
  }
}
void read(ByteReader& r, Hello& f) {
  f.version_min = r.u16();
  f.version_max = r.u16();
  if (!f.is_understood()) return;  // the rest is defined by that version
  f.incarnation = r.u64();
  f.cluster = ClusterId(r.u64());
  f.records = read_records(r);
  f.open = r.u8() != 0;
  f.features = r.u64();
  if (r.ok() && !r.at_end()) f.sent_at = r.time();
  if (!r.ok()) return;
  // Trailing bytes that are not a rack and seeds are skipped like any unknown field.
  ByteReader rest(r.rest());
  f.rack = rest.bytes16();
  f.seeds = read_names(rest);
  if (!rest.ok()) f.seeds.clear();
  if (rest.ok()) f.system_ahead = read_system_ahead(rest);
}
void read(ByteReader& r, View& f) {
  f.cluster = ClusterId(r.u64());
  f.records = read_records(r);
}
void read(ByteReader& r, Left& f) {
  f.cluster = ClusterId(r.u64());
  f.since = read_stamp(r);
  f.term = r.u32();
}
void read(ByteReader& r, JoinRequest& f) {
  f.proof = !r.at_end() && r.u8() != 0;
}
void read(ByteReader& r, JoinAccept& f) {
  f.cluster = ClusterId(r.u64());
  f.records = read_records(r);
  f.running = read_names(r);
}
void read(ByteReader& r, JoinRefuse& f) {
  f.reason = r.bytes16();
}
void read(ByteReader& r, SyncRequest& f) {
  f.incarnation = r.u64();
  f.seq = r.u64();
}
void read(ByteReader& r, Append& f) {
  f.incarnation = r.u64();
  f.first_seq = r.u64();
  f.entries = read_entries(r);
}
void read(ByteReader& r, SnapshotPart& f) {
  f.incarnation = r.u64();
  f.seq = r.u64();
  const std::uint8_t flags = r.u8();
  f.first = (flags & 1) != 0;
  f.last = (flags & 2) != 0;
  f.rows = read_entries(r);
}
void read(ByteReader& r, SnapshotAck& f) {
  f.seq = r.u64();
}
void read(ByteReader& r, Ack& f) {
  f.incarnation = r.u64();
  f.seq = r.u64();
}
void read(ByteReader& r, Digest& f) {
  f.incarnation = r.u64();
  f.seq = r.u64();
  read(r, f.sums);
}

/// Decodes the alternative with this number. Trailing bytes belong to a later version and are skipped.
template <std::size_t I = 0>
Result<Frame> decode_kind(std::uint8_t kind, ByteReader& r) {
  if constexpr (I == Frame::alternatives) {
    return fail(Errc::unsupported, "control frame of unknown kind " + std::to_string(kind));
  } else {
    if (kind != I) return decode_kind<I + 1>(kind, r);
    Frame::At<I> frame;
    read(r, frame);
    if (!r.ok())
      return fail(Errc::malformed, "control frame of kind " + std::to_string(kind) + " is truncated");
    return Frame(std::move(frame));
  }
}

}  // namespace

void write(ByteWriter& w, const Stamp& stamp) {
  w.u64(stamp.time);
  w.bytes16(stamp.writer);
}

void write_version_vector(ByteWriter& w, const VersionVector& heard) {
  w.varint(heard.times().size());
  for (const auto& [writer, time] : heard.times()) {
    w.u64(writer);
    w.u64(time);
  }
}

VersionVector read_version_vector(ByteReader& r) {
  VersionVector heard;
  const std::uint64_t count = r.varint();
  for (std::uint64_t i = 0; i < count && r.ok(); ++i) {
    const std::uint64_t writer = r.u64();
    heard.raise(writer, r.u64());
  }
  return heard;
}

void write(ByteWriter& w, RowStamp stamp) {
  w.u64(stamp.time);
  w.u64(stamp.writer);
}

RowStamp read_row_stamp(ByteReader& r) {
  RowStamp stamp;
  stamp.time = r.u64();
  stamp.writer = r.u64();
  return stamp;
}

Stamp read_stamp(ByteReader& r) {
  Stamp stamp;
  stamp.time = r.u64();
  stamp.writer = r.bytes16();
  return stamp;
}

void write(ByteWriter& w, const MemberRecords& records) {
  w.varint(records.size());
  for (const auto& [name, record] : records) {
    w.bytes16(name);
    w.u8(static_cast<std::uint8_t>(record.status));
    w.u32(record.term);
    write(w, record.stamp);
  }
}

MemberRecords read_records(ByteReader& r) {
  MemberRecords records;
  const std::uint64_t count = r.varint();
  for (std::uint64_t i = 0; i < count && r.ok(); ++i) {
    const std::string name(r.bytes16());
    MemberRecord record;
    // An unknown status of a later version is not a removal and must not be lost, so it maps to the mildest
    // one.
    const std::uint8_t status = r.u8();
    record.status = status > 2 ? MemberStatus::cleaned : static_cast<MemberStatus>(status);
    record.term = r.u32();
    record.stamp = read_stamp(r);
    if (r.ok()) records[name] = std::move(record);
  }
  return records;
}

std::string encode(const Frame& frame) {
  std::string out;
  ByteWriter w(out);
  // A frame's first byte is its index in Frame, whose order is therefore frozen.
  w.u8(static_cast<std::uint8_t>(frame.index()));
  frame.visit(Encoder{w});
  return out;
}

bool is_routine(std::string_view frame) {
  const std::uint8_t kind = ByteReader(frame).u8();
  return kind == Frame::index_of<Digest>() || kind == Frame::index_of<SharedDigest>();
}

Result<Frame> decode(std::string_view bytes) {
  ByteReader r(bytes);
  const std::uint8_t kind = r.u8();
  if (!r.ok()) return fail(Errc::malformed, "empty control frame");
  return decode_kind(kind, r);
}

}  // namespace meshmq::cluster::wire
