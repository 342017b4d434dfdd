#pragma once
// The owned tables that the cluster module implements: routes, shared groups and sessions.

#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/replication/client_rows.hpp"
#include "cluster/replication/owned_rows.hpp"
#include "cluster/routing/routes.hpp"

namespace meshmq::cluster {

/// A filter for which a node has subscribers. Key: the filter; no value.
class RouteRows final : public OwnedRows {
 public:
  /// Slots below `own_slots` are this node's workers.
  RouteRows(RouteWriter& routes, std::uint32_t own_slots) : routes_(routes), own_slots_(own_slots) {}

  static RowChange change(std::string_view filter, bool add);
  RowChange apply(RowOwner owner, bool add, std::string_view key, std::string_view value) override;
  std::uint64_t digest(std::string_view key, std::string_view value) const override;
  Cursor<OwnedRow> scan(std::optional<Slot> owner) const override;

 private:
  RouteWriter& routes_;
  std::uint32_t own_slots_;
};

/// The members of a shared group on a node. Key: `$share/<group>/<filter>`; value: see value_of().
class GroupRows final : public OwnedRows {
 public:
  GroupRows(RouteWriter& routes, std::uint32_t own_slots) : routes_(routes), own_slots_(own_slots) {}

  /// Varint online members, varint all members; empty if there are none.
  static std::string value_of(topic::GroupWeight weight);
  static RowChange change(std::string_view group, topic::GroupWeight before, topic::GroupWeight now);
  RowChange apply(RowOwner owner, bool add, std::string_view key, std::string_view value) override;
  std::uint64_t digest(std::string_view key, std::string_view value) const override;
  Cursor<OwnedRow> scan(std::optional<Slot> owner) const override;

 private:
  RouteWriter& routes_;
  std::uint32_t own_slots_;
};

/// A session that a node owns. Key: u64 client key; value: its stamp, u64 void_before.
class SessionRows final : public OwnedRows {
 public:
  explicit SessionRows(ClientRows& clients) : clients_(clients) {}

  static std::string key_of(ClientKey key);
  static std::string value_of(const ClientRow& row);
  RowChange set(Slot owner, ClientKey key, const ClientRow& row);
  RowChange erase(Slot owner, ClientKey key);
  RowChange apply(RowOwner owner, bool add, std::string_view key, std::string_view value) override;
  std::uint64_t digest(std::string_view key, std::string_view value) const override;
  Cursor<OwnedRow> scan(std::optional<Slot> owner) const override;

 private:
  ClientRows& clients_;
};

}  // namespace meshmq::cluster
