#include "cluster/members/quorum.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/coverage_marks.hpp"

namespace meshmq::cluster {

namespace {

constexpr int probation_units_min = 8;
constexpr int probation_units_max = 32;
/// A pause after this long a service counts as the first.
constexpr int stable_units = 60;

}  // namespace

std::set<std::string> voters_of(const MemberRecords& records) {
  std::set<std::string> voters;
  const MemberRecords::value_type* last = nullptr;
  for (const auto& item : records) {
    if (!item.second.is_member() || item.second.was_renamed()) continue;
    if (!item.second.was_stopped()) voters.insert(item.first);
    if (last == nullptr || last->second.stamp < item.second.stamp) last = &item;
  }
  if (voters.empty() && last != nullptr) voters.insert(last->first);
  return voters;
}

Quorum::Quorum(World& world, Links& links, Members& members, LinkObserver& next, Now now)
    : world_(world),
      links_(links),
      members_(members),
      next_(next),
      unit_(std::max(world.settings.net_ticktime / 8, Duration(500))) {
  if (!enabled()) return;
  note_records();
  if (voters_ == std::set{self_}) return;
  active_ = settled_ = false;
  lease_end_ = {};
  abstains_until_ = now.mono + hold_time();
}

// ---------------------------------------------------------------- links

const Quorum::Exchange& Quorum::exchange_with(const std::string& node) const {
  static const Exchange none{};
  const auto it = exchanges_.find(node);
  return it == exchanges_.end() ? none : it->second;
}

bool Quorum::talks_to(const std::string& node) const {
  const Peer* p = world_.find(node);
  return exchange_with(node).participates && p != nullptr && p->is_linked() && !p->hanging_up &&
         p->cluster == world_.membership.id() && world_.membership.is_member(node) &&
         next_.may_establish(node, *p);
}

bool Quorum::is_linked(const std::string& node) const {
  return world_.running(node) || exchange_with(node).request.has_value();
}

void Quorum::greeted(const std::string& node, bool participates) {
  if (!enabled()) return;
  exchanges_[node].participates = participates;
  (void)begin_round();
}

void Quorum::link_ended(const std::string& node, Now now) {
  if (!enabled()) return;
  Exchange& exchange = exchanges_[node];
  exchange = {.since = exchange.request ? begin_round() : exchange.since};
  voter_.withdraw(node, now.mono);
}

/// Each side has answered the other's announcement by then, so both agree before any other frame arrives.
bool Quorum::may_establish(const std::string& node, const Peer& peer) {
  const Exchange& exchange = exchange_with(node);
  const bool both_active =
      active_ && exchange.request && exchange.request->active && exchange.reply.round > active_round_;
  return (both_active || !exchange.participates) && next_.may_establish(node, peer);
}

void Quorum::established(const std::string& node, const Peer& peer, Now now) {
  next_.established(node, peer, now);
  if (enabled()) (void)begin_round();
}

void Quorum::lost(const std::string& node, const Peer& peer, LinkError error, Now now) {
  next_.lost(node, peer, error, now);
  if (!enabled() || world_.shutting_down) return;
  settled_ = false;
  (void)begin_round();
}

void Quorum::drop(const std::string& node, Now now) {
  Peer& p = world_.peer(node);
  if (p.is_up()) links_.lose(node, p, LinkError::timed_out, now);
  links_.hang_up(node, p);
  link_ended(node, now);
}

// ---------------------------------------------------------------- rounds

Quorum::Round Quorum::begin_round() {
  round_due_ = true;
  return round_ + 1;
}

/// Whoever counts a vote must know all that the voter knows about the membership.
void Quorum::send(const std::string& node, const wire::Frame& frame) {
  note_records();
  if (!std::exchange(exchanges_[node].has_view, true)) world_.send(node, world_.view());
  world_.send(node, frame);
}

void Quorum::send_round(Now now) {
  round_due_ = false;
  next_round_ = now.mono + unit_ / 2;
  std::erase_if(sent_at_, [&](const auto& item) { return item.second + lease_time() <= now.mono; });
  sent_at_[++round_] = now.mono;
  const wire::LeaseRequest request{round_,        hold_time(),
                                   active_,       world_.membership.was_stopped(self_),
                                   unreachable(), is_on_probation(now)};
  take(self_, vote(self_, request, now));
  for (const std::string& node : world_.membership.others()) {
    if (talks_to(node)) send(node, request);
  }
  // A node without the setting promises nothing. Its link stands in for its vote.
  for (const std::string& node : nonparticipants()) {
    wire::LeaseReply reply{round_, true, true, request.unlinked};
    std::erase_if(reply.denied, [&](const auto& other) { return world_.peer(node).sees.contains(other); });
    take(node, reply);
  }
}

wire::LeaseReply Quorum::vote(const std::string& node, const wire::LeaseRequest& request, Now now) {
  // Without a vote outstanding, the next failure of a node on probation delays nobody.
  wire::LeaseReply reply =
      request.on_probation ? wire::LeaseReply{request.round} : voter_.vote(node, request, now.mono);
  reply.dispensable =
      !request.active && active_ && is_connected() && !(holds_sessions && holds_sessions(node));
  // A voter that has not linked with this process may still rely on the promises of the previous one.
  if (now.mono < abstains_until_) {
    if (count_voters(std::bind_front(&Quorum::is_linked, this)) == voters_.size()) abstains_until_ = {};
    reply.granted = reply.granted && abstains_until_ == TimePoint{};
  }
  reply.active = active_;
  if (node != self_) reply.hears = voter_.heard(now.mono);
  return reply;
}

void Quorum::handle(const std::string& node, const wire::LeaseRequest& request, Now now) {
  if (!talks_to(node)) return;
  Exchange& exchange = exchanges_[node];
  if (!exchange.request) exchange.since = begin_round();
  // A node that waits for votes asks again as soon as they may have changed.
  if (!active_ && exchange.request && exchange.request->unlinked != request.unlinked) (void)begin_round();
  exchange.request = request;
  exchange.heard_at = now.mono;
  send(node, vote(node, request, now));
  review(now);
}

void Quorum::handle(const std::string& node, const wire::LeaseReply& reply, Now now) {
  if (!talks_to(node)) return;
  take(node, reply);
  review(now);
}

void Quorum::take(const std::string& node, const wire::LeaseReply& reply) {
  Exchange& exchange = exchanges_[node];
  exchange.reply = reply;
  const auto sent = sent_at_.find(reply.round);
  if (!reply.granted || sent == sent_at_.end()) return;
  exchange.grant = reply;
  exchange.grant_end = sent->second + lease_time();
}

std::size_t Quorum::count_voters(const std::function<bool(const std::string&)>& which) const {
  return static_cast<std::size_t>(std::ranges::count_if(voters_, which));
}

bool Quorum::is_behind_broken_link(const std::string& node, Round round) const {
  if (has_answered(node, round) || world_.peer(node).announced_shutdown) return false;
  return std::ranges::any_of(exchanges_, [&](const auto& item) {
    return item.second.reply.round >= round && std::ranges::count(item.second.reply.hears, node) != 0;
  });
}

bool Quorum::is_confirmed(Round round) const {
  return active_ && is_majority(count_voters([&](const std::string& node) {
           return world_.running(node) && exchange_with(node).grant.round >= round;
         }));
}

// ---------------------------------------------------------------- the lease

void Quorum::check_lease(Now now) {
  if (!active_ || lease_end_ == TimePoint::max() || world_.shutting_down) return;
  if (lease_end_ <= now.mono) settled_ = false;
  // Paused nodes vote but store nothing, so their votes alone keep no node active.
  if (now.mono < lease_end_ + unit_ && now.mono < connected_at_ + 2 * hold_time()) return;
  active_ = settled_ = false;
  lease_end_ = {};
  ++pauses_;
  world_.log.mark(marks::minority_paused);
  const bool is_flapping = pauses_ > 1 && now.mono < active_since_ + stable_units * unit_;
  probation_ = is_flapping
                   ? std::clamp(2 * probation_, probation_units_min * unit_, probation_units_max * unit_)
                   : Duration(0);
  linked_since_ = now.mono;
  (void)begin_round();
  for (const std::string& node : world_.membership.others()) drop(node, now);
}

bool Quorum::is_connected() const {
  return is_majority(count_voters(std::bind_front(&World::running, &world_)));
}

/// Each failure of an active node stalls the others until it is fenced. One that keeps failing therefore
/// stays paused until its links have lasted, unless no node can do without it.
bool Quorum::is_on_probation(Now now) const {
  if (active_ || linked_since_ + probation_ <= now.mono) return false;
  bool answered = false;
  for (const auto& [node, exchange] : exchanges_) {
    if (exchange.reply.dispensable) return true;
    answered = answered || (node != self_ && exchange.reply.round != 0);
  }
  return !answered;
}

void Quorum::extend_lease(Now now) {
  if (voters_.size() == 1 && voters_.contains(self_)) {
    lease_end_ = TimePoint::max();
    return;
  }
  if (lease_end_ == TimePoint::max()) {
    lease_end_ = now.mono + lease_time();
    connected_at_ = now.mono;
  }
  if (!voters_.contains(self_)) return;
  std::vector<TimePoint> ends;
  ends.reserve(voters_.size());
  for (const std::string& node : voters_) ends.push_back(exchange_with(node).grant_end);
  std::ranges::sort(ends, std::greater<>());
  lease_end_ = std::max(lease_end_, ends[ends.size() / 2]);
}

bool Quorum::is_fenced(const std::string& node, TimePoint now) const {
  const Exchange& exchange = exchange_with(node);
  // It knows that this node is active, and will not serve before their link is established.
  if (exchange.request)
    return exchange.reply.round > active_round_ && !exchange.reply.active && !exchange.request->active;
  return is_majority(count_voters([&](const std::string& voter) {
    const Exchange& vote = exchange_with(voter);
    return now < vote.grant_end && vote.grant.round >= exchange.since &&
           std::ranges::count(vote.grant.denied, node) != 0;
  }));
}

void Quorum::review(Now now) {
  decide_removals(now);
  note_records();
  readmit(now);
  extend_lease(now);
  if (!reaches_majority()) linked_since_ = now.mono;
  if (!active_ && now.mono < lease_end_ && !is_on_probation(now)) {
    active_since_ = now.mono;
    active_ = true;
    active_round_ = begin_round() - 1;
    connected_at_ = now.mono;
  }
  for (auto& [node, p] : world_.peers) {
    if (!p.is_up() && talks_to(node)) links_.establish(node, p, now);
  }
  const bool connected = is_connected();
  if (connected) connected_at_ = now.mono;
  settled_ = connected && now.mono < lease_end_ && std::ranges::all_of(voters_, [&](const std::string& node) {
               return world_.running(node) || is_fenced(node, now.mono);
             });
}

void Quorum::tick(Now now) {
  if (!enabled() || world_.shutting_down) return;
  for (const auto& [node, exchange] : exchanges_) {
    if (!exchange.request || now.mono < exchange.heard_at + exchange.request->hold) continue;
    if (world_.running(node)) world_.log.warning("Node {} down: it has not renewed its lease", node);
    drop(node, now);
  }
  if (next_round_ <= now.mono) (void)begin_round();
  review(now);
}

void Quorum::advance(Now now) {
  check_lease(now);
  if (!has_work()) return;
  note_records();
  send_round(now);
  review(now);
}

// ---------------------------------------------------------------- who votes

void Quorum::note_records() {
  if (records_ == world_.membership.records()) return;
  const MemberRecords before = std::exchange(records_, world_.membership.records());
  voters_ = voters_of(records_);
  const bool has_joined = !before.empty() && std::ranges::any_of(records_, [&](const auto& item) {
    return item.second.is_member() && !before.contains(item.first);
  });
  for (const std::string& node : voters_) {
    if (has_joined && !is_linked(node)) world_.peer(node).replaced = true;
  }
  records_round_ = begin_round();
  for (auto& [node, exchange] : exchanges_) exchange.has_view = false;
}

/// One node makes one change at a time, so that the majorities before and after it intersect.
bool Quorum::may_change_voters() const {
  if (records_ != world_.membership.records()) return false;
  const auto rank = [this](const std::string& node, bool active) {
    return std::tuple(!voters_.contains(node), !active, std::string_view(node));
  };
  for (const auto& [node, exchange] : exchanges_) {
    if (exchange.request && rank(node, exchange.request->active) < rank(self_, active_)) return false;
  }
  const auto agrees = [this](const std::string& node) {
    return exchange_with(node).reply.round >= records_round_;
  };
  const std::size_t votes = count_voters(agrees);
  if (2 * votes != voters_.size()) return is_majority(votes);
  // Neither half can be active, and only one can have most of the nodes without a vote on its side.
  std::ptrdiff_t lead = 0;
  for (const auto& [node, record] : records_) {
    if (record.status != MemberStatus::removed) lead += agrees(node) ? 1 : -1;
  }
  return lead > 0;
}

/// A node that has stopped cannot give itself its vote back: the others may have gone on with fewer voters.
void Quorum::readmit(Now now) {
  const auto applies = [this](const auto& item) {
    const auto& request = exchange_with(item.first).request;
    return item.second.is_member() && item.second.was_stopped() && request && request->wants_vote;
  };
  const auto applicant =
      world_.membership.was_stopped(self_) ? records_.find(self_) : std::ranges::find_if(records_, applies);
  if (applicant == records_.end()) return;
  if (!may_change_voters()) return world_.log.mark(marks::vote_withheld);
  world_.log.mark(marks::vote_restored);
  const MemberRecord record{MemberStatus::member, applicant->second.term, world_.stamp(now)};
  world_.membership.merge({{applicant->first, record}});
  members_.changed({}, now);
  note_records();
}

bool Quorum::may_resign() const {
  if (!enabled()) return true;
  const std::size_t staying = count_voters([this](const std::string& node) {
    return node != self_ && world_.running(node) && !world_.find(node)->ends_soon;
  });
  // The other voters that are stopping come to the same conclusion.
  const std::size_t absent = voters_.size() - count_voters(std::bind_front(&World::running, &world_));
  return staying > absent;
}

void Quorum::confirm_removal(const std::string& node, std::function<void(bool, Now)> done, Now now) {
  if (!enabled() || !voters_.contains(node) || node == self_) return done(true, now);
  if (!active_) return done(false, now);
  removals_.emplace_back(begin_round(), std::move(done));
}

/// A lease outlasts the start of a partition, so only a new round shows that this side is the majority.
void Quorum::decide_removals(Now now) {
  while (!removals_.empty() && (!active_ || is_confirmed(removals_.front().first))) {
    const auto done = std::move(removals_.front().second);
    removals_.pop_front();
    done(active_, now);
  }
}

bool Quorum::may_clean(const std::string& node) const {
  if (!enabled()) return true;
  if (!settled_ || is_linked(node) || !may_change_voters()) return false;
  return !voters_.contains(node) || !holds_sessions || !holds_sessions(node);
}

// ---------------------------------------------------------------- operators

std::vector<std::string> Quorum::unreachable() const {
  std::vector<std::string> nodes = world_.membership.others();
  std::erase_if(nodes, std::bind_front(&Quorum::is_linked, this));
  return nodes;
}

std::vector<std::string> Quorum::nonparticipants() const {
  std::vector<std::string> nodes;
  for (const auto& [node, p] : world_.peers) {
    if (p.is_up() && !exchange_with(node).participates) nodes.push_back(node);
  }
  return nodes;
}

bool Quorum::reaches_majority() const {
  return is_majority(count_voters(std::bind_front(&Quorum::is_linked, this)));
}

std::string Quorum::explain() const {
  std::vector<std::string> absent = unreachable();
  std::erase_if(absent, [this](const std::string& node) { return !voters_.contains(node); });
  if (absent.empty() && probation_ != Duration(0))
    return fmt::format("it has lost the majority repeatedly, and resumes when its links have lasted {} s",
                       probation_.count() / 1000);
  if (absent.empty()) return "it is waiting for the votes of the other members";
  return fmt::format("it reaches {} of {} voting members, and has no link to {}",
                     voters_.size() - absent.size(), voters_.size(), fmt::join(absent, ", "));
}

void Quorum::recover(Now now) {
  for (const std::string& node : unreachable()) {
    world_.log.warning("Removed the unreachable node {} to recover from the loss of the majority", node);
    world_.log.mark(marks::majority_recovered);
    world_.membership.remove(node, world_.stamp(now));
  }
  members_.changed({}, now);
  review(now);
}

}  // namespace meshmq::cluster
