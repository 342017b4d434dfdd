#include "cluster/replication/owned_tables.hpp"

#include <optional>
#include <utility>

#include "base/bytes.hpp"
#include "base/hash.hpp"
#include "cluster/contract/wire.hpp"

namespace meshmq::cluster {

namespace {

/// A group without members has no row.
std::uint64_t group_digest(std::string_view group, topic::GroupWeight weight) {
  if (weight.total == 0) return 0;
  return hash_mix(hash_bytes(group), std::uint64_t{weight.online} << 32 | weight.total);
}

std::optional<topic::GroupWeight> weight_of(std::string_view value) {
  ByteReader r(value);
  const std::uint64_t online = r.varint();
  const std::uint64_t total = r.varint();
  if (!r.ok() || total == 0 || total > UINT32_MAX || online > total) return std::nullopt;
  return topic::GroupWeight{static_cast<std::uint32_t>(online), static_cast<std::uint32_t>(total)};
}

void append_client_row(std::string& bytes, const ClientRow& row) {
  ByteWriter w(bytes);
  wire::write(w, row.stamp);
  w.u64(row.void_before);
}

}  // namespace

// ---------------------------------------------------------------- routes

RowChange RouteRows::change(std::string_view filter, bool add) {
  return {.rows = add ? 1 : -1, .digest = hash_bytes(filter), .routes = true};
}

RowChange RouteRows::apply(RowOwner owner, bool add, std::string_view key, std::string_view) {
  const bool changed = add ? routes_.add(key, owner.slot) : routes_.remove(key, owner.slot);
  return changed ? change(key, add) : RowChange{};
}

std::uint64_t RouteRows::digest(std::string_view key, std::string_view) const {
  return hash_bytes(key);
}

Cursor<OwnedRow> RouteRows::scan(std::optional<Slot> owner) const {
  return {[this, owner, rows = routes_.rows()](Budget& budget, const Cursor<OwnedRow>::Visit& visit) {
    return rows.advance(budget, [&](const RouteRow& row) {
      bool own = false;
      row.slots.for_each([&](Slot slot) {
        if (slot.value < own_slots_) {
          if (std::exchange(own, true)) return;
          slot = own_slot;
        }
        if (!owner || slot == *owner) visit({slot, row.filter, {}, hash_bytes(row.filter)});
      });
    });
  }};
}

// ---------------------------------------------------------------- shared groups

std::string GroupRows::value_of(topic::GroupWeight weight) {
  std::string value;
  if (weight.total == 0) return value;
  ByteWriter w(value);
  w.varint(weight.online);
  w.varint(weight.total);
  return value;
}

RowChange GroupRows::change(std::string_view group, topic::GroupWeight before, topic::GroupWeight now) {
  return {.rows = (now.total != 0 ? 1 : 0) - (before.total != 0 ? 1 : 0),
          .digest = group_digest(group, before) ^ group_digest(group, now),
          .routes = true};
}

RowChange GroupRows::apply(RowOwner owner, bool add, std::string_view key, std::string_view value) {
  const auto weight = add ? weight_of(value) : topic::GroupWeight();
  if (!weight) return {};
  const topic::GroupWeight before = routes_.group_weight(key, owner.slot);
  if (!routes_.set_group(key, {owner.slot, *weight, hash_bytes(owner.node)})) return {};
  return change(key, before, *weight);
}

std::uint64_t GroupRows::digest(std::string_view key, std::string_view value) const {
  return group_digest(key, weight_of(value).value_or(topic::GroupWeight()));
}

Cursor<OwnedRow> GroupRows::scan(std::optional<Slot> owner) const {
  return {[this, owner, next = std::size_t{0}](Budget& budget, const Cursor<OwnedRow>::Visit& visit) mutable {
    const auto take = [&](Slot slot, std::string_view group, topic::GroupWeight weight) {
      if (weight.total != 0 && (!owner || slot == *owner))
        visit({slot, group, value_of(weight), group_digest(group, weight)});
    };
    return routes_.scan_shared(next, budget, [&](const RouteRow& row) {
      for (const GroupTable::Group& group : row.groups) {
        budget.spend(group.slots.size(), group.name.size());
        topic::GroupWeight own;
        for (const GroupSlot& member : group.slots) {
          if (member.slot.value >= own_slots_) {
            take(member.slot, group.name, member.weight);
          } else {
            own.online += member.weight.online;
            own.total += member.weight.total;
          }
        }
        take(own_slot, group.name, own);
      }
    });
  }};
}

// ---------------------------------------------------------------- sessions

std::string SessionRows::key_of(ClientKey key) {
  std::string bytes;
  ByteWriter(bytes).u64(key);
  return bytes;
}

std::string SessionRows::value_of(const ClientRow& row) {
  std::string bytes;
  append_client_row(bytes, row);
  return bytes;
}

RowChange SessionRows::set(Slot owner, ClientKey key, const ClientRow& row) {
  const auto earlier = clients_.set(key, owner, row);
  RowChange change{.rows = 1, .digest = client_row_digest(key, row)};
  if (earlier) change = {.rows = 0, .digest = change.digest ^ client_row_digest(key, *earlier)};
  return change;
}

RowChange SessionRows::erase(Slot owner, ClientKey key) {
  const auto earlier = clients_.erase(key, owner);
  return earlier ? RowChange{.rows = -1, .digest = client_row_digest(key, *earlier)} : RowChange{};
}

RowChange SessionRows::apply(RowOwner owner, bool add, std::string_view key, std::string_view value) {
  ByteReader key_bytes(key);
  ByteReader r(value);
  const ClientKey client = key_bytes.u64();
  if (!key_bytes.ok()) return {};
  if (!add) return erase(owner.slot, client);
  ClientRow row{.stamp = wire::read_row_stamp(r)};
  row.void_before = r.u64();
  return r.ok() ? set(owner.slot, client, row) : RowChange{};
}

Cursor<OwnedRow> SessionRows::scan(std::optional<Slot> owner) const {
  return {[owner, rows = clients_.scan()](Budget& budget, const Cursor<OwnedRow>::Visit& visit) {
    return rows.advance(budget, [&](const ClientRows::Entry& entry) {
      if (!owner || entry.slot == *owner)
        visit({entry.slot, key_of(entry.key), value_of(entry.row), client_row_digest(entry.key, entry.row)});
    });
  }};
}

std::uint64_t SessionRows::digest(std::string_view key, std::string_view value) const {
  ByteReader r(value);
  return client_row_digest(ByteReader(key).u64(), {wire::read_row_stamp(r), r.u64()});
}

}  // namespace meshmq::cluster
