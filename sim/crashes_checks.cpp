// What must hold when the nodes of Crashes have come to rest.

#include <fmt/format.h>

#include <algorithm>

#include "broker/journal/journal_rows.hpp"
#include "sim/crashes.hpp"

namespace meshmq::sim {

using broker::RowKind;

void Crashes::check_messages(Faults& faults) {
  outcome_.promises = 0;
  for (MessageId message = 0; message < sent_.size(); ++message) {
    if (!sent_[message].acknowledged) continue;
    if (sent_[message].owed_to_group) faults.push_back(fmt::format("the group never gets {}", message));
    for (const User* reader : sent_[message].readers) {
      ++outcome_.promises;
      if (!reader->got.contains(message))
        faults.push_back(fmt::format("{} never gets {}", reader->device->id(), message));
    }
  }
  for (const User& user : users_) {
    if (!user.device->ready() || user.device->in_flight() != 0)
      faults.push_back(user.device->id() + " is never answered");
    if (user.device->unreleased() != 0) faults.push_back(user.device->id() + " holds a packet id for ever");
  }
}

void Crashes::check_disks(bool with_ids, Faults& faults) {
  std::map<RowKind, std::size_t> rows;
  for (const std::string& node : names_) {
    for (const auto& [key, value] : disk(node).rows()) {
      if (key.first == node::StoreArea::journal) ++rows[static_cast<RowKind>(key.second[0])];
    }
    if (find(node)->control().stats().session_store_bytes != 0)
      faults.push_back(node + " counts bytes of messages");
  }
  if (rows[RowKind::head] < users_.size()) faults.emplace_back("a session is not on disk");
  for (const auto& [kind, count] : rows) {
    if (kind >= RowKind::position || (kind == RowKind::dedup && !with_ids)) continue;
    if (count > (kind <= RowKind::window ? users_.size() : 0))
      faults.push_back(fmt::format("{} rows of kind {} are on the disks", count, static_cast<int>(kind)));
  }
}

/// Each row of a journal stands in as many copies as there can be, and no other row in any.
void Crashes::check_copies(Faults& faults) {
  const auto wanted = static_cast<int>(std::min(copies_, names_.size() - 1));
  std::map<std::pair<std::string_view, std::string_view>, int> missing;
  for (const std::string& node : names_) {
    for (const auto& [place, value] : disk(node).rows()) {
      const std::string_view key = place.second;
      if (place.first == node::StoreArea::replicas) --missing[{key.substr(sizeof(std::uint64_t)), value}];
      if (place.first == node::StoreArea::journal && static_cast<RowKind>(key[0]) < RowKind::position)
        missing[{key, value}] += wanted;
    }
  }
  if (std::ranges::any_of(missing, [](const auto& row) { return row.second != 0; }))
    faults.emplace_back("copies differ from their journals");
}

}  // namespace meshmq::sim
