#include "node/backup/restore_rows.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "base/hash.hpp"
#include "broker/journal/journal_rows.hpp"
#include "node/replication/replica_wire.hpp"

namespace meshmq::node::backup {

namespace {

/// Sets the flag in place (docs/wire/session-v1.md), because attributes can be encoded only from a running
/// session.
std::string with_uncertain_packet_ids(std::string tail) {
  constexpr char ids_uncertain = 4;
  ByteReader r(tail);
  r.bytes(broker::JournalBatch::Head::stamp_bytes);
  r.bytes16();  // the zone's name and its two limits
  r.varint();
  r.varint();
  if (!r.at_end()) tail[tail.size() - r.rest().size()] |= ids_uncertain;
  return tail;
}

/// An unreadable row stays as it is, and the node reports it.
std::string restored_head(const std::string& value, const std::string& node, const NewNames& names) {
  broker::Session session;
  session.journal = std::make_unique<broker::JournalState>();
  ByteReader r(std::string_view(value).substr(1));
  if (!read_head(r, session, *session.journal)) return value;
  broker::FormerOwners& owners = session.arrival->former_owners;
  const bool was_dormant = owners.is_dormant();
  owners.promote_from(node);
  // A merge takes a dormant session for a mere replica, and drops its subscriptions.
  if (!was_dormant) owners.client_connected();
  const broker::FormerOwners before = owners;
  for (const auto& [old_name, new_name] : names) {
    if (before.was_at(old_name)) owners.leave(new_name);
  }
  return head_value(session) + with_uncertain_packet_ids(std::string(r.rest()));
}

std::string restored_hint(const std::string& value, const NewNames& names) {
  ByteReader r(std::string_view(value).substr(1));
  const auto renamed = names.find(std::string(r.bytes16()));
  if (renamed == names.end()) return value;
  std::string result = broker::new_row_value();
  ByteWriter(result).bytes16(renamed->second);
  return result.append(r.rest());
}

/// Rewrites a journal and the replicas next to it.
struct JournalRewrite {
  const NewNames& names;
  const cluster::ClusterId new_cluster;
  const ReadPage& read;
  const TakeBatch& write;

  /// `prefix` selects a replica. If it is empty, the rows are the node's own.
  Result<void> rows(const std::string& prefix, broker::RowKind kind,
                    const std::function<std::string(const StoreChange&)>& changed) const {
    StoreQuery range = range_of(prefix.empty() ? StoreArea::journal : StoreArea::replicas, kind);
    range.from.insert(0, prefix);
    range.to.insert(0, prefix);
    return for_each_page(read, range, [&](StoreBatch page) {
      for (StoreChange& row : page) {
        if (row.value->starts_with(broker::journal_row_version)) row.value = changed(row);
      }
      return write(page);
    });
  }

  Result<void> sessions(const std::string& prefix, const std::string& owner) const {
    const auto head = [&](const StoreChange& row) { return restored_head(*row.value, owner, names); };
    if (auto heads = rows(prefix, broker::RowKind::head, head); !heads || names.empty()) return heads;
    return rows(prefix, broker::RowKind::hint,
                [&](const StoreChange& row) { return restored_hint(*row.value, names); });
  }

  /// Journals get new IDs, so that no promotion in the original cluster applies to them if the two ever meet.
  LogPosition renamed(LogPosition at) const {
    at.log ^= new_cluster.value;
    return at;
  }

  std::string position(const StoreChange& row, const std::string& owner) const {
    ByteReader r(std::string_view(*row.value).substr(1));
    std::string value = broker::new_row_value();
    ByteWriter w(value);
    replica_wire::write_position(w, renamed(replica_wire::read_position(r)));
    w.bytes16(names.at(owner));
    return value;
  }

  std::string statuses(const StoreChange& row) const {
    ByteReader r(*row.value);
    std::string value(r.bytes(2));  // the version, and whether there are durable sessions
    JournalStatuses kept;
    for (const auto& [log, status] : replica_wire::read_statuses(r)) {
      const LogPosition promoted = renamed(status.promoted);
      if (names.contains(status.primary))
        kept[promoted.log] = {names.at(status.primary), status.term, promoted};
    }
    ByteWriter w(value);
    replica_wire::write_statuses(w, kept);
    return value.append(r.rest());
  }

  /// Without the replicas, a client that connects before its node has started would get a new session. Those
  /// of other nodes than the renamed ones keep their cluster ID, and are discarded.
  Result<void> replicas() const {
    std::map<std::string, std::string> primaries;
    Result<void> result = rows({}, broker::RowKind::replica, [&](const StoreChange& row) {
      ByteReader r(std::string_view(*row.value).substr(1));
      const auto primary = names.find(std::string(r.bytes16()));
      if (primary == names.end()) return *row.value;
      primaries[row.key.substr(1)] = primary->first;
      std::string value = broker::new_row_value();
      ByteWriter w(value);
      w.bytes16(primary->second);
      replica_wire::write_position(w, renamed(replica_wire::read_position(r)));
      r.u64();
      w.u64(new_cluster.value);
      return value.append(r.rest());
    });
    for (const auto& [prefix, primary] : primaries) {
      if (result) result = sessions(prefix, primary);
    }
    return result;
  }
};

}  // namespace

Result<NewNames> parse_new_names(std::span<const std::string> words, const Manifest& manifest) {
  const auto invalid = [&](const std::string& why) {
    return fail(Errc::invalid_argument,
                fmt::format("--rename: {}; the backup has {}", why, fmt::join(manifest.nodes(), ", ")));
  };
  NewNames names;
  std::set<std::string> taken;
  for (const std::string& word : words) {
    const std::string old_name = word.substr(0, word.find('='));
    const std::string new_name = word.substr(std::min(old_name.size() + 1, word.size()));
    if (!is_node_name(new_name)) return invalid("expected OLD=NEW with two node names, not " + word);
    if (manifest.find(old_name) == nullptr) return invalid("unknown node " + old_name);
    if (!names.emplace(old_name, new_name).second || !taken.insert(new_name).second)
      return invalid(word + " repeats a name");
  }
  if (!names.empty() && names.size() != manifest.parts.size())
    return invalid("list all nodes, and use the same list on every machine");
  return names;
}

cluster::Membership renamed_cluster(const cluster::Membership& before, const NewNames& names,
                                    WallMillis taken_at) {
  const auto time = static_cast<std::uint64_t>(taken_at);
  std::uint64_t id = hash_mix(before.id().value, time);
  cluster::MemberRecords records;
  for (const auto& [old_name, new_name] : names) {
    id = hash_bytes(new_name, id);
    records[new_name] = {.status = cluster::MemberStatus::member};
  }
  cluster::Membership after(names.at(before.self()), cluster::ClusterId(id));
  after.adopt(after.id(), records);
  for (const auto& [old_name, bits] : before.features()) {
    if (names.contains(old_name)) after.set_features(names.at(old_name), bits);
  }
  return after;
}

Result<void> for_each_page(const ReadPage& read, StoreQuery range, const TakeBatch& take) {
  for (;;) {
    const Result<StorePage> page = read(range);
    if (!page) return tl::unexpected(page.error());
    if (auto taken = take(page->rows); !taken || !page->more) return taken;
    range.from = page->next_key();
  }
}

Result<void> restore_journal(const std::string& node, const NewNames& names, cluster::ClusterId new_cluster,
                             const ReadPage& read, const TakeBatch& write) {
  const JournalRewrite rewrite{names, new_cluster, read, write};
  if (auto own = rewrite.sessions({}, node); !own || names.empty()) return own;
  const auto position = [&](const StoreChange& row) { return rewrite.position(row, node); };
  const auto statuses = [&](const StoreChange& row) { return rewrite.statuses(row); };
  return rewrite.rows({}, broker::RowKind::position, position)
      .and_then([&] { return rewrite.rows({}, broker::RowKind::statuses, statuses); })
      .and_then([&] { return rewrite.replicas(); });
}

}  // namespace meshmq::node::backup
