#include "node/wills/reconnections.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace meshmq::node {

bool Reconnections::is_connected(std::string_view client_id, Slot except) const {
  return std::ranges::any_of(
      reachable_, [&](Slot owner) { return owner != except && has_open_will(rows_, owner, client_id); });
}

void Reconnections::update(Absence& absence, std::string_view client_id) const {
  const bool connected = is_connected(client_id, absence.slot);
  if (absence.lasts() || !connected) absence.changes[hash_bytes(client_id, key_seed_)] = connected;
}

void Reconnections::peer_lost(Slot slot, const std::string& node, std::uint64_t process) {
  Absence& absence = absences_[process];
  absence.slot = slot;
  absence.node = node;
  absence.until = TimePoint::max();
  const WillRows::Rows* rows = rows_.of(slot);
  if (rows == nullptr) return;
  // Clients may have noticed the failure sooner than this node.
  for (const auto& [client_id, value] : *rows) {
    if (is_connected(client_id, slot)) update(absence, client_id);
  }
}

void Reconnections::row_set(Slot owner, std::string_view client_id) {
  for (auto& [process, absence] : absences_) {
    if (owner != absence.slot) {
      update(absence, client_id);
    } else if (!absence.lasts()) {
      // The client is back on that node, whose next will is a current one.
      absence.changes[hash_bytes(client_id, key_seed_)] = false;
    }
  }
}

void Reconnections::row_erased(std::string_view client_id) {
  for (auto& [process, absence] : absences_) update(absence, client_id);
}

/// The workers share the list, so it is replaced rather than changed.
bool Reconnections::Absence::apply_changes() {
  std::erase_if(changes, [this](const auto& change) {
    return std::ranges::binary_search(*keys, change.first) == change.second;
  });
  if (changes.empty()) return false;
  auto merged = std::make_shared<std::vector<std::uint64_t>>();
  merged->reserve(keys->size() + changes.size());
  auto rest = keys->begin();
  for (const auto& [key, listed] : std::exchange(changes, {})) {
    const auto place = std::lower_bound(rest, keys->end(), key);
    merged->insert(merged->end(), rest, place);
    if (listed) merged->push_back(key);
    rest = listed ? place : place + 1;
  }
  merged->insert(merged->end(), rest, keys->end());
  keys = std::move(merged);
  return true;
}

bool Reconnections::tick(const std::function<bool(const std::string&)>& is_absent, TimePoint now) {
  bool changed = std::erase_if(absences_, [now](const auto& item) { return item.second.until <= now; }) != 0;
  for (auto& [process, absence] : absences_) {
    if (absence.lasts() && !is_absent(absence.node)) absence.until = now + lateness_;
    changed = absence.apply_changes() || changed;
  }
  return changed;
}

std::vector<broker::ReconnectedClients> Reconnections::lists() const {
  std::vector<broker::ReconnectedClients> all;
  for (const auto& [process, absence] : absences_) {
    if (!absence.keys->empty()) all.push_back({process, absence.keys, key_seed_});
  }
  return all;
}

}  // namespace meshmq::node
