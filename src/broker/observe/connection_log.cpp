#include "broker/observe/connection_log.hpp"

#include <algorithm>

namespace meshmq::broker {

namespace {

/// Seeded, because the unseeded hash has already chosen the worker.
std::uint64_t connection_log_key(std::string_view client_id) {
  return hash_bytes(client_id, 0x636f6e6e);
}

std::string_view usual_detail(std::string_view reason) {
  if (reason == "normal") return "the client sent DISCONNECT";
  if (reason == "tcp_closed") return "the connection closed without DISCONNECT";
  if (reason == "evacuated") return "the node sent its clients to other nodes";
  return {};
}

}  // namespace

std::size_t ConnectionLog::insert(const Session& session, std::string_view reason, Now now) {
  if (!records_) records_ = std::make_unique_for_overwrite<Records>();
  const std::uint64_t client = connection_log_key(session.client_id);
  std::uint8_t& added = added_[client % rings];
  const std::size_t index = client % rings * ring_size + added % ring_size;
  Record& record = (*records_)[index];
  if (added >= ring_size) {
    ++displaced_;
    if (record.has_detail) details_.erase(index);
  }
  if (++added == 2 * ring_size) added = ring_size;
  record.client = client;
  record.connected_at = session.connected_at;
  record.disconnected_at = now.wall;
  record.reason = reason.data();
  record.reason_size = static_cast<std::uint8_t>(reason.size());
  record.peer_size =
      static_cast<std::uint8_t>(session.peername.view().copy(record.peer.data(), record.peer.size()));
  record.has_detail = false;
  return index;
}

void ConnectionLog::add(const Session& session, std::string_view reason, std::string_view detail,
                        bool taken_over, Now now) {
  const std::size_t index = insert(session, reason, now);
  if (detail.empty()) return;
  (*records_)[index].has_detail = true;
  details_[index] = {taken_over ? shortened(session.client_id, 96) : "", shortened(detail, 200), taken_over,
                     now.mono};
}

std::vector<std::size_t> ConnectionLog::indexes_of(std::uint64_t client) const {
  std::vector<std::size_t> indexes;
  const std::size_t added = added_[client % rings];
  for (std::size_t age = 1; age <= std::min(added, ring_size); ++age) {
    const std::size_t index = client % rings * ring_size + (added - age) % ring_size;
    if ((*records_)[index].client == client) indexes.push_back(index);
  }
  return indexes;
}

std::vector<EndedConnection> ConnectionLog::list(std::string_view client_id) const {
  std::vector<EndedConnection> found;
  for (const std::size_t index : indexes_of(connection_log_key(client_id))) {
    const Record& record = (*records_)[index];
    const std::string reason(record.reason, record.reason_size);
    found.push_back({std::string(record.peer.data(), record.peer_size), reason,
                     record.has_detail ? details_.at(index).text : std::string(usual_detail(reason)),
                     record.connected_at, record.disconnected_at});
  }
  return found;
}

AffectedClients ConnectionLog::duplicate_ids(TimePoint now) const {
  const auto is_recent_takeover = [&](std::size_t index) {
    const auto found = details_.find(index);
    return found != details_.end() && found->second.taken_over && now - found->second.at < takeover_window;
  };
  AffectedClients clients;
  for (const auto& [index, detail] : details_) {
    if (!detail.taken_over) continue;
    const std::vector<std::size_t> latest = indexes_of((*records_)[index].client);
    if (latest.front() == index && latest.size() >= takeovers_min &&
        std::all_of(latest.begin(), latest.begin() + takeovers_min, is_recent_takeover))
      clients.add(detail.client_id);
  }
  return clients;
}

}  // namespace meshmq::broker
