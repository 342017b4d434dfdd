#include "node/sessions/directory/client_table.hpp"

#include <algorithm>
#include <string>

namespace meshmq::node {

namespace {

constexpr std::size_t holder_bytes = sizeof(Slot) + sizeof(ClientRow);

ClientTable::Holder take_holder(std::string_view& bytes) {
  return {take_packed<Slot>(bytes), take_packed<ClientRow>(bytes)};
}

}  // namespace

std::optional<ClientRow> ClientTable::set(ClientKey key, Slot slot, const ClientRow& row) {
  return exchange(key, slot, row);
}

std::optional<ClientRow> ClientTable::erase(ClientKey key, Slot slot) {
  return exchange(key, slot, std::nullopt);
}

std::optional<ClientRow> ClientTable::exchange(ClientKey key, Slot slot,
                                               const std::optional<ClientRow>& row) {
  std::optional<ClientRow> earlier;
  std::string& packed = scratch_;
  packed.clear();
  if (row) packed.append(as_packed(slot)).append(as_packed(*row));
  for (std::string_view rest = holders_.find(as_packed(key)); !rest.empty();) {
    const Holder holder = take_holder(rest);
    if (holder.slot == slot) {
      earlier = holder.row;
    } else {
      packed.append(as_packed(holder.slot)).append(as_packed(holder.row));
    }
  }
  holders_.set(as_packed(key), packed);
  if (row) ++size_;
  if (earlier) --size_;
  return earlier;
}

void ClientTable::prefetch_rows(std::span<const ClientKey> keys) const {
  std::vector<std::string_view> packed;
  packed.reserve(keys.size());
  for (const ClientKey& key : keys) packed.push_back(as_packed(key));
  holders_.prefetch_rows(packed);
}

std::size_t ClientTable::holder_count(ClientKey key) const {
  if (!hidden_.empty()) return holders(key).size();
  return holders_.find(as_packed(key)).size() / holder_bytes;
}

std::vector<ClientTable::Holder> ClientTable::holders(ClientKey key) const {
  std::vector<Holder> result;
  for (std::string_view rest = holders_.find(as_packed(key)); !rest.empty();)
    result.push_back(take_holder(rest));
  std::erase_if(result, [this](const Holder& holder) { return hidden_.contains(holder.slot); });
  std::sort(result.begin(), result.end(),
            [](const Holder& a, const Holder& b) { return a.row.stamp > b.row.stamp; });
  return result;
}

Cursor<cluster::ClientRows::Entry> ClientTable::scan() const {
  return {[this, at = PackedMap::Position()](Budget& budget, const auto& visit) mutable {
    return holders_.scan(at, budget, [&](std::string_view packed_key, std::string_view rest) {
      const auto key = take_packed<ClientKey>(packed_key);
      while (!rest.empty()) {
        const Holder holder = take_holder(rest);
        visit({key, holder.slot, holder.row});
      }
    });
  }};
}

void ClientTable::for_each_row(const std::function<void(ClientKey, Slot, const ClientRow&)>& visit) const {
  Budget unlimited(SIZE_MAX);
  scan().advance(unlimited, [&](const auto& entry) { visit(entry.key, entry.slot, entry.row); });
}

}  // namespace meshmq::node
