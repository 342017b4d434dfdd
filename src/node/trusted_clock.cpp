#include "node/trusted_clock.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "base/bytes.hpp"
#include "base/hash.hpp"

namespace meshmq::node {

namespace {

constexpr std::uint8_t clock_image_version = 1;
/// The members of a majority agree more closely than clock_tolerance, so that jitter cannot undo a decision.
constexpr WallMillis clock_agreement = clock_tolerance / 2;
/// A peer that has just stepped reports its new time sooner than this.
constexpr Duration clock_report_time = std::chrono::seconds(2);

bool is_same_time(WallMillis a, WallMillis b, WallMillis tolerance = clock_tolerance) {
  return std::abs(a - b) <= tolerance;
}

/// The number of system clocks that are this far ahead of node time.
std::size_t clocks_showing(WallMillis ahead, WallMillis tolerance, const ClockEvidence& evidence,
                           WallMillis own) {
  std::size_t count = is_same_time(own, ahead, tolerance) ? 1 : 0;
  for (const ClockEvidence::Peer& peer : evidence.peers) {
    if (is_same_time(peer.system, ahead, tolerance)) ++count;
  }
  return count;
}

bool majority_shows(WallMillis ahead, WallMillis tolerance, const ClockEvidence& evidence, WallMillis own) {
  return clocks_showing(ahead, tolerance, evidence, own) > evidence.members / 2;
}

bool a_peer_runs_at(WallMillis ahead, const ClockEvidence& evidence) {
  return std::ranges::any_of(evidence.peers,
                             [ahead](const auto& peer) { return is_same_time(peer.time, ahead); });
}

/// The shortest downtime that a clock shows. A clock that is behind its own node's time has not been set.
WallMillis confirmed_downtime(const ClockEvidence& evidence, WallMillis own) {
  std::optional<WallMillis> shortest;
  WallMillis at_least = 0;
  for (const ClockEvidence::Peer& peer : evidence.peers) {
    at_least = std::max(at_least, peer.time);
    const WallMillis shown = std::max(peer.time, peer.system);
    if (peer.system >= peer.time - clock_tolerance && shown >= -clock_tolerance)
      shortest = std::min(shortest.value_or(shown), shown);
  }
  if (own > 0 && (!shortest || own <= *shortest + clock_tolerance)) return own;
  return std::max<WallMillis>(shortest.value_or(at_least), 0);
}

}  // namespace

// ---------------------------------------------------------------- start

TrustedClock::TrustedClock(std::string_view image, Now system, Logger log)
    : log_(log), started_(system.mono), system_offset_(system.wall - system.mono.time_since_epoch().count()) {
  const std::optional<WallMillis> stored = restore(image);
  const WallMillis resumed = std::max(stored.value_or(0) + 1, earliest_date);
  is_behind_ = system.wall < resumed - clock_tolerance;
  // A standalone node has nobody to ask, and its clock has been right so far.
  const bool is_ahead = stored && system.wall > resumed + clock_tolerance && (!is_alone_ || has_stamps_);
  is_unconfirmed_ = is_behind_ || is_ahead;
  started_at_ = is_unconfirmed_ ? resumed : system.wall;
  time_.system_ahead = system.wall - started_at_;
  base_ = {system_offset_ - time_.system_ahead, is_unconfirmed_ ? -1 : clock_tolerance};
  is_backed_ = !is_unconfirmed_;
  if (!has_stamps_) stamps_from_ = rows_from_ = started_at_;
}

std::string TrustedClock::image(Now system) const {
  std::string bytes;
  ByteWriter w(bytes);
  const auto write_time = [&w](WallMillis time) { w.u64(static_cast<std::uint64_t>(time)); };
  w.u8(clock_image_version);
  write_time(base_.at(system).wall - time_.downtime.skipped);
  w.u8(is_alone_ ? 1 : 0);
  w.u8(has_stamps_ && !is_backed_ ? 1 : 0);
  write_time(trusts_stored_stamps(system) ? stamps_from_ : any_time);
  write_time(trusts_stored_stamps(system) ? rows_from_ : any_time);
  w.u8(static_cast<std::uint8_t>(time_.periods.size()));
  for (const NodeTime::Period& period : time_.periods) {
    for (const WallMillis time : {period.from, period.until, period.skipped}) write_time(time);
  }
  w.u64(hash_bytes(bytes));
  return bytes;
}

std::optional<WallMillis> TrustedClock::restore(std::string_view image) {
  if (image.empty()) return std::nullopt;
  ByteReader r(image);
  const auto read_time = [&r] { return static_cast<WallMillis>(r.u64()); };
  const std::uint8_t version = r.u8();
  const WallMillis last = read_time();
  const bool was_alone = r.u8() != 0;
  const bool was_in_doubt = r.u8() != 0;
  stamps_from_ = read_time();
  rows_from_ = read_time();
  std::vector<NodeTime::Period> periods(r.u8());
  for (NodeTime::Period& period : periods) period = {read_time(), read_time(), read_time()};
  const std::size_t size = image.size() - r.rest().size();
  if (r.u64() != hash_bytes(image.substr(0, size)) || !r.ok() || version != clock_image_version) {
    log_.warning("The stored time of the previous run is unreadable, so the system clock is trusted");
    return std::nullopt;
  }
  is_alone_ = was_alone;
  has_stamps_ = was_in_doubt;
  time_.periods = std::move(periods);
  return last;
}

// ---------------------------------------------------------------- reviewing

std::optional<TimeStep> TrustedClock::review(const ClockEvidence& evidence, Now system) {
  watch_system(system);
  WallMillis own = system.wall - continued(system);
  if (follows_system() && is_same_time(own, 0)) {
    base_.offset += own;
    if (std::abs(own) >= jump_min) return TimeStep{.by = own, .offset = base_.offset, .is_small = true};
    own = 0;
  } else {
    base_.tolerance = -1;
  }
  time_.system_ahead = own;
  // A step applies to the sessions that exist.
  if (!evidence.is_restored) return std::nullopt;

  watch_members(evidence, system);
  const bool is_guess = awaits_peers() && evidence.peers.empty() && !is_alone_;
  const auto by = defers_downtime() ? confirm_downtime(evidence, own, system) : decide(evidence, own, system);
  const std::optional<TimeStep> taken = by ? take(*by, is_guess, system) : std::nullopt;
  if (by) base_ = {base_.offset + *by, *by == own ? clock_tolerance : -1};
  time_.system_ahead = own - by.value_or(0);
  is_backed_ = clocks_showing(by.value_or(0), clock_tolerance, evidence, own) != 0;
  if (is_backed_ && !awaits_peers()) is_behind_ = is_unconfirmed_ = false;
  has_stamps_ = has_stamps_ || evidence.serves || !evidence.peers.empty();
  return taken;
}

void TrustedClock::watch_system(Now system) {
  const WallMillis offset = system.wall - system.mono.time_since_epoch().count();
  const WallMillis by = offset - std::exchange(system_offset_, offset);
  if (std::abs(by) < jump_min) return;
  jumped_at_ = system.mono;
  log_.warning("The system clock jumped {} by {} s", by < 0 ? "back" : "forward", std::abs(by) / 1000);
}

void TrustedClock::watch_members(const ClockEvidence& evidence, Now system) {
  is_alone_ = evidence.members == 1;
  if (std::exchange(cluster_, evidence.cluster).value_or(evidence.cluster) != evidence.cluster)
    has_joined_ = !is_alone_;
  if (std::ranges::all_of(evidence.peers, [](const auto& peer) { return is_same_time(peer.time, 0); })) {
    apart_since_.reset();
  } else if (!apart_since_) {
    apart_since_ = system.mono;
  } else if (*apart_since_ + clock_report_time <= system.mono) {
    has_converted_ = true;
  }
}

std::optional<WallMillis> TrustedClock::decide(const ClockEvidence& evidence, WallMillis own, Now system) {
  if (is_unconfirmed_ && own < -clock_tolerance) is_behind_ = true;
  const bool has_peers = !evidence.peers.empty();
  const bool is_new_member = has_peers && std::exchange(has_joined_, false);
  if (is_unconfirmed_ && has_peers) {
    is_unconfirmed_ = false;
    if (const WallMillis downtime = confirmed_downtime(evidence, own); downtime > 0) return downtime;
  }
  if (awaits_peers()) {
    if (!evidence.serves && !is_alone_) return std::nullopt;
    is_unconfirmed_ = false;
    return own;
  }
  if (std::abs(own) < jump_min && !follows_system()) return own;
  if (majority_shows(own, clock_agreement, evidence, own))
    return may_follow_system(evidence, own, system) ? std::optional(own) : std::nullopt;
  if (is_new_member && !a_peer_runs_at(0, evidence)) return evidence.peers.front().time;
  return time_of_majority(evidence, own, system);
}

std::optional<WallMillis> TrustedClock::confirm_downtime(ClockEvidence evidence, WallMillis own,
                                                         Now system) const {
  const WallMillis assumed = time_.downtime.skipped;
  if (evidence.peers.empty() && own >= -clock_tolerance)
    return is_alone_ || started_ + setting_wait <= system.mono ? std::optional<WallMillis>(0) : std::nullopt;
  for (ClockEvidence::Peer& peer : evidence.peers) peer = {peer.time + assumed, peer.system + assumed};
  return std::min<WallMillis>(confirmed_downtime(evidence, own + assumed) - assumed, 0);
}

bool TrustedClock::may_follow_system(const ClockEvidence& evidence, WallMillis own, Now system) const {
  if (is_same_time(own, 0) || a_peer_runs_at(own, evidence)) return true;
  if (system.wall < earliest_date) return false;
  if (is_behind_) return own > 0 || started_ + setting_wait <= system.mono;
  return !jumped_at_ || *jumped_at_ + steady_time <= system.mono;
}

/// The nodes whose clocks form the majority step first, because only they know how steady those are.
std::optional<WallMillis> TrustedClock::time_of_majority(const ClockEvidence& evidence, WallMillis own,
                                                         Now system) const {
  if (!apart_since_ || majority_shows(0, clock_tolerance, evidence, own)) return std::nullopt;
  for (const ClockEvidence::Peer& peer : evidence.peers) {
    if (is_same_time(peer.time, 0) || !is_same_time(peer.time, peer.system, clock_agreement)) continue;
    const bool may_be_delay =
        peer.time < 0 && -peer.time < delay_max && system.mono < *apart_since_ + delay_time;
    if (!may_be_delay && majority_shows(peer.system, clock_agreement, evidence, own)) return peer.time;
  }
  return std::nullopt;
}

// ---------------------------------------------------------------- stepping

bool TrustedClock::trusts_stored_stamps(Now system) const {
  if (has_converted_) return false;
  return is_behind_ || !has_stamps_ || defers_downtime() ||
         continued(system) < started_at_ + first_setting_time.count();
}

std::optional<TimeStep> TrustedClock::take(WallMillis by, bool is_guess, Now system) {
  if (!defers_downtime() && std::abs(by) < jump_min) return std::nullopt;
  const WallMillis stored_until = started_at_ - 1;
  TimeStep taken = step(by, system);
  if (defers_downtime()) started_at_ += by;
  taken.defers_downtime = is_guess && by > unconfirmed_downtime_max;
  time_.downtime = {any_time, stored_until, taken.defers_downtime ? by : 0};
  return taken;
}

TimeStep TrustedClock::step(WallMillis by, Now system) {
  if (!trusts_stored_stamps(system)) stamps_from_ = rows_from_ = any_time;
  // The workers go on stamping until they learn of the step.
  const WallMillis margin = std::clamp<WallMillis>(by / 2, 0, clock_tolerance);
  const bool moves_stamps = has_stamps_ && by != 0;
  const TimeStep taken{.by = by,
                       .from = stamps_from_,
                       .until = continued(system) + margin,
                       .rows_from = moves_stamps ? rows_from_ : INT64_MAX,
                       .offset = base_.offset + by};
  if (moves_stamps) {
    add_period(taken);
    log_.warning("Moved the time of this node {} by {} s", by < 0 ? "back" : "forward", std::abs(by) / 1000);
  }
  if (!has_stamps_ && by > 0) {
    started_at_ += by;
    stamps_from_ = rows_from_ = started_at_;
  }
  if (stamps_from_ != any_time && by < 0) stamps_from_ += by;
  apart_since_.reset();
  return taken;
}

void TrustedClock::add_period(const TimeStep& step) {
  for (NodeTime::Period& period : time_.periods) {
    if (period.from >= step.from) period.skipped += step.by;
  }
  if (time_.periods.size() >= periods_max) time_.periods.erase(time_.periods.begin());
  time_.periods.push_back({step.from, step.until, step.by});
}

std::string TrustedClock::doubt() const {
  if (defers_downtime())
    return fmt::format(
        "the system clock shows a downtime of {} s, which no other member has confirmed; stored "
        "sessions and messages do not count it yet",
        time_.downtime.skipped / 1000);
  if (follows_system() || awaits_peers()) return {};
  std::string_view reason = "which a majority of the members do not confirm";
  if (is_alone_) reason = "after a jump";
  if (is_behind_) reason = "and seems not to have been set since the start";
  return fmt::format("the system clock is {} s {} this node's time, {}; expiry continues by the node's time",
                     (std::abs(time_.system_ahead) + 500) / 1000,
                     time_.system_ahead < 0 ? "behind" : "ahead of", reason);
}

}  // namespace meshmq::node
