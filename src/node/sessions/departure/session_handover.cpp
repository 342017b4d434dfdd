#include "node/sessions/departure/session_handover.hpp"

#include <algorithm>
#include <utility>

#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::node {

void SessionHandover::begin(Duration wait, Now now, Scope scope) {
  scope_ = scope;
  offers_.begin(wait);
  begun_ = now.mono;
  deadline_ = now.mono + wait;
  next_report_ = now.mono + report_interval;
}

std::size_t SessionHandover::refusals(const std::string& client_id) const {
  const auto it = refused_.find(client_id);
  return it == refused_.end() ? 0 : it->second;
}

/// Lists the sessions that are here and have not been declined too often.
void SessionHandover::list() {
  const std::size_t tries_max = cluster_.available_peers().size() * tries_per_node;
  std::vector<std::string> client_ids = moves_.client_ids();
  // A lane that stays behind causes a failover too.
  std::stable_partition(client_ids.begin(), client_ids.end(),
                        [](const std::string& client_id) { return broker::is_lane(client_id); });
  std::stable_partition(client_ids.begin(), client_ids.end(),
                        [this](const std::string& client_id) { return preferred_.contains(client_id); });
  for (const std::string& client_id : client_ids) {
    if (scope_ != Scope::all && !broker::is_lane(client_id) && !is_promoted(moves_.row_of(client_id).stamp))
      continue;
    if (const std::size_t attempt = refusals(client_id);
        attempt < tries_max && !abandoned_.contains(client_id))
      offers_.add({.client_id = client_id, .attempt = attempt, .urgent = preferred_.contains(client_id)});
  }
}

void SessionHandover::count_refusals(Now now) {
  constexpr Duration merge_wait = std::chrono::seconds(30);
  for (const SessionOffers::Offer& offer : offers_.collect(now)) {
    // A node also declines until its own duplicate has been merged and its forwarding entry has ended.
    const bool is_premature =
        now.mono < begun_ + merge_wait && moves_.directory().row_at(offer.node, offer.client_id);
    if (!is_premature) ++refused_[offer.client_id];
  }
}

void SessionHandover::report(Now now) {
  if (now.mono < next_report_) return;
  next_report_ = now.mono + report_interval;
  log_.warning("Handed over {} sessions, {} remain", moved(), moves_.session_count());
}

void SessionHandover::abandon_slow_copies(Now now) {
  if (forecast_.observe(moves_.copy_progress(), now.mono)) {
    const std::size_t before = abandoned_.size();
    for (std::string& client_id : forecast_.hopeless(moves_.backlog_copies(), deadline_ - now.mono)) {
      offers_.forget(client_id);
      abandoned_.insert(std::move(client_id));
    }
    if (abandoned_.size() != before)
      log_.warning("{} backlogs cannot be copied within cluster.handover_wait, and stay on this node",
                   abandoned_.size() - before);
  }
  for (const std::string& client_id : abandoned_) moves_.cancel_offered(client_id, now);
}

bool SessionHandover::advance(Now now) {
  count_refusals(now);
  const bool deserted = cluster_.available_peers().empty();
  if (deserted && !std::exchange(deserted_, true)) deadline_ = std::min(deadline_, now.mono + last_wait);
  if (deadline_ > now.mono) {
    // Clients that were about to connect may have brought more.
    if (!deserted && !offers_.busy()) list();
    offers_.send(now);
    report(now);
    if (offers_.busy()) return false;
    if (scope_ == Scope::all && (moves_.leaving_count() > 0 || moves_.asking())) return false;
  }
  const std::size_t left = moves_.client_ids().size();
  if (moved() > 0) log_.info("Handed over {} sessions, {} stay on this node", moved(), left);
  return true;
}

}  // namespace meshmq::node
