#include "node/sessions/moves/export_queue.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::node {

void ExportQueue::wait(const std::string& client_id, const std::string& node, bool client_waits,
                       std::size_t bytes) {
  erase(client_id);
  if (!destinations_.contains(node)) destinations_.emplace(node, Destination{cluster::ByteBudget(minimum_)});
  Destination& to = destinations_.at(node);
  const Rank rank{!client_waits, bytes, ++last_ticket_};
  to.waiting[rank] = client_id;
  moves_[client_id] = {&to, rank};
}

std::optional<ExportQueue::Turn> ExportQueue::next(Now now) {
  constexpr std::size_t small_sessions_at_once = 128;
  for (auto& [node, to] : destinations_) {
    if (to.waiting.empty() || to.budget.room(now.mono) == 0) continue;
    auto first = to.waiting.extract(to.waiting.begin());
    const std::size_t size = std::get<1>(first.key());
    const std::size_t page = std::max(to.budget.room(now.mono), to.budget.limit(now.mono) / 2);
    Turn turn{std::move(first.mapped()), size == 0 ? minimum_ / small_sessions_at_once : page};
    moves_.at(turn.client_id).rank.reset();
    sent(turn.client_id, size == 0 ? turn.bytes : std::min(size, page), now);
    return turn;
  }
  return std::nullopt;
}

void ExportQueue::sent(const std::string& client_id, std::size_t bytes, Now now) {
  const auto it = moves_.find(client_id);
  if (it == moves_.end()) return;
  Move& move = it->second;
  move.to->budget.refund(std::exchange(move.charged, bytes));
  move.to->budget.charge(bytes);
  move.charged_at = now.mono;
}

void ExportQueue::confirmed(const std::string& client_id, Now now) {
  if (const auto move = moves_.extract(client_id))
    move.mapped().to->budget.confirm(move.mapped().charged, now.mono);
}

void ExportQueue::erase(const std::string& client_id) {
  const auto erased = moves_.extract(client_id);
  if (!erased) return;
  const Move& move = erased.mapped();
  move.to->budget.refund(move.charged);
  if (move.rank) move.to->waiting.erase(*move.rank);
}

void ExportQueue::tick(Now now) {
  for (auto& [client_id, move] : moves_) {
    if (move.charged_at + confirmation_wait <= now.mono)
      move.to->budget.refund(std::exchange(move.charged, 0));
  }
}

bool ExportQueue::is_waiting(const std::string& client_id) const {
  const auto it = moves_.find(client_id);
  return it != moves_.end() && it->second.rank;
}

bool ExportQueue::has_waiting(const std::string& node) const {
  const auto it = destinations_.find(node);
  return it != destinations_.end() && !it->second.waiting.empty();
}

bool ExportQueue::is_balanced() const {
  return std::ranges::all_of(destinations_, [this](const auto& item) {
    std::size_t charged = 0;
    for (const auto& [client_id, move] : moves_) charged += move.to == &item.second ? move.charged : 0;
    return charged == item.second.budget.in_transit();
  });
}

}  // namespace meshmq::node
