#include "node/wills/wills.hpp"

#include <utility>
#include <variant>
#include "node/tables/deferred_message.hpp"

namespace meshmq::node {

namespace {

constexpr Slot own_slot(0);

}  // namespace

Wills::Wills(const Config& config, ControlPorts& ports, std::uint64_t incarnation, Submissions& submissions,
             cluster::Cluster& cluster, SessionMoves& moves, Logger log)
    : config_(config),
      ports_(ports),
      self_{{broker::process_tag(config.name, incarnation)}},
      submissions_(submissions),
      cluster_(cluster),
      moves_(moves),
      log_(log),
      dead_(config.name, incarnation, config.dead_node_wills, rows_, *this, log) {
  cluster_.replicator().add_table(cluster::LogEntry::Table::wills, rows_);
  moves_.directory().on_row = [this](ClientKey key, std::string_view node, RowStamp row) {
    hear_row(key, node, row);
  };
}

void Wills::hear_row(ClientKey key, std::string_view node, RowStamp row) {
  if (dead_.dead_nodes() == 0) return;
  const auto peer = peers_.find(node);
  if (peer != peers_.end() && row < peer->second.crashed) restored_[key] = peer->second.crashed;
  if (is_restored(key, row)) return;
  dead_.came_back(key);
  dead_.came_back(~key);
}

/// A client's row of Presence has the complement of its key.
ClientKey Wills::key_of(std::string_view client_id) const {
  const auto present = Presence::client_of(client_id);
  return present ? ~moves_.key_of(*present) : moves_.key_of(client_id);
}

bool Wills::is_restored(ClientKey key, RowStamp row) const {
  const auto it = restored_.find(key);
  return is_promoted(row) || (it != restored_.end() && row < it->second);
}

bool Wills::lives(std::string_view client_id) const {
  const std::optional<RowStamp> newest = moves_.newest_running(client_id);
  return newest && !is_restored(key_of(client_id), *newest);
}

bool Wills::is_connected_with_will(const std::string& client_id) const {
  const WillRows::Rows* rows = rows_.of(own_slot);
  if (rows == nullptr || !rows->contains(client_id)) return false;
  const std::optional<LeftWill> will = decode_will(rows->at(client_id));
  return will && will->detached_at == 0;
}

bool Wills::refutes(const mqtt::Message& will, const mqtt::Message* previous, RowStamp of_previous) const {
  if (self_.refute(will)) return true;
  const std::string client_id(will.publisher());
  if (previous == nullptr || previous->publisher() != client_id || previous->will() != mqtt::WillKind::none)
    return false;
  // If the connection here is only half open, its own will follows.
  if (!is_connected_with_will(client_id) || moves_.directory().newer_elsewhere(client_id)) return false;
  return moves_.directory().row_of(client_id).stamp < of_previous;
}

void Wills::set_running(const std::string& node, bool runs) {
  const std::uint64_t tag = broker::process_tag(node, peers_[node].incarnation);
  runs ? (void)running_.tags.insert(tag) : (void)running_.tags.erase(tag);
  tell_workers(ports_, config_.workers, ProcessesChanged{running_});
}

void Wills::hear(const std::string& node, const PeerCame& peer, Now now) {
  PeerLife& life = peers_[node];
  running_.tags.erase(broker::process_tag(node, life.incarnation));
  presence_.peer_up(node, peer.slot, life.incarnation == peer.incarnation);
  if (std::exchange(life.incarnation, peer.incarnation) != peer.incarnation) life.crashed = life.lost;
  set_running(node, true);
  dead_.peer_up(peer.slot, node, peer.incarnation, now);
}

void Wills::peer(const PeerEvent& event, Now now) {
  std::visit([&](const auto& what) { hear(event.node, what, now); }, event.what);
}

void Wills::hear(const std::string& node, const PeerWent& peer, Now now) {
  set_running(node, false);
  if (!peer.lost) return dead_.peer_left(node);
  peers_[node].lost = cluster_.row_stamp(now);
  // Converted to that node's clock, which its clients' times use.
  dead_.peer_lost(peer.slot, node, {now.mono, now.wall - cluster_.clocks().ahead_of(node)});
}

std::size_t Wills::bytes_of(const std::string& client_id) const {
  const WillRows::Rows* rows = rows_.of(own_slot);
  if (rows == nullptr) return 0;
  const auto row = rows->find(client_id);
  return row == rows->end() ? 0 : row->first.size() + row->second.size();
}

void Wills::write(const std::string& client_id, std::string value) {
  const bool add = !value.empty();
  own_bytes_ -= bytes_of(client_id);
  if (add) own_bytes_ += client_id.size() + value.size();
  full_ = full_ && own_bytes_ > config_.wills_bytes / 2;
  cluster_.replicator().write(
      {.table = cluster::LogEntry::Table::wills, .add = add, .key = client_id, .value = std::move(value)});
}

void Wills::handle(const WillLeft& m, Now) {
  std::string value = encode_will({readable_by_all(cluster_, m.message), m.delay_s, m.detached_at});
  const std::size_t bytes = m.client_id.size() + value.size();
  if (own_bytes_ - bytes_of(m.client_id) + bytes <= config_.wills_bytes) {
    return write(m.client_id, std::move(value));
  }
  write(m.client_id, {});
  if (std::exchange(full_, true)) return;
  log_.warning(
      "cluster.wills_bytes is reached: further will messages are not replicated and are lost if this node "
      "fails");
}

void Wills::handle(const WillDropped& m, Now) {
  write(m.client_id, {});
}

void Wills::publish(const mqtt::MessagePtr& will) {
  const std::uint64_t number = dead_.published();
  uncommitted_.insert(number);
  submissions_.submit(
      will, broker::Origin::will, [this, number](broker::PublishRefusal, Now) { uncommitted_.erase(number); },
      now_);
}

bool Wills::report_gone(const std::string& key, const std::string& value, const std::string& presumed_on) {
  const auto client_id = Presence::client_of(key);
  if (!client_id || lives(*client_id)) return false;
  const std::uint64_t number = dead_.published();
  uncommitted_.insert(number);
  presence_.report_gone(key, value, presumed_on, [this, number](bool) { uncommitted_.erase(number); });
  return true;
}

void Wills::broadcast(const std::string& bytes) {
  for (const std::string& node : cluster_.membership().others()) (void)cluster_.send_message(node, bytes);
}

}  // namespace meshmq::node
