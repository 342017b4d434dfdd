#include "node/wills/stored_wills.hpp"

#include "base/bytes.hpp"
#include "broker/contract/ports/running_processes.hpp"
#include "node/tables/quarantine_notes.hpp"
#include "node/wills/dead_wills.hpp"

namespace meshmq::node {

namespace {

constexpr std::string_view stored_will_prefix = "will/";
constexpr std::string_view will_peers_key = "will peers";

std::string stored_will_key(std::string_view client_id) {
  return std::string(stored_will_prefix).append(client_id);
}

}  // namespace

StoredWills::StoredWills(const Config& config, std::uint64_t incarnation, StoreWriter& store, Node node)
    : config_(config),
      process_(broker::process_tag(config.name, incarnation)),
      store_(store),
      node_(std::move(node)) {}

std::uint64_t StoredWills::key_of(std::string_view client_id) const {
  return hash_bytes(client_id, process_);
}

void StoredWills::load(std::string_view key, std::string_view value) {
  ByteReader r(value);
  while (key == will_peers_key && r.ok() && !r.at_end()) former_peers_.insert(r.u64());
  if (!key.starts_with(stored_will_prefix)) return;
  const std::string client_id(key.substr(stored_will_prefix.size()));
  const std::uint64_t process = r.u64();
  const std::optional<LeftWill> will = decode_will(r.rest());
  if (!will) return;
  // It takes no room from the wills of connected clients.
  row_bytes_[key_of(client_id)] = 0;
  recovered_[client_id] = {will->message, process, node_.retained(will->message->topic())};
  by_delay_.emplace(std::chrono::seconds(will->delay_s), client_id);
}

void StoredWills::handle(const WillLeft& m, Now) {
  if (!m.message->retain()) return erase(m.client_id);
  recovered_.erase(m.client_id);
  unwritten_[m.client_id] = {m.message, m.delay_s, m.detached_at};
}

void StoredWills::erase(const std::string& client_id) {
  unwritten_.erase(client_id);
  const auto row = row_bytes_.find(key_of(client_id));
  if (row == row_bytes_.end()) return;
  bytes_ -= row->second;
  row_bytes_.erase(row);
  recovered_.erase(client_id);
  store_.defer(store_.erase(about_store, stored_will_key(client_id)));
}

void StoredWills::write_waiting() {
  for (const auto& [client_id, will] : std::exchange(unwritten_, {})) {
    erase(client_id);
    const std::string encoded = encode_will(will);
    const std::size_t bytes = client_id.size() + encoded.size();
    if (bytes_ + bytes > config_.wills_bytes) continue;
    bytes_ += row_bytes_[key_of(client_id)] = bytes;
    std::string value;
    ByteWriter(value).u64(process_);
    store_.write(about_store, stored_will_key(client_id), value + encoded);
  }
  // Today's peers know nothing of the recovered wills, and must not count as survivors after another crash.
  if (row_bytes_.empty() || !recovered_.empty() || !std::exchange(peers_changed_, false)) return;
  std::string tags;
  for (const auto& [name, tag] : peers_) ByteWriter(tags).u64(tag);
  store_.write(about_store, will_peers_key, std::move(tags));
}

void StoredWills::peer(const PeerEvent& event, Now) {
  if (std::holds_alternative<PeerForgotten>(event.what)) peers_.erase(event.node);
  const auto* came = std::get_if<PeerCame>(&event.what);
  if (came == nullptr) return;
  const std::uint64_t tag = peers_[event.node] = broker::process_tag(event.node, came->incarnation);
  peers_changed_ = true;
  has_survivor_ = has_survivor_ || former_peers_.contains(tag);
}

void StoredWills::tick(Now now) {
  if (now.mono >= next_write_) {
    next_write_ = now.mono + write_interval;
    write_waiting();
  }
  if (by_delay_.empty() || !node_.serves_clients()) return serving_since_.reset();
  if (!serving_since_) serving_since_ = now.mono;
  publish_due(now);
}

/// A durable session has its own copy of the will. A device may also have returned under another client ID,
/// which only its topic shows.
bool StoredWills::is_obsolete(const std::string& client_id, const Recovered& found) const {
  if (has_survivor_ || node_.has_session(client_id)) return true;
  const mqtt::MessagePtr current = node_.retained(found.will->topic());
  if (current && current->will() != mqtt::WillKind::none) return current->publisher() == client_id;
  return current && current.get() != found.retained.get();
}

void StoredWills::publish_due(Now now) {
  const Duration waited = has_survivor_ ? Duration::max() : now.mono - *serving_since_;
  if (waited < (node_.has_all_members() ? reconnect_wait : members_wait)) return;
  for (std::size_t i = 0;
       i < DeadWills::wills_per_tick && !by_delay_.empty() && by_delay_.begin()->first <= waited; ++i) {
    const std::string client_id = std::move(by_delay_.extract(by_delay_.begin()).mapped());
    const auto found = recovered_.find(client_id);
    if (found == recovered_.end()) continue;
    is_obsolete(client_id, found->second) ? erase(client_id) : publish(client_id, found->second, now);
  }
}

/// As a presumed will, it is refuted beyond a partition if the client has reconnected there.
void StoredWills::publish(const std::string& client_id, const Recovered& found, Now now) {
  mqtt::MessageParts parts = found.will->parts();
  parts.created_at = now.wall;
  parts.id = found.process;
  parts.will = mqtt::WillKind::presumed;
  const auto done = [this, client_id](broker::PublishRefusal refusal, Now) {
    if (!recovered_.contains(client_id)) return;
    if (refusal != broker::PublishRefusal::paused) return erase(client_id);
    by_delay_.emplace(Duration(0), client_id);
  };
  node_.publish(mqtt::Message::make(parts), done, now);
}

}  // namespace meshmq::node
