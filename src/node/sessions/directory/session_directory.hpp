#pragma once
// The cluster's directory of sessions: which node owns which client id.

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/hash.hpp"
#include "base/packed_map.hpp"
#include "cluster/replication/client_rows.hpp"
#include "node/sessions/directory/client_table.hpp"
#include "node/sessions/moves/move_context.hpp"

namespace meshmq::node {

/// The sessions of this node, as its control thread knows them.
struct OwnSession {
  cluster::RowStamp stamp;
  /// The time of the last clean start: older sessions of this client id are void.
  std::uint64_t void_before = 0;
  /// A tombstone: the session has ended, but another node still has one that it voided.
  bool over = false;
  std::string client_id;
};

/// Returns copies: a change takes effect with put(). Thread rule: one owner.
class OwnSessions {
 public:
  std::optional<OwnSession> find(cluster::ClientKey key) const {
    const std::string_view value = sessions_.find(as_packed(key));
    return value.empty() ? std::nullopt : std::optional(unpack(value));
  }
  void put(cluster::ClientKey key, const OwnSession& own) {
    scratch_.assign(as_packed(own.stamp)).append(as_packed(own.void_before)).append(as_packed(own.over));
    sessions_.set(as_packed(key), scratch_.append(own.client_id));
  }
  std::size_t size() const { return sessions_.size(); }
  void erase(cluster::ClientKey key) { sessions_.set(as_packed(key), {}); }
  template <class Visit>
  void for_each(Visit&& visit) const {
    sessions_.for_each([&](std::string_view, std::string_view value) { visit(unpack(value)); });
  }

 private:
  static OwnSession unpack(std::string_view value) {
    return {take_packed<cluster::RowStamp>(value), take_packed<std::uint64_t>(value),
            take_packed<bool>(value), std::string(value)};
  }

  PackedMap sessions_;
  std::string scratch_;
};

/// Each node publishes one replicated row for each of its sessions: the timestamp of the last CONNECT, and
/// the time before which a clean start has voided all sessions of that client id.
///
/// Timestamps of nodes that cannot reach each other are only as good as their clocks. A node that reaches
/// both corrects that: if a row arrives after a newer one of another node, it tells the sender
/// (wire::Behind), which renews the timestamp unless its client already has the CONNACK.
///
/// Pure. Thread rule: one owner.
class SessionDirectory {
 public:
  /// `key_seed` is secret and the same on all nodes of a cluster.
  SessionDirectory(MoveContext& context, std::uint64_t key_seed) : context_(context), key_seed_(key_seed) {}

  /// Called when a client has connected, or its session has ended or left.
  std::function<void(std::string_view client_id)> on_change;
  /// Called when a session of this node is registered, restored or promoted.
  std::function<void(const std::string& client_id)> on_publish;
  /// Called with each row that is set; the node is empty for our own.
  std::function<void(ClientKey, std::string_view node, RowStamp)> on_row;
  /// Whether the client is connected to this node, with a will.
  std::function<bool(std::string_view client_id)> has_open_will = [](std::string_view) { return false; };

  ClientKey key_of(std::string_view client_id) const { return hash_bytes(client_id, key_seed_); }
  std::uint64_t key_seed() const { return key_seed_; }
  /// Publishes this node's rows again, under the keys of another seed.
  void rekey(std::uint64_t key_seed);

  // --- this node's sessions
  /// Returns the session's timestamp, which never decreases.
  RowStamp register_session(const std::string& client_id, RowStamp stamp, bool clean_start = false);
  /// The session has moved.
  void unregister_session(std::string_view client_id);
  /// The session has ended. Its row stays as a tombstone while another node has a session that it voided.
  void end_session(std::string_view client_id);
  /// Registers a session that was read from disk.
  void restore(const std::string& client_id, const ClientRow& row);
  /// Registers a session that was promoted from a replica, and returns its timestamp.
  RowStamp register_promoted(const std::string& client_id, const ClientRow& row);
  /// Replaces the time before which this node's row voids other sessions, and returns the former one.
  std::uint64_t exchange_void_before(std::string_view client_id, std::uint64_t time);
  /// Makes the other nodes look at the row again.
  void republish(std::string_view client_id);
  /// Includes tombstones.
  std::optional<OwnSession> own(std::string_view client_id) const { return own_.find(key_of(client_id)); }
  const OwnSessions& own_sessions() const { return own_; }
  bool has_session(std::string_view client_id) const {
    const auto session = own(client_id);
    return session && !session->over;
  }
  ClientRow row_of(std::string_view client_id) const;

  // --- the rows of all nodes
  std::optional<ClientRow> set(ClientKey key, Slot slot, const ClientRow& row);
  std::optional<ClientRow> erase(ClientKey key, Slot slot);
  const ClientTable& table() const { return table_; }
  void set_hidden(Slot slot, bool hidden) { table_.set_hidden(slot, hidden); }
  /// The newest first, this node's own row included.
  std::vector<ClientTable::Holder> holders(std::string_view client_id) const {
    return table_.holders(key_of(client_id));
  }
  std::optional<RowStamp> row_at(const std::string& node, std::string_view client_id) const;
  /// The other running node with the newest row; empty: none.
  std::string running_holder(std::string_view client_id) const;
  /// The holder waits for its failover, and this session has already been promoted or replaced elsewhere.
  bool has_failed_over(std::string_view client_id, const ClientTable::Holder& holder) const;
  /// The timestamp of the newest session on a running node, this one included.
  std::optional<RowStamp> newest_running(std::string_view client_id) const;
  /// Also true if this node has no row.
  bool newer_elsewhere(std::string_view client_id) const;
  /// Sessions from before this time are void.
  std::uint64_t void_before(std::string_view client_id) const;
  /// The same for the session with this timestamp: of two clean starts at the same time, one voids the other.
  std::uint64_t void_before(std::string_view client_id, RowStamp older) const;

  void handle(const wire::Behind& f, Now now);
  /// Must precede the acknowledgement of the rows that have arrived.
  void send_corrections();
  void tick();

 private:
  bool voids_others(ClientKey key, const OwnSession& own) const;
  void drop_tombstone_if_unused(ClientKey key);
  void publish(ClientKey key, const OwnSession& own);

  MoveContext& context_;
  std::uint64_t key_seed_;
  ClientTable table_;
  OwnSessions own_;
  std::set<ClientKey> withdrawn_;  ///< by other nodes, since the last tick
  std::vector<std::pair<std::string, wire::Behind>> corrections_;
};

}  // namespace meshmq::node
