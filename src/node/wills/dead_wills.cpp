#include "node/wills/dead_wills.hpp"

#include <algorithm>
#include <tuple>

#include "base/bytes.hpp"
#include "base/coverage_marks.hpp"
#include "broker/contract/ports/running_processes.hpp"
#include "node/contract/peer_frames.hpp"

namespace meshmq::node {

namespace {

mqtt::MessagePtr presumed_will(const mqtt::Message& will, std::uint64_t process_tag, Now now) {
  mqtt::MessageParts parts = will.parts();
  parts.created_at = now.wall;
  parts.id = process_tag;
  parts.will = mqtt::WillKind::presumed;
  return mqtt::Message::make(parts);
}

std::string begin_message(PeerFrame kind, const std::pair<std::string, std::uint64_t>& life) {
  std::string bytes;
  ByteWriter w(bytes);
  write(w, kind);
  w.bytes16(life.first);
  w.u64(life.second);
  return bytes;
}

}  // namespace

DeadWills::DeadWills(std::string self, std::uint64_t incarnation, Duration silence, WillRows& rows,
                     DeadWillsPorts& ports, Logger log)
    : self_(std::move(self)),
      incarnation_(incarnation),
      silence_(silence),
      rows_(rows),
      ports_(ports),
      log_(log) {
  rows_.on_erase = [this](Slot owner, const std::string& client_id, std::string value) {
    // An unreachable node erases no rows itself: this is its removal from the cluster.
    for (auto& [life, dead_node] : dead_nodes_) {
      if (dead_node.slot != owner || dead_node.replaced) continue;
      dead_node.rows.emplace(client_id, std::move(value));
      return;
    }
  };
}

// ---------------------------------------------------------------- peer events

void DeadWills::peer_lost(Slot slot, const std::string& node, Now now) {
  const Life life{node, lives_[node]};
  const std::uint64_t position = ports_.position_in(node, life.second);
  note_over(life, position);
  const WillRows::Rows* rows = rows_.of(slot);
  if (rows == nullptr) return;
  DeadNode& dead_node = dead_nodes_[life];
  dead_node.slot = slot;
  dead_node.cluster = ports_.cluster_id();
  dead_node.position = position;
  dead_node.lost = dead_node.seen = now.mono;
  dead_node.lost_at = now.wall;
  dead_node.pending.reserve(rows->size());
  for (const auto& [client_id, value] : *rows) dead_node.pending.insert(ports_.key_of(client_id));
  if (const auto early = taken_early_.extract(life)) {
    for (const ClientKey client : early.mapped()) dead_node.pending.erase(client);
  }
}

void DeadWills::peer_left(const std::string& node) {
  note_over({node, lives_[node]}, UINT64_MAX);
}

void DeadWills::note_over(const Life& life, std::uint64_t position) {
  auto& lives = over_[life.first];
  std::uint64_t& known = lives[life.second];
  known = std::max(known, position);
  if (lives.size() > lives_max) lives.erase(lives.begin());
}

void DeadWills::peer_up(Slot slot, const std::string& node, std::uint64_t incarnation, Now now) {
  last_came_ = now.mono;
  std::erase_if(taken_early_, [&](const auto& item) { return item.first.first == node; });
  lives_[node] = incarnation;
  // The same process is back, with its clients.
  dead_nodes_.erase({node, incarnation});
  over_[node].erase(incarnation);
  for (auto& [life, dead_node] : dead_nodes_) {
    // A restarted node has lost the wills that it had inherited.
    const auto heir = dead_node.heirs.find(node);
    if (heir != dead_node.heirs.end() && heir->second.incarnation != incarnation) dead_node.heirs.erase(heir);
    if (life.first != node || dead_node.replaced) continue;
    dead_node.replaced = true;
    dead_node.rows.empty() ? void(dead_node.rows = rows_.take(slot)) : dead_node.rows.merge(rows_.take(slot));
  }
  // Rows of an incarnation without a DeadNode (it stopped gracefully) are replaced by the coming sync. The
  // new peer may know more than the current heirs, so it is told of them.
  for (const auto& [life, dead_node] : dead_nodes_) {
    const auto own = dead_node.heirs.find(self_);
    if (own != dead_node.heirs.end()) send_heir(life, own->second);
  }
}

DeadWills::DeadNode* DeadWills::awaiting_wills(const std::string& node) {
  const auto life = lives_.find(node);
  if (life == lives_.end()) return nullptr;
  const auto it = dead_nodes_.find(*life);
  return it == dead_nodes_.end() ? nullptr : &it->second;
}

void DeadWills::link_down(const std::string& node, cluster::LinkError error) {
  DeadNode* dead_node = awaiting_wills(node);
  if (dead_node == nullptr) return;
  if (error == cluster::LinkError::closed) dead_node->closed = true;
  const bool no_listener =
      error == cluster::LinkError::unreachable || error == cluster::LinkError::not_registered;
  if (dead_node->closed && no_listener) dead_node->dead = true;
}

void DeadWills::peer_gone(const std::string& node, Now now) {
  DeadNode* dead_node = awaiting_wills(node);
  if (dead_node == nullptr) return;
  // Other nodes reached it until now, so it keeps running outside this cluster, with its clients.
  const bool lives_on =
      dead_node->seen > dead_node->lost + noticed_by_all && dead_node->seen + noticed_by_all > now.mono;
  if (lives_on) dead_node->pending.clear();
  dead_node->dead = true;
}

void DeadWills::came_back(ClientKey client) {
  for (auto& [life, dead_node] : dead_nodes_) dead_node.pending.erase(client);
}

void DeadWills::message(const std::string& node, std::string_view bytes) {
  ByteReader r(bytes);
  const PeerFrame kind = read_frame(r);
  Life life;
  life.first = r.bytes16();
  life.second = r.u64();
  if (!r.ok()) return;
  if (kind == PeerFrame::heir) return handle_heir(node, life, r);
  const auto it = dead_nodes_.find(life);
  if (kind == PeerFrame::settled) {
    if (it != dead_nodes_.end()) settle(life, it->second);
    return;
  }
  for (std::uint64_t count = r.varint(); count > 0 && r.ok(); --count) {
    const ClientKey client = r.u64();
    if (it != dead_nodes_.end()) {
      it->second.pending.erase(client);
    } else if (lives_.contains(life.first)) {
      taken_early_[life].insert(client);
    }
  }
}

void DeadWills::settle(const Life& life, DeadNode& dead_node) {
  dead_node.pending.clear();
  note_over(life, UINT64_MAX);
}

void DeadWills::handle_heir(const std::string& node, const Life& life, ByteReader& r) {
  const Heir heir{.position = r.u64(), .incarnation = r.u64()};
  if (!r.ok()) return;
  if (const auto it = dead_nodes_.find(life); it != dead_nodes_.end()) {
    if (heir.incarnation == 0) {
      it->second.heirs.erase(node);
    } else {
      it->second.heirs[node] = heir;
    }
    return;
  }
  const auto lives = over_.find(life.first);
  if (heir.incarnation == 0 || lives == over_.end()) return;
  const auto known = lives->second.find(life.second);
  if (known == lives->second.end() || known->second < heir.position) return;
  ports_.send(node, begin_message(PeerFrame::settled, life));
}

// ---------------------------------------------------------------- who publishes what, and when

bool DeadWills::may_open(const std::string& node, DeadNode& dead_node, Now now) const {
  if (dead_node.replaced) return ports_.in_sync_with(node) || !ports_.running(node);
  if (ports_.seen_by_others(node)) {
    dead_node.seen = now.mono;
    // Unreachable from this node only.
    if (dead_node.lost + noticed_by_all < now.mono) dead_node.closed = dead_node.dead = false;
    return false;
  }
  return dead_node.dead || (silence_ > Duration(0) && dead_node.seen + silence_ <= now.mono);
}

std::string DeadWills::heir(const DeadNode& dead_node) const {
  // The highest log position wins, then the earliest start.
  using Rank = std::tuple<std::uint64_t, std::uint64_t, std::string>;
  Rank first{UINT64_MAX, UINT64_MAX, {}};
  for (const auto& [node, heir] : dead_node.heirs) {
    if (node == self_ || ports_.running(node))
      first = std::min(first, Rank(UINT64_MAX - heir.position, heir.incarnation, node));
  }
  return std::get<2>(first);
}

const std::string* DeadWills::find(const DeadNode& dead_node, const std::string& client_id) const {
  if (const auto it = dead_node.rows.find(client_id); it != dead_node.rows.end()) return &it->second;
  const WillRows::Rows* rows = dead_node.replaced ? nullptr : rows_.of(dead_node.slot);
  if (rows == nullptr) return nullptr;
  const auto it = rows->find(client_id);
  return it == rows->end() ? nullptr : &it->second;
}

void DeadWills::list(DeadNode& dead_node) const {
  const auto add = [&](const std::string& client_id, const std::string& value) {
    if (!dead_node.pending.contains(ports_.key_of(client_id))) return;
    const auto will = decode_will(value);
    const Duration delay = std::chrono::seconds(will ? will->delay_s : 0);
    // Clock skew must not make the offline time negative.
    const bool was_away = will && will->detached_at != 0;
    const Duration away(was_away ? std::max<WallMillis>(dead_node.lost_at - will->detached_at, 0) : 0);
    dead_node.due.emplace(dead_node.lost + std::max(delay - away, Duration(0)), client_id);
  };
  Budget budget(Budget::scan_slice);
  const auto scan = [&](const WillRows::Rows* rows, std::optional<std::string>& next) {
    if (next && (rows == nullptr || scan_map(*rows, *next, budget, add))) next.reset();
    return !next;
  };
  // Rows move from the table to the DeadNode, so this order misses none. Repetitions are no longer pending.
  if (scan(dead_node.replaced ? nullptr : rows_.of(dead_node.slot), dead_node.unlisted_in_table))
    scan(&dead_node.rows, dead_node.unlisted_in_rows);
}

void DeadWills::publish_due(const Life& life, DeadNode& dead_node, Now now) {
  list(dead_node);
  std::vector<ClientKey> taken;
  std::size_t count = 0;
  while (!dead_node.due.empty() && dead_node.due.top().first <= now.mono && taken.size() < wills_per_tick) {
    const std::string client_id = dead_node.due.top().second;
    dead_node.due.pop();
    const ClientKey key = ports_.key_of(client_id);
    if (dead_node.pending.erase(key) == 0) continue;
    taken.push_back(key);
    const std::string* value = find(dead_node, client_id);
    const auto will = value == nullptr ? std::nullopt : decode_will(*value);
    if (value != nullptr && !will &&
        ports_.report_gone(client_id, *value, dead_node.replaced ? "" : life.first))
      ++published_;
    if (!will || ports_.lives(client_id)) continue;
    log_.mark(marks::will_presumed);
    ports_.publish(presumed_will(*will->message, broker::process_tag(life.first, life.second), now));
    ++published_;
    ++count;
  }
  // Announced only after they have arrived: a duplicate is better than a loss.
  if (!taken.empty()) dead_node.not_reported.push_back({now.mono, published_, std::move(taken)});
  if (count > 0)
    log_.info("Published {} will messages for the clients of the failed node {}", count, life.first);
}

void DeadWills::open(const Life& life, DeadNode& dead_node, Now now) {
  dead_node.opened = now.mono;
  const Heir& own = dead_node.heirs[self_] = {dead_node.position, incarnation_};
  send_heir(life, own);
}

void DeadWills::close(const Life& life, DeadNode& dead_node) {
  if (dead_node.heirs.erase(self_) > 0) send_heir(life, {});
  dead_node.opened = {};
}

void DeadWills::send_heir(const Life& life, const Heir& heir) {
  std::string bytes = begin_message(PeerFrame::heir, life);
  ByteWriter w(bytes);
  w.u64(heir.position);
  w.u64(heir.incarnation);
  ports_.broadcast(bytes);
}

void DeadWills::say_arrived(const Life& life, DeadNode& dead_node, Now now) {
  while (!dead_node.not_reported.empty() && dead_node.not_reported.front().at + arrival_wait <= now.mono &&
         dead_node.not_reported.front().published <= ports_.committed()) {
    say_taken(life, dead_node.not_reported.front().clients);
    dead_node.not_reported.pop_front();
  }
}

void DeadWills::say_taken(const Life& life, const std::vector<ClientKey>& clients) {
  std::string bytes = begin_message(PeerFrame::taken, life);
  ByteWriter w(bytes);
  w.varint(clients.size());
  for (const ClientKey client : clients) w.u64(client);
  ports_.broadcast(bytes);
}

/// Nodes that still reach a process have dropped the wills that this side published for it. If it fails
/// later, they must not be told that those are settled.
void DeadWills::forget_refuted_deaths(Now now) {
  for (const auto& [node, incarnation] : lives_) {
    if (ports_.running(node) || !ports_.seen_by_others(node)) {
      seen_elsewhere_.erase(node);
    } else if (seen_elsewhere_.try_emplace(node, now.mono).first->second + noticed_by_all < now.mono) {
      over_[node].erase(incarnation);
    }
  }
}

void DeadWills::tick(Now now) {
  forget_refuted_deaths(now);
  for (auto it = dead_nodes_.begin(); it != dead_nodes_.end();) {
    auto& [life, dead_node] = *it;
    say_arrived(life, dead_node, now);
    const bool done = dead_node.pending.empty() && dead_node.not_reported.empty();
    // The DeadNode also ends if this node has left the cluster.
    if (done || dead_node.cluster != ports_.cluster_id()) {
      const bool was_heir = dead_node.opened != TimePoint{} && heir(dead_node) == self_;
      if (done && was_heir) ports_.broadcast(begin_message(PeerFrame::settled, life));
      it = dead_nodes_.erase(it);
      continue;
    }
    ++it;
    if (!may_open(life.first, dead_node, now)) {
      close(life, dead_node);
    } else if (dead_node.opened == TimePoint{}) {
      open(life, dead_node, now);
    } else if (std::max(dead_node.opened, last_came_) + heirs_wait <= now.mono && heir(dead_node) == self_) {
      publish_due(life, dead_node, now);
    }
  }
}

}  // namespace meshmq::node
