#include "cluster/members/members.hpp"

#include <algorithm>
#include <chrono>

namespace meshmq::cluster {

void Members::handle(const std::string& node, const wire::View& frame, Now now) {
  World& w = world_;
  if (frame.cluster != w.membership.id()) return;
  for (const auto& [name, record] : frame.records) w.clock.observe(record.stamp);
  if (w.membership.merge(frame.records)) changed(node, now);
  if (frame.cluster != w.membership.id()) return;  // the view removed this node
  Peer& p = w.peer(node);
  if (w.membership.is_cleaned(node) && p.is_linked()) {
    w.log.warning("Node {} has rejoined after being removed by autoclean", node);
    revive(node, now);
    changed({}, now);
  }
  if (!w.membership.is_member(node)) {
    // It may not know of its removal yet, or may want to join again, so it gets a moment as a non-member.
    return w.send(node, w.view());
  }
  links_.establish(node, p, now);
}

void Members::handle(const std::string& node, const wire::Left& frame, Now now) {
  World& w = world_;
  w.clock.observe(frame.since);
  const auto record = w.membership.records().find(node);
  if (frame.cluster != w.membership.id() || record == w.membership.records().end()) return;
  if (record->second.status == MemberStatus::removed || record->second.term > frame.term) return;
  w.log.warning("Node {} left the cluster while this node was unreachable", node);
  w.membership.remove(node, w.stamp(now));
  changed(node, now);
}

void Members::claimed_by_other(const std::string& node, const wire::Hello& hello, Now now) {
  World& w = world_;
  const Membership::LeftCluster* left = w.membership.left(hello.cluster);
  const std::uint32_t term = hello.records.at(w.settings.self).term;
  const bool gone_since = left != nullptr && term <= left->term;
  if (gone_since || !w.membership.alone()) {
    return w.send(node, wire::Left{hello.cluster, gone_since ? left->when : w.stamp(now), term});
  }
  // It lists us as a member and we do not remember it, so our membership was lost. Its records prevail.
  w.log.warning("Node {} lists this node as a member of its cluster; accepting the membership", node);
  w.membership.adopt(hello.cluster, hello.records);
  links_.say_hello_to_all();
  changed(node, now);
  links_.establish(node, w.peer(node), now);
}

/// Under pause_minority it returns like a stopped node: without a vote, until the voters readmit it.
void Members::revive(const std::string& node, Now now) {
  Stamp stamp = world_.stamp(now);
  if (world_.settings.pause_minority) stamp.writer += MemberRecord::stopped_mark;
  world_.membership.revive(node, std::move(stamp));
}

bool Members::stand_up_for_self(Now now) {
  World& w = world_;
  const MemberRecord record = w.membership.records().at(w.settings.self);
  if (record.is_member() && record.was_stopped() && !w.shutting_down && !w.settings.pause_minority)
    w.membership.set_stopped(false, w.stamp(now));
  // The node that took this one's vote runs on a copy of its data.
  if (record.is_member() && record.was_renamed()) w.membership.set_stopped(false, w.stamp(now));
  if (record.is_member()) return true;
  if (record.status == MemberStatus::cleaned) {
    w.log.warning("This node was removed by autoclean on {} while it was unreachable; it has rejoined",
                  record.stamp.writer);
    revive(w.settings.self, now);
    return true;
  }
  // A node that had already been removed could not validly remove others.
  const auto writer = w.membership.records().find(record.stamp.writer);
  const bool void_removal =
      record.stamp.writer != w.settings.self && writer != w.membership.records().end() &&
      writer->second.status == MemberStatus::removed && writer->second.stamp < record.stamp;
  if (!void_removal) return false;
  w.log.warning("Ignoring the removal of this node by {}, which had already been removed itself",
                record.stamp.writer);
  w.membership.join(w.settings.self, w.stamp(now));
  return true;
}

/// The node that autocleaned these peers cannot reach them, but we can.
void Members::stand_up_for_others(Now now) {
  for (const std::string& node : world_.membership.cleaned()) {
    const Peer* p = world_.find(node);
    if (p != nullptr && p->is_up()) world_.membership.revive(node, world_.stamp(now));
  }
}

void Members::changed(const std::string& learned_from, Now now) {
  World& w = world_;
  const MemberRecords heard = w.membership.records();
  if (!stand_up_for_self(now)) {
    const Stamp removed = w.membership.records().at(w.settings.self).stamp;
    // With discovery, a node that starts under the name of a removed node is meant to replace it.
    const bool replaces = w.settings.finds_others && !w.serving;
    w.log.warning("This node was removed from its cluster by {}; it {}", removed.writer,
                  replaces ? "restarts discovery" : "continues standalone");
    return become_alone(removed, replaces ? Parting::moves : Parting::removed, now);
  }
  stand_up_for_others(now);
  w.save();
  // If we changed records ourselves, the peer that we learned from needs them too.
  w.broadcast(w.view(), heard == w.membership.records() ? learned_from : std::string());
  for (auto& [node, p] : w.peers) {
    if (w.membership.is_member(node)) continue;
    if (p.is_up()) {
      w.send(node, w.view());
      links_.lose(node, p, LinkError::closed, now);
      links_.hang_up(node, p);
    }
    if (!w.membership.records().contains(node)) continue;
    p.away_since.reset();
    w.replicator.forget(node);
    w.ports.peer_gone(p.slot);
  }
  links_.dial_members(now);
}

void Members::become_alone(Stamp when, Parting parting, Now now) {
  World& w = world_;
  w.membership.stand_alone(ClusterId(w.random.next()), std::move(when), parting != Parting::moves);
  if (parting == Parting::removed) w.membership.set_was_removed();
  w.shared_sync.belong_to(w.membership.id());
  w.save();
  for (auto& [node, p] : w.peers) {
    if (p.is_up()) links_.lose(node, p, LinkError::closed, now);
    // A peer that has yet to learn of this closes the link itself once it has nothing more to send.
    p.non_member_until = now.mono + Links::non_member_wait;
    p.away_since.reset();
    w.replicator.forget(node);
    w.ports.peer_gone(p.slot);
  }
}

bool Members::seen_by_any_peer(const std::string& node) const {
  return std::any_of(world_.peers.begin(), world_.peers.end(), [&](const auto& item) {
    return item.second.is_up() && item.second.sees.contains(node);
  });
}

void Members::clean(const std::function<bool(const std::string&)>& allowed, Now now) {
  World& w = world_;
  if (w.settings.autoclean <= Duration(0) || w.shutting_down || w.fenced) return;
  bool any = false;
  for (const std::string& node : w.membership.others()) {
    const Peer& p = w.peer(node);
    // A lost machine that kept its vote beside its replacement would make the next failure cost the majority.
    const Duration wait =
        p.replaced ? std::min(w.settings.autoclean, 2 * w.settings.net_ticktime) : w.settings.autoclean;
    const bool due = p.away_since && *p.away_since + wait <= now.mono;
    if (!due || seen_by_any_peer(node) || !allowed(node)) continue;
    w.log.warning(
        "Removed node {} after it was unreachable for {} s{} (cluster.autoclean). It rejoins automatically "
        "when it returns",
        node, std::chrono::duration_cast<std::chrono::seconds>(wait).count(),
        p.replaced ? " and a new node joined" : "");
    w.membership.clean(node, w.stamp(now));
    any = true;
  }
  if (any) changed({}, now);
}

}  // namespace meshmq::cluster
