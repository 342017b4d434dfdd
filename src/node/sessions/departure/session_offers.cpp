#include "node/sessions/departure/session_offers.hpp"

#include <algorithm>

namespace meshmq::node {

void SessionOffers::begin(Duration catch_up) {
  catch_up_ = catch_up;
  credited_at_.reset();
  // An initial burst, so that a small node need not wait.
  credit_ = std::max(static_cast<double>(config_.handover_rate) / 10, 1.0);
  moved_ = 0;
}

std::vector<SessionOffers::Offer> SessionOffers::collect(Now now) {
  std::vector<Offer> declined;
  if (open_.empty()) return declined;
  const std::vector<std::string> nodes = cluster_.available_peers();
  std::erase_if(open_, [&](const Offer& offer) {
    if (!moves_.has_session(offer.client_id)) {
      ++moved_;
      return true;
    }
    moves_.drain_writes(offer.client_id, now);
    const bool may_answer = now.mono < offer.until && std::ranges::count(nodes, offer.node) != 0;
    if (may_answer || moves_.is_leaving(offer.client_id) || moves_.is_streaming(offer.client_id))
      return false;
    declined.push_back(offer);
    return true;
  });
  return declined;
}

void SessionOffers::earn_credit(Now now) {
  using Seconds = std::chrono::duration<double>;
  const auto rate = static_cast<double>(config_.handover_rate);
  const Seconds elapsed = now.mono - std::exchange(credited_at_, now.mono).value_or(now.mono);
  credit_ = std::min(credit_ + rate * elapsed.count(), rate * Seconds(catch_up_).count() + 1);
}

bool SessionOffers::has_room_for(const Offer& offer) const {
  if (credit_ < 1 || open_.size() >= open_max) return false;
  // Other sessions must not compete with the clients that are reconnecting.
  return offer.urgent ||
         (moves_.leaving_count() < open_max && (offer.node.empty() || !moves_.is_saturated(offer.node)));
}

bool SessionOffers::is_valid(const Offer& offer) const {
  const std::string& client_id = offer.client_id;
  if (offer.stamp && (moves_.is_leaving(client_id) || moves_.row_of(client_id).stamp != *offer.stamp))
    return false;
  return offer.node.empty() || (cluster_.running(offer.node) && cluster_.seen_by_all(offer.node));
}

void SessionOffers::send(Now now) {
  if (waiting_.empty()) return;
  earn_credit(now);
  const std::vector<std::string> nodes = cluster_.available_peers();
  if (nodes.empty()) return cancel();
  std::vector<Offer> draining;
  for (; !waiting_.empty() && has_room_for(waiting_.front()); waiting_.pop_front()) {
    Offer& offer = waiting_.front();
    if (!moves_.has_session(offer.client_id)) {
      // Its client has taken it along, which is as good if any node would do.
      moved_ += offer.node.empty() ? 1 : 0;
    } else if (is_valid(offer)) {
      if (!moves_.drain_writes(offer.client_id, now)) {
        draining.push_back(std::move(offer));
        continue;
      }
      if (offer.node.empty()) offer.node = nodes[(turn_++ + offer.attempt) % nodes.size()];
      moves_.offer(offer.client_id, offer.node);
      --credit_;
      offer.until = now.mono + answer_wait;
      open_.push_back(std::move(offer));
    }
  }
  waiting_.insert(waiting_.begin(), draining.begin(), draining.end());
}

}  // namespace meshmq::node
