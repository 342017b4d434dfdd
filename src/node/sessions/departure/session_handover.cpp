#include "node/sessions/departure/session_handover.hpp"

#include <algorithm>
#include <utility>

#include "broker/contract/lane_name.hpp"

namespace meshmq::node {

void SessionHandover::begin(Duration wait, Now now, Scope scope) {
  scope_ = scope;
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
  const std::size_t tries_max = cluster_.lasting().size() * tries_per_node;
  for (std::string& client_id : moves_.client_ids()) {
    if (scope_ != Scope::all && !broker::is_lane(client_id) && !is_promoted(moves_.row_of(client_id).stamp))
      continue;
    if (refusals(client_id) < tries_max) waiting_.push_back(std::move(client_id));
  }
  std::stable_partition(waiting_.begin(), waiting_.end(),
                        [this](const std::string& client_id) { return preferred_.contains(client_id); });
  std::reverse(waiting_.begin(), waiting_.end());
}

void SessionHandover::look_after_offers(Now now) {
  constexpr Duration merge_wait = std::chrono::seconds(30);
  const std::vector<std::string> nodes = cluster_.lasting();
  for (auto it = offered_.begin(); it != offered_.end();) {
    const auto& [client_id, offer] = *it;
    const bool gone = !moves_.has_session(client_id);
    const bool in_vain = std::find(nodes.begin(), nodes.end(), offer.node) == nodes.end();
    const bool late = (offer.until <= now.mono || in_vain) && !moves_.is_leaving(client_id) &&
                      !moves_.is_streaming(client_id);
    if (gone) ++moved_;
    // A node also declines until its own duplicate has been merged and its forwarding entry has ended.
    const bool is_premature =
        late && now.mono < begun_ + merge_wait && moves_.directory().row_at(offer.node, client_id);
    if (late && !gone && !is_premature) ++refused_[client_id];
    it = gone || late ? offered_.erase(it) : std::next(it);
  }
}

void SessionHandover::offer_more(Now now) {
  const std::vector<std::string> nodes = cluster_.lasting();
  const auto age = static_cast<std::size_t>((now.mono - begun_).count());
  // An initial burst, so that a small node need not wait.
  allowed_ = std::max<std::size_t>(config_.handover_rate / 10, 1) + config_.handover_rate * age / 1000;
  // Other sessions must not compete with the clients that are reconnecting.
  const bool is_busy = moves_.leaving_count() >= under_way_max;
  while (!waiting_.empty() && made_ < allowed_ && offered_.size() < under_way_max) {
    if (is_busy && !preferred_.contains(waiting_.back())) return;
    const std::string client_id = std::move(waiting_.back());
    waiting_.pop_back();
    if (!moves_.has_session(client_id)) {
      ++moved_;
      continue;
    }
    const std::string& node = nodes[(made_++ + refusals(client_id)) % nodes.size()];
    moves_.offer(client_id, node);
    offered_[client_id] = {node, now.mono + offer_wait};
  }
}

void SessionHandover::report(Now now) {
  if (now.mono < next_report_) return;
  next_report_ = now.mono + report_interval;
  log_.warning("Handed over {} sessions, {} remain", moved_, moves_.session_count());
}

bool SessionHandover::advance(Now now) {
  look_after_offers(now);
  const bool deserted = cluster_.lasting().empty();
  if (deserted && !std::exchange(deserted_, true)) deadline_ = std::min(deadline_, now.mono + last_wait);
  if (deserted) waiting_.clear();
  if (deadline_ > now.mono) {
    // Clients that were about to connect may have brought more.
    if (!deserted && waiting_.empty() && offered_.empty()) list();
    if (!deserted) offer_more(now);
    report(now);
    if (!waiting_.empty() || !offered_.empty()) return false;
    if (scope_ == Scope::all && (moves_.leaving_count() > 0 || moves_.asking())) return false;
  }
  const std::size_t left = moves_.client_ids().size();
  if (moved_ > 0) log_.info("Handed over {} sessions, {} stay on this node", moved_, left);
  return true;
}

}  // namespace meshmq::node
