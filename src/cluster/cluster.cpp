#include "cluster/cluster.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/hash.hpp"
#include "cluster/members/quorum.hpp"

namespace meshmq::cluster {

namespace {

constexpr std::size_t early_messages_max = 1000;

/// A member may have served alone while all others were down. Its record is therefore trusted to be empty
/// only if a running node repeats that, whose stamp is then the later one.
void forget_empty_marks(Membership& membership) {
  MemberRecords records = membership.records();
  for (auto& [node, record] : records) {
    if (record.stamp.writer.ends_with(MemberRecord::empty_mark))
      record.stamp = {record.stamp.time - 1, node + std::string(MemberRecord::stopped_mark)};
  }
  if (records != membership.records()) membership.adopt(membership.id(), records);
}

/// The founder's record has no stamp until it stops. Those of the other members date from their joins.
WallMillis formation_time(const MemberRecords& records) {
  std::set<std::uint64_t> times;
  for (const auto& [node, record] : records) times.insert(record.stamp.time);
  if (times.size() < 2 || *times.begin() != 0) return 0;
  return static_cast<WallMillis>(*std::next(times.begin()) >> 16);
}

Membership restore_or_found(std::string_view image, const std::string& self, std::uint64_t seed,
                            const Logger& log) {
  if (!image.empty()) {
    auto restored = Membership::restore(image, self);
    if (restored) return std::move(*restored);
    log.error("Cannot restore the membership, starting as a standalone node: {}", restored.error().message);
  }
  return Membership(self, ClusterId(seed));
}

}  // namespace

Cluster::Cluster(const Settings& settings, std::string_view image, RouteWriter& routes, ClientRows& clients,
                 SharedRows& shared, ClusterPorts& ports, Logger log, std::uint64_t seed, Now now)
    : world_(settings, restore_or_found(image, settings.self, hash_mix(seed, 1), log), routes, clients,
             shared, ports, log, seed),
      links_(world_),
      members_(world_, links_),
      contact_(world_, members_, now),
      joining_(world_, links_, members_, contact_),
      healing_(world_),
      verification_(world_),
      quorum_(std::make_unique<Quorum>(world_, links_, members_, healing_, now)) {
  world_.clocks.set(now.wall);
  links_.observe(*quorum_);
  for (std::uint32_t slot = 0; slot < settings.own_slots; ++slot) routes.set_live(Slot(slot), true);
  routes.commit();
  for (const auto& [name, record] : world_.membership.records()) world_.clock.observe(record.stamp);
  if (!settings.pause_minority) forget_empty_marks(world_.membership);
  if (image.empty()) world_.save();
  links_.dial_members(now);
  for (const auto& [name, bits] : world_.membership.features()) {
    if (world_.membership.is_member(name)) world_.peer(name).features = bits & wire::features;
  }
}

Cluster::~Cluster() = default;

// ---------------------------------------------------------------- events

void Cluster::link_up(const std::string& node, Now now) {
  world_.clocks.set(now.wall);
  links_.up(node, now);
  quorum_->link_ended(node, now);
}

void Cluster::link_down(const std::string& node, LinkError error, std::string_view detail, Now now) {
  links_.down(node, error, detail, now);
  quorum_->link_ended(node, now);
  joining_.link_down(node, error, detail, now);
}

void Cluster::link_frame(const std::string& node, std::string_view bytes, Now now) {
  bytes_received_ += bytes.size();
  world_.clocks.set(now.wall);
  world_.flow.set_time(now.mono);
  quorum_->check_lease(now);
  const Peer& p = world_.peer(node);
  if (!p.is_linked() || world_.fenced || (quorum_->enabled() && p.hanging_up && !p.is_up())) return;
  dispatch(node, bytes, false, now);
}

void Cluster::dispatch(const std::string& node, std::string_view bytes, bool assembled, Now now) {
  auto frame = wire::decode(bytes);
  if (frame && assembled && holds_alternative<wire::Piece>(*frame))
    frame = fail(Errc::malformed, "a control frame in pieces contains a piece");
  if (!frame) {
    // Unknown frames of a later version are skipped; only a malformed frame closes the link.
    world_.log.warning("From {}: {}", node, frame.error().message);
    if (frame.error().code == Errc::malformed) links_.hang_up(node, world_.peer(node));
    return;
  }
  frame->visit([&](const auto& f) { handle(node, f, now); });
}

void Cluster::tick(Now now) {
  world_.clocks.set(now.wall);
  quorum_->check_lease(now);
  quorum_->tick(now);
  links_.dial_members(now);
  const std::vector<std::string> apart = healing_.status().apart;
  for (auto& [node, p] : world_.peers) {
    const bool unknown_peer = p.link == LinkState::linked && p.non_member_until <= now.mono;
    const bool expected = joining_.is_joining(node) || joining_.is_asked_by(node) ||
                          (quorum_->enabled() && world_.membership.is_member(node)) ||
                          std::find(apart.begin(), apart.end(), node) != apart.end();
    if (unknown_peer && !expected) links_.hang_up(node, p);
  }
  members_.clean(std::bind_front(&Quorum::may_clean, quorum_.get()), now);
  contact_.tick(now);
  world_.replicator.tick(now);
  world_.shared_sync.tick(now);
  joining_.tick(now);
  healing_.tick(now);
  verification_.tick(now);
}

bool Cluster::end_of_turn(Now now) {
  world_.flow.set_time(now.mono);
  world_.flow.end_of_turn();
  bool again = world_.replicator.end_of_turn();
  again |= world_.shared_sync.end_of_turn();
  again |= verification_.end_of_turn(now);
  joining_.check_join(now);
  healing_.end_of_turn();
  return again || quorum_->has_work();
}

void Cluster::force_leave(OperationId operation, const std::string& node, Now now) {
  const auto decided = [this, operation, node](bool allowed, Now at) {
    if (allowed) return joining_.force_leave(operation, node, at);
    world_.ports.operation_done(
        operation, fail(Errc::refused,
                        "this node is paused (cluster.partition_handling), and the majority may still be "
                        "serving. Run the command there, or use `cluster recover` if the majority is lost"));
  };
  quorum_->confirm_removal(node, decided, now);
}

void Cluster::shut_down(bool empty) {
  world_.shutting_down = true;
  if (!world_.membership.alone() && quorum_->may_resign()) {
    const Stamp stamp = world_.clock.next(world_.clocks.wall());
    empty ? world_.membership.set_stopped_empty(stamp) : world_.membership.set_stopped(true, stamp);
    if (quorum_->enabled()) world_.save();
    world_.broadcast(world_.view());
  }
  world_.broadcast(wire::Shutdown{});
  links_.hang_up_all();
}

void Cluster::set_fenced(bool fenced) {
  world_.fenced = fenced;
  for (auto& [node, p] : world_.peers) {
    p.announced_shutdown = p.announced_shutdown || fenced;
    p.away_since.reset();
    p.next_dial = {};
  }
  if (fenced) links_.hang_up_all();
}

// ---------------------------------------------------------------- handshake

void Cluster::handle(const std::string& node, const wire::Hello& frame, Now now) {
  if (!frame.is_understood()) return refuse_version(node, frame, now);
  Peer& p = world_.peer(node);
  world_.ports.met(node, meeting(frame));
  p.incarnation = frame.incarnation;
  p.cluster = frame.cluster;
  p.rack = frame.rack;
  p.rejection.reset();
  p.features = frame.features & wire::features;
  quorum_->greeted(node, (frame.features & wire::feature_quorum) != 0);
  if (frame.sent_at != 0) world_.clocks.told(node, frame.sent_at, frame.system_ahead);
  for (const auto& [name, record] : frame.records) world_.clock.observe(record.stamp);
  if (frame.cluster == world_.membership.id())
    members_.handle(node, wire::View{frame.cluster, frame.records}, now);
  if (frame.cluster == world_.membership.id()) return joining_.met_same_cluster(node);
  if (!joining_.met_other_cluster(node)) meet_other_cluster(node, frame, now);
}

void Cluster::refuse_version(const std::string& node, const wire::Hello& hello, Now now) {
  const std::string reason = "it supports control protocol versions " + std::to_string(hello.version_min) +
                             ".." + std::to_string(hello.version_max) + ", this node " +
                             std::to_string(wire::version_min) + ".." + std::to_string(wire::version_max);
  world_.log.error("Refusing node {}: {}", node, reason);
  Peer& p = world_.peer(node);
  p.rejection = Trouble{{LinkError::version_mismatch, reason}, now.mono};
  p.trouble = Trouble{p.rejection->failure, p.trouble ? p.trouble->since : now.mono};
  joining_.refused_version(node, reason);
  world_.ports.met(node, {.error = LinkError::version_mismatch});
  links_.hang_up(node, p);
}

void Cluster::meet_other_cluster(const std::string& node, const wire::Hello& hello, Now now) {
  const auto ours = hello.records.find(world_.settings.self);
  // The peer does not list this node as a member. If we list it, our Hello tells it so and it responds; a
  // non-member may ask to join.
  if (ours == hello.records.end() || ours->second.status == MemberStatus::removed) return;
  // It may be a member of the cluster that this node is joining; the response to the join decides.
  if (joining_.undecided()) return;
  members_.claimed_by_other(node, hello, now);
}

Meeting Cluster::meeting(const wire::Hello& hello) const {
  Meeting result{.cluster = hello.cluster,
                 .open = hello.open,
                 .formed_at = formation_time(hello.records),
                 .seeds = hello.seeds};
  for (const auto& [name, record] : hello.records) {
    if (record.is_member()) ++result.members;
  }
  const auto self = hello.records.find(world_.settings.self);
  result.removed_me = self != hello.records.end() && self->second.status == MemberStatus::removed;
  return result;
}

// ---------------------------------------------------------------- other frames

void Cluster::handle(const std::string& node, const wire::JoinRequest& frame, Now now) {
  // New members could turn a minority into a second majority.
  if (!quorum_->active() && !world_.membership.is_member(node))
    return world_.send(node, wire::JoinRefuse{"it is paused (cluster.partition_handling)"});
  joining_.handle(node, frame, now);
}

void Cluster::handle(const std::string& node, const wire::LeaseRequest& frame, Now now) {
  quorum_->handle(node, frame, now);
}

void Cluster::handle(const std::string& node, const wire::LeaseReply& frame, Now now) {
  quorum_->handle(node, frame, now);
}

void Cluster::handle(const std::string& node, const wire::SyncRequest& frame, Now) {
  Peer& p = world_.peer(node);
  if (p.is_up()) return world_.begin_log(node, frame);
  p.early_sync = frame;
}

void Cluster::handle(const std::string& node, const wire::Append& frame, Now) {
  world_.replicator.handle(node, frame);
  const wire::OwnerState reached = world_.replicator.position_of(node);
  const bool applied =
      reached.incarnation == frame.incarnation && reached.seq + 1 >= frame.first_seq + frame.entries.size();
  if (applied) world_.shared_sync.logged(node, frame.entries);
}

void Cluster::handle(const std::string& node, const wire::SnapshotPart& frame, Now) {
  if (frame.first) world_.shared_sync.log_broke(node);
  world_.replicator.handle(node, frame);
}

void Cluster::handle(const std::string& node, const wire::Piece& frame, Now now) {
  world_.shared_sync.piece_arrived(node, now);
  if (const std::optional<std::string> whole = world_.flow.assemble(node, frame))
    dispatch(node, *whole, true, now);
}

bool Cluster::send_message(const std::string& node, std::string bytes) {
  if (node == world_.settings.self || !world_.running(node)) return false;
  world_.send(node, wire::Message{std::move(bytes)});
  return true;
}

void Cluster::handle(const std::string& node, const wire::Message& frame, Now) {
  Peer& p = world_.peer(node);
  if (p.is_up()) return world_.ports.message(node, frame.bytes);
  if (p.early_messages.size() < early_messages_max) p.early_messages.push_back(frame.bytes);
}

void Cluster::handle(const std::string& node, const wire::HealNow& frame, Now now) {
  for (const std::string& apart : healing_.handle(node, frame)) {
    if (world_.membership.is_member(apart)) links_.establish(apart, world_.peer(apart), now);
  }
}

std::vector<std::string> Cluster::heal(Now now) {
  std::vector<std::string> nodes = healing_.heal_now();
  for (const std::string& node : nodes) links_.establish(node, world_.peer(node), now);
  return nodes;
}

// ---------------------------------------------------------------- discovery

void Cluster::probe(const std::string& node, Now now) {
  if (world_.shutting_down || world_.fenced || world_.stopped_dialing || node == world_.settings.self) return;
  Peer& p = world_.peer(node);
  if (p.link == LinkState::none && p.next_dial <= now.mono) links_.dial(node, p, now);
}

void Cluster::stay_out() {
  world_.membership.set_stays_out(true);
  world_.save();
}

// ---------------------------------------------------------------- inspection

bool Cluster::must_wait_for(std::uint64_t entry) const {
  if (!quorum_->enabled() || !quorum_->active() || world_.shutting_down) return false;
  return !quorum_->settled() || world_.replicator.acknowledged_by_all() < entry;
}

/// Only the lease of a sole voter never ends.
bool Cluster::needs_second_copy() const {
  return quorum_->enabled() && quorum_->lease_end() != TimePoint::max();
}

bool Cluster::everybody_runs() const {
  const MemberRecords& records = world_.membership.records();
  return std::all_of(records.begin(), records.end(),
                     [this](const auto& item) { return !item.second.is_member() || running(item.first); });
}

bool Cluster::has_stopped_empty(const std::string& node) const {
  const auto it = world_.membership.records().find(node);
  return it != world_.membership.records().end() &&
         it->second.stamp.writer.ends_with(MemberRecord::empty_mark) && !running(node) &&
         !seen_by_others(node);
}

bool Cluster::seen_by_all(const std::string& node) const {
  return std::all_of(world_.peers.begin(), world_.peers.end(), [&](const auto& item) {
    return item.first == node || !item.second.is_up() || item.second.sees.contains(node);
  });
}

std::vector<std::string> Cluster::available_peers() const {
  std::vector<std::string> result;
  for (const std::string& node : world_.membership.others()) {
    const Peer* peer = world_.find(node);
    if (peer != nullptr && peer->is_up() && !peer->ends_soon) result.push_back(node);
  }
  return result;
}

std::string_view Cluster::rack_of(const std::string& node) const {
  if (node == world_.settings.self) return world_.settings.rack;
  const Peer* peer = world_.find(node);
  return peer == nullptr ? std::string_view() : std::string_view(peer->rack);
}

void Cluster::clock_changed(WallMillis by, WallMillis system_ahead, Now now) {
  world_.clocks.set(now.wall);
  world_.clocks.changed(by, system_ahead);
  // Later stamps must not fall below TimeStep::rows_from, even if nothing has been written so far.
  if (by < -clock_tolerance) (void)world_.clock.next(now.wall - by);
  // Peers convert the times in our rows: replace all their samples before the next row reaches them.
  for (std::size_t i = 0; i < Clocks::sample_count; ++i) world_.shared_sync.announce_to_all();
}

std::string Cluster::oldest_running() const {
  return healing_.oldest_running();
}

std::string_view Cluster::node_of(Slot slot) const {
  const auto& names = world_.names_by_slot;
  return slot.value < names.size() ? std::string_view(names[slot.value]) : std::string_view();
}

RowStamp Cluster::row_stamp(Now now) {
  return {world_.stamp(now).time, hash_bytes(world_.settings.self)};
}

}  // namespace meshmq::cluster
