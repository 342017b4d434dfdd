#include "node/wills/wills.hpp"

#include <algorithm>
#include <utility>
#include <variant>
#include "node/tables/deferred_message.hpp"

#include "broker/contract/ports/home_worker.hpp"

namespace meshmq::node {

namespace {

constexpr Slot own_slot(0);

}  // namespace

Wills::Wills(const Config& config, ControlPorts& ports, std::uint64_t incarnation, Submissions& submissions,
             const SilenceJudge& silence, cluster::Cluster& cluster, SessionMoves& moves, Logger log)
    : config_(config),
      ports_(ports),
      self_{{broker::process_tag(config.name, incarnation)}},
      submissions_(submissions),
      silence_(silence),
      cluster_(cluster),
      moves_(moves),
      log_(log),
      dead_(config.name, incarnation, config.dead_node_wills, rows_, *this, log),
      reconnections_(rows_, config.client_key_seed,
                     std::max<Duration>(config.forward_keep, std::chrono::hours(1))) {
  running_.self = broker::process_tag(config.name, incarnation);
  rows_.on_set = [this](Slot owner, std::string_view client_id, std::string_view) {
    reconnections_.row_set(owner, client_id);
    if (owner != own_slot) held_.row_set(client_id);
  };
  held_.give_back = std::bind_front(&Wills::give_back, this);
  rows_.on_erase = [this, of_dead_wills = rows_.on_erase](Slot owner, const std::string& client_id,
                                                          std::string value) {
    of_dead_wills(owner, client_id, std::move(value));
    reconnections_.row_erased(client_id);
  };
  moves_.directory().has_open_will = [this](std::string_view client_id) {
    return is_connected_with_will(client_id);
  };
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

bool Wills::is_connected_with_will(std::string_view client_id) const {
  return has_open_will(rows_, own_slot, client_id);
}

bool Wills::refutes(const mqtt::Message& will, const mqtt::Message* previous, RowStamp of_previous) const {
  if (self_.refute(will) && !presumptions_are_true()) return true;
  const std::string client_id(will.publisher());
  if (previous == nullptr || previous->publisher() != client_id || previous->will() != mqtt::WillKind::none)
    return false;
  // If the connection here is only half open, its own will follows.
  if (!is_connected_with_will(client_id) || moves_.directory().newer_elsewhere(client_id)) return false;
  return moves_.directory().row_of(client_id).stamp < of_previous;
}

void Wills::cleared(const mqtt::Message& will, RowStamp deletion) {
  if (!peers_.empty()) clearing_.published(will, deletion, now_.mono);
}

void Wills::deleted(const mqtt::MessagePtr& previous, RowStamp of_previous, RowStamp deletion) {
  if (reconnections_.empty() || !is_connected_with_will(previous->publisher())) return;
  // Only what the client's own will could have deleted is worth the memory.
  const mqtt::MessagePtr will =
      decode_will(rows_.of(own_slot)->find(previous->publisher())->second).value_or(LeftWill()).message;
  if (!will->payload().empty() || !will->topic().ends_with(previous->topic())) return;
  if (const auto match = clearing_.deleted(previous, of_previous, deletion, now_.mono))
    undo_if_refuted(*match);
}

void Wills::undo_if_refuted(const ClearingWills::Match& match) const {
  if (refutes(*match.will, match.previous.get(), match.of_previous)) on_wrongly_deleted(match.previous);
}

void Wills::frame(const std::string& node, std::string_view bytes, Now now) {
  if (static_cast<PeerFrame>(bytes.front()) == PeerFrame::outstanding) return held_.handle_outstanding(bytes);
  if (static_cast<PeerFrame>(bytes.front()) == PeerFrame::returned_will) return take_back(bytes);
  if (static_cast<PeerFrame>(bytes.front()) != PeerFrame::cleared) return dead_.message(node, bytes);
  for (const ClearingWills::Match& match : clearing_.receive(bytes, now.mono)) undo_if_refuted(match);
}

void Wills::tick(Now now) {
  now_ = now;
  publish_due(now);
  presence_.tick();
  if (dead_.dead_nodes() == 0 && !restored_.empty()) restored_ = {};
  clearing_.tick(!reconnections_.empty(), now.mono);
  const auto is_absent = [this](const std::string& node) {
    return cluster_.membership().is_member(node) && !in_sync_with(node);
  };
  if (!reconnections_.tick(is_absent, now.mono)) return;
  running_.reconnected = reconnections_.lists();
  tell_running();
}

/// Under pause_minority, a process whose wills others have published had closed all its connections.
bool Wills::presumptions_are_true() const {
  return cluster_.quorum().enabled() && cluster_.quorum().nonparticipants().empty();
}

void Wills::tell_running() {
  ProcessesChanged changed{running_};
  if (presumptions_are_true()) changed.running.tags.clear();
  tell_workers(ports_, config_.workers, changed);
}

void Wills::set_running(const std::string& node, bool runs) {
  const std::uint64_t tag = broker::process_tag(node, peers_[node].incarnation);
  runs ? (void)running_.tags.insert(tag) : (void)running_.tags.erase(tag);
  tell_running();
}

void Wills::hear(const std::string& node, const PeerCame& peer, Now now) {
  PeerLife& life = peers_[node];
  if (life.incarnation == peer.incarnation && cluster_.quorum().participates(node))
    send(node, HeldWills::outstanding_frame(dead_.pending_of(node)));
  running_.tags.erase(broker::process_tag(node, life.incarnation));
  presence_.peer_up(node, peer.slot, life.incarnation == peer.incarnation);
  if (std::exchange(life.incarnation, peer.incarnation) != peer.incarnation) life.crashed = life.lost;
  set_running(node, true);
  dead_.peer_up(peer.slot, node, peer.incarnation, now);
  reconnections_.peer_up(peer.slot);
  if (!cluster_.has_feature(node, cluster::wire::feature_identity)) return;
  for (const std::string& bytes : clearing_.frames()) send(node, bytes);
}

void Wills::peer(const PeerEvent& event, Now now) {
  std::visit([&](const auto& what) { hear(event.node, what, now); }, event.what);
}

void Wills::hear(const std::string& node, const PeerWent& peer, Now now) {
  set_running(node, false);
  reconnections_.peer_down(peer.slot);
  if (!peer.lost) return dead_.peer_left(node);
  reconnections_.peer_lost(peer.slot, node, broker::process_tag(node, peers_[node].incarnation));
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
  if (!submissions_.paused()) held_.forget(m.client_id);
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
  if (!held_.contains(m.client_id)) write(m.client_id, {});
}

void Wills::hold(Now now) {
  if (const WillRows::Rows* rows = rows_.of(own_slot)) held_.hold(*rows, now);
}

void Wills::publish_due(Now now) {
  if (submissions_.paused() || !silence_.can_judge(now)) return;
  dead_.tick(now);
  held_.publish_due(now);
  held_.return_to_sessions(DeadWills::wills_per_tick, now);
}

void Wills::give_back(const RestoreWill& will) {
  std::string bytes;
  ByteWriter w(bytes);
  node::write(w, PeerFrame::returned_will);
  w.bytes16(will.client_id);
  w.bytes(encode_will({will.message, will.delay_s}));
  const std::string holder = moves_.holder(will.client_id);
  if (moves_.has_session(will.client_id)) return take_back(bytes);
  if (cluster_.quorum().participates(holder)) send(holder, bytes);
}

void Wills::take_back(std::string_view frame) {
  ByteReader r(frame.substr(1));
  const std::string client_id(r.bytes16());
  if (const std::optional<LeftWill> will = decode_will(r.rest()))
    ports_.to_worker(broker::home_worker(client_id, config_.workers),
                     RestoreWill{client_id, will->message, will->delay_s});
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
