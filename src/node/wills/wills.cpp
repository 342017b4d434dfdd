#include "node/wills/wills.hpp"

#include <utility>
#include <variant>

namespace meshmq::node {

namespace {

constexpr Slot own_slot(0);

}  // namespace

Wills::Wills(const Config& config, std::uint64_t incarnation, Submissions& submissions,
             cluster::Cluster& cluster, SessionMoves& moves, Logger log)
    : config_(config),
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
  if (!is_restored(key, row)) dead_.came_back(key);
}

bool Wills::is_restored(ClientKey key, RowStamp row) const {
  const auto it = restored_.find(key);
  return is_promoted(row) || (it != restored_.end() && row < it->second);
}

bool Wills::lives(std::string_view client_id) const {
  const std::optional<RowStamp> newest = moves_.newest_running(client_id);
  return newest && !is_restored(key_of(client_id), *newest);
}

void Wills::hear(const std::string& node, const PeerCame& peer, Now now) {
  PeerLife& life = peers_[node];
  if (std::exchange(life.incarnation, peer.incarnation) != peer.incarnation) life.crashed = life.lost;
  dead_.peer_up(peer.slot, node, peer.incarnation, now);
}

void Wills::peer(const PeerEvent& event, Now now) {
  std::visit([&](const auto& what) { hear(event.node, what, now); }, event.what);
}

void Wills::hear(const std::string& node, const PeerWent& peer, Now now) {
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
  std::string value = encode_will({m.message, m.delay_s, m.detached_at});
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

void Wills::broadcast(const std::string& bytes) {
  for (const std::string& node : cluster_.membership().others()) (void)cluster_.send_message(node, bytes);
}

}  // namespace meshmq::node
