#include "cluster/discovery/discovery.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace meshmq::cluster {

namespace {

/// A provider that has not responded after this time is queried again.
constexpr Duration answer_wait = std::chrono::seconds(60);
/// How long a probe's result stays valid. It exceeds the time for which a non-member stays linked, so that
/// results for all nodes can be valid at once.
constexpr Duration meeting_fresh = std::chrono::seconds(6);
/// How often a lone node retries the nodes that it knows of.
constexpr Duration lonely_pause = std::chrono::seconds(1);
/// A node may not be listed yet when it starts (Kubernetes lists what is ready).
constexpr Duration self_wait = std::chrono::seconds(60);
/// The node that should join a starting node may not be running discovery.
constexpr Duration join_timeout = std::chrono::seconds(3);

/// A shorter provider failure raises no alarm, because the DNS records of a new cluster take a moment to
/// appear.
constexpr Duration provider_grace = std::chrono::seconds(15);
/// Clusters that find each other merge well within this time, unless discovery runs less often.
constexpr Duration merge_grace = std::chrono::seconds(20);

/// The order of clusters that all nodes agree on, best first.
auto rank(std::size_t members, ClusterId id) {
  return std::tuple(-static_cast<std::int64_t>(members), id.value);
}

}  // namespace

Discovery::Discovery(DiscoverySettings settings, const Membership& membership, DiscoveryPorts& ports,
                     Logger log, std::uint64_t seed)
    : settings_(std::move(settings)), membership_(membership), ports_(ports), log_(log), random_(seed) {}

// ---------------------------------------------------------------- input

void Discovery::answer(const Result<Discovered>& found, Now now) {
  asking_ = false;
  answered_ = now.wall;
  next_ask_ = now.mono + settings_.interval;
  if (!found) {
    if (error_.empty()) failing_since_ = now.mono;
    error_ = found.error().message;
    if (found.error().code == Errc::refused) rejection_ = error_;
    settle();
    if (std::exchange(told_error_, true)) return;
    return log_.warning(
        "Discovery by {} failed: {}. {}; retrying", settings_.provider, error_,
        membership_.others().empty() ? "This node runs standalone" : "The membership is unchanged");
  }
  error_.clear();
  rejection_.clear();
  if (std::exchange(told_error_, false)) log_.info("Discovery by {} has recovered", settings_.provider);
  if (found->valid > Duration(0)) next_ask_ = now.mono + found->valid;
  fixed_ = found->fixed;
  std::map<std::string, Candidate> fresh;
  for (const std::string& node : found->nodes) {
    if (node == membership_.self()) continue;
    if (fresh.size() >= settings_.candidates_max && !fresh.contains(node)) {
      log_.warning("Discovery by {} found {} nodes; only the first {} are considered", settings_.provider,
                   found->nodes.size(), settings_.candidates_max);
      break;
    }
    const auto known = candidates_.find(node);
    fresh[node] = known == candidates_.end() ? Candidate() : known->second;
  }
  candidates_ = std::move(fresh);
  look_for_self(*found, now);
  if (!in_round_) next_round_ = now.mono;
}

void Discovery::look_for_self(const Discovered& found, Now now) {
  first_answer_ = std::min(first_answer_, now.mono);
  if (!found.complete || found.nodes.empty() || told_self_) return;
  if (std::find(found.nodes.begin(), found.nodes.end(), membership_.self()) != found.nodes.end()) {
    first_answer_ = now.mono;
    return;
  }
  if (now.mono - first_answer_ < self_wait) return;
  told_self_ = true;
  log_.warning(
      "Discovery by {} found {} and others, but not this node: check that node.name = {} matches its "
      "discovered address",
      settings_.provider, found.nodes.front(), membership_.self());
}

void Discovery::met(const std::string& node, const Meeting& meeting, Now now) {
  // A node may connect before the provider's first response lists it, and sends no second Hello while it is
  // linked.
  if (answered_ != 0 && !candidates_.contains(node)) return;
  Candidate& candidate = candidates_[node];
  const bool is_unchanged = candidate.meeting && candidate.meeting->cluster == meeting.cluster;
  candidate = {meeting, now.mono, is_unchanged ? candidate.first_met : now.mono};
}

void Discovery::joined(const Result<void>& result, Now now) {
  const std::string node = std::exchange(joining_, {});
  // Two nodes that ask to join each other at once are both refused. A random delay breaks the tie.
  next_round_ = now.mono + std::chrono::milliseconds(300 + random_.below(1200));
  separation_.clear();
  if (result) {
    settle();
    searched_ = true;
    return acted("joined " + node, now);
  }
  acted("could not join " + node + ": " + result.error().message, now);
  if (node == original_) separation_ = "it is not in the cluster of its seeds, and " + action_;
  log_.info("Discovery by {}: {}", settings_.provider, action_);
}

// ---------------------------------------------------------------- decisions

void Discovery::tick(Now now) {
  if (!settings_.enabled()) return;
  if (started_ == 0) started_ = now.wall;
  if (membership_.stays_out()) {
    if (std::exchange(out_, true)) return;
    candidates_.clear();
    separation_.clear();
    in_round_ = false;
    ports_.withdraw();
    acted("does not rejoin: an operator removed this node; run `cluster join` to add it again", now);
    return log_.warning("Discovery by {}: this node {}", settings_.provider, action_);
  }
  if (std::exchange(out_, false)) {
    asking_ = false;
    next_ask_ = now.mono;
  }
  if (next_ask_ <= now.mono) ask(now);
  if (!joining_.empty()) return;
  if (!in_round_ && next_round_ <= now.mono) begin_round(now);
  if (!in_round_) return;
  probe_non_members(now);
  if (all_met(now) || round_end_ <= now.mono) decide(now);
}

void Discovery::ask(Now now) {
  asking_ = true;
  asked_ = now.wall;
  next_ask_ = now.mono + answer_wait;
  ports_.ask_provider();
}

void Discovery::begin_round(Now now) {
  in_round_ = true;
  if (join_deadline_ == TimePoint::max()) join_deadline_ = now.mono + join_timeout;
  next_round_ = TimePoint::max();
  round_end_ = now.mono + settings_.meet_wait;
}

bool Discovery::is_fresh(const Candidate& candidate, Now now) const {
  return candidate.meeting && now.mono - candidate.met < meeting_fresh;
}

void Discovery::probe_non_members(Now now) {
  for (const auto& [node, candidate] : candidates_) {
    if (!membership_.is_member(node) && !is_fresh(candidate, now)) ports_.probe(node);
  }
}

bool Discovery::all_met(Now now) const {
  return std::all_of(candidates_.begin(), candidates_.end(), [&](const auto& entry) {
    return membership_.is_member(entry.first) || is_fresh(entry.second, now);
  });
}

bool Discovery::may_join(const std::string& node, const Meeting& meeting) const {
  if (meeting.error || !meeting.open || meeting.cluster == membership_.id()) return false;
  if (membership_.removed_from(meeting.cluster)) return false;
  // The node was removed from this cluster and has forgotten that. Joining it while it is alone would undo
  // the removal.
  return meeting.members > 1 || !membership_.is_removed(node);
}

/// A node in another cluster, which no operator has separated from this one.
bool Discovery::is_stranger(const std::string& node, const Candidate& candidate) const {
  return candidate.meeting && may_join(node, *candidate.meeting) && !candidate.meeting->removed_me &&
         !membership_.records().contains(node);
}

bool Discovery::is_original(const Candidate& candidate, Now) const {
  const std::vector<std::string>& seeds = candidate.meeting->seeds;
  return !seeds.empty() &&
         std::ranges::none_of(seeds, [this](const std::string& seed) { return membership_.is_member(seed); });
}

/// The seed announces no list, and has had time to join this cluster. It may also be a new node that waits
/// for `cluster join`, so a node that started as a member among its seeds stays where it is.
bool Discovery::is_presumed_original(const Candidate& candidate, Now now) const {
  const auto is_seed = [this](const std::string& node) { return candidates_.contains(node); };
  return candidate.meeting->seeds.empty() &&
         now.mono - candidate.first_met >= settings_.interval + settings_.meet_wait && !ports_.is_paused() &&
         std::ranges::none_of(members_at_start_, is_seed);
}

std::string Discovery::best_stranger(bool (Discovery::*test)(const Candidate&, Now) const, Now now) const {
  if (!fixed_) return {};
  std::string found;
  auto best = rank(0, {});
  for (const auto& [node, candidate] : candidates_) {
    if (!is_fresh(candidate, now) || !is_stranger(node, candidate) || !(this->*test)(candidate, now))
      continue;
    if (const auto its = rank(candidate.meeting->members, candidate.meeting->cluster); its < best) {
      best = its;
      found = node;
    }
  }
  return found;
}

void Discovery::decide(Now now) {
  in_round_ = false;
  const bool deadline_passed = !searched_ && membership_.alone() && join_deadline_ <= now.mono;
  auto best = deadline_passed ? rank(0, {}) : rank(membership_.others().size() + 1, membership_.id());
  std::string target;
  bool unknown_peers = false;
  bool expects = false;
  for (const auto& [node, candidate] : candidates_) {
    if (membership_.is_member(node)) continue;
    unknown_peers = true;
    if (!is_fresh(candidate, now) || !may_join(node, *candidate.meeting)) continue;
    const Meeting& meeting = *candidate.meeting;
    expects = true;
    if (searched_ && meeting.removed_me && membership_.left(meeting.cluster) == nullptr) {
      if (membership_.others().empty()) return ports_.stay_out();
      continue;
    }
    if (const auto its = rank(meeting.members, meeting.cluster); its < best) {
      best = its;
      target = node;
    }
  }
  if (!membership_.is_member(original_) && join_best(target, now)) return;
  separation_.clear();
  settle();
  searched_ = searched_ || !expects;
  if ((unknown_peers && membership_.alone()) || (expects && fixed_)) next_round_ = now.mono + lonely_pause;
}

bool Discovery::join_best(const std::string& by_rank, Now now) {
  original_ = best_stranger(&Discovery::is_original, now);
  if (!original_.empty()) {
    precedence_ = JoinPrecedence::cluster;
  } else if (!by_rank.empty()) {
    const bool is_younger = candidates_.at(by_rank).meeting->formed_at > started_;
    precedence_ = is_younger ? JoinPrecedence::later : JoinPrecedence::by_size;
  } else {
    original_ = best_stranger(&Discovery::is_presumed_original, now);
    // Of two lone nodes, either may be the one in production.
    precedence_ = membership_.alone() ? JoinPrecedence::by_size : JoinPrecedence::cluster;
  }
  joining_ = original_.empty() ? by_rank : original_;
  if (joining_.empty()) return false;
  acted("joins " + joining_, now);
  log_.info("Discovery by {}: joining {}", settings_.provider, joining_);
  ports_.join(joining_);
  return true;
}

void Discovery::settle() {
  if (!std::exchange(settled_, true)) ports_.settled();
}

void Discovery::acted(std::string what, Now now) {
  action_ = std::move(what);
  acted_ = now.wall;
}

// ---------------------------------------------------------------- inspection

std::string Discovery::standing(const std::string& node, const Candidate& candidate) const {
  if (membership_.is_member(node)) return "member";
  if (membership_.is_cleaned(node)) return "removed by autoclean: rejoins when it is reachable";
  if (node == joining_) return "being joined";
  if (!candidate.meeting) return "not contacted yet";
  const Meeting& meeting = *candidate.meeting;
  if (meeting.error == LinkError::unreachable) return "unreachable";
  if (meeting.error) return "unreachable: " + std::string(to_string(*meeting.error));
  if (!meeting.open) return "does not rejoin: an operator removed it";
  if (membership_.removed_from(meeting.cluster))
    return "in a cluster from which an operator removed this node";
  if (!may_join(node, meeting)) return "removed by an operator";
  return "in another cluster, with " + std::to_string(meeting.members) +
         (meeting.members == 1 ? " member" : " members");
}

std::vector<std::string> Discovery::found() const {
  std::vector<std::string> nodes;
  for (const auto& [node, candidate] : candidates_) nodes.push_back(node);
  return nodes;
}

std::string Discovery::alarm(Now now) const {
  if (!settings_.enabled() || membership_.stays_out()) return {};
  if (!error_.empty() && (!rejection_.empty() || failing_since_ + provider_grace <= now.mono))
    return "discovery by " + settings_.provider + " fails: " + error_;
  std::string text;
  for (const auto& [node, candidate] : candidates_) {
    const auto error = candidate.meeting ? candidate.meeting->error : std::nullopt;
    if (error && is_rejection(*error) && !membership_.is_member(node))
      text += (text.empty() ? "cannot link with discovered nodes: " : "; ") + node + ": " +
              std::string(to_string(*error));
  }
  return text.empty() ? second_cluster(now) : text;
}

std::string Discovery::second_cluster(Now now) const {
  if (!separation_.empty()) return separation_;
  const Duration grace = merge_grace + settings_.interval;
  for (const auto& [node, candidate] : candidates_) {
    if (!is_stranger(node, candidate) || candidate.met - candidate.first_met < grace ||
        now.mono - candidate.met > grace)
      continue;
    return "the discovered node " + node +
           " stays in another cluster: run `meshmq_ctl cluster join` on the nodes that were added, or remove "
           "it from cluster.discovery's source";
  }
  return {};
}

DiscoveryStatus Discovery::status() const {
  DiscoveryStatus result;
  result.provider = settings_.provider;
  result.asked = asked_;
  result.answered = answered_;
  result.error = error_;
  result.acted = acted_;
  result.action = action_;
  for (const auto& [node, candidate] : candidates_) {
    result.candidates.push_back({node, standing(node, candidate)});
  }
  return result;
}

}  // namespace meshmq::cluster
