#include "node/sessions/moves/merges.hpp"

#include <iterator>
#include <utility>

#include "node/sessions/directory/session_directory.hpp"
#include "node/sessions/moves/arrivals.hpp"
#include "node/sessions/moves/incoming_moves.hpp"
#include "node/sessions/moves/outgoing_moves.hpp"

namespace meshmq::node {

namespace {

/// An unanswered claim would block the session's client.
bool answers_claims(const SessionMovesPorts& ports, const std::string& node) {
  return ports.running(node) && !ports.awaits_own_failover(node);
}

}  // namespace

void Merges::tick(Now now) {
  for (; !postponed_.empty() && postponed_.front().first <= now.mono; postponed_.pop_front())
    check(postponed_.front().second);
  for (auto it = unreachable_.begin(); it != unreachable_.end();) {
    const bool back = answers_claims(context_.ports, it->first);
    if (back) unchecked_.merge(it->second);
    it = back ? unreachable_.erase(it) : std::next(it);
  }
  std::erase_if(claimed_, [this](const std::string& id) { return !context_.incoming.contains(id); });
  std::set<std::string> later;
  for (std::size_t i = 0; i < checks_per_tick && claimed_.size() < claims_max && !unchecked_.empty(); ++i) {
    auto client_id = unchecked_.extract(unchecked_.begin());
    if (!claim_duplicates(client_id.value(), now)) later.insert(std::move(client_id));
  }
  unchecked_.merge(later);
}

bool Merges::claim_duplicates(const std::string& client_id, Now now) {
  const auto own = context_.directory.own(client_id);
  if (!own) return true;
  if (context_.incoming.contains(client_id) || context_.outgoing.contains(client_id)) return false;
  std::vector<IncomingMoves::Holding> older;
  for (const ClientTable::Holder& holder : context_.directory.holders(client_id)) {
    std::string node(context_.ports.node_of(holder.slot));
    // The row of a node that still relays to this session is that of a forwarding entry.
    if (node.empty() || own->stamp < holder.row.stamp || context_.arrivals.has_source(client_id, node))
      continue;
    if (answers_claims(context_.ports, node)) {
      older.emplace_back(std::move(node), holder.row);
    } else {
      unreachable_[node].insert(client_id);
    }
  }
  if (!older.empty() && may_claim && !may_claim(client_id, now)) return false;
  if (const std::size_t asked = context_.incoming.claim_older(client_id, older, now); asked > 0) {
    claimed_.push_back(client_id);
    context_.log.info("Client '{}' has an older session on {} nodes: merging it", client_id, asked);
  }
  return true;
}

bool Merges::promote(const std::string& primary, const ClientRow& row, SessionPromoted promoted, Now now) {
  SessionDirectory& directory = context_.directory;
  const std::string client_id = promoted.client_id;
  if (row.stamp.time < directory.void_before(client_id)) return true;
  if (context_.outgoing.contains(client_id)) {
    if (!context_.outgoing.has_left(client_id) || context_.outgoing.awaits_commit(client_id)) return false;
    directory.unregister_session(client_id);
    context_.outgoing.end_forwarding(client_id);
  }
  const RowStamp own = directory.row_of(client_id).stamp;
  promoted.newer = directory.has_session(client_id) && own < row.stamp;
  if (promoted.newer && own.time < row.void_before)
    context_.ports.to_home(client_id, SessionExport{client_id, true});
  promoted_.push_back({primary, ++context_.last_request});
  context_.arrivals.add(client_id, promoted_.back(), Arrivals::Cause::promotion,
                        directory.register_promoted(client_id, row), now);
  context_.ports.to_home(client_id, std::move(promoted));
  return true;
}

bool Merges::end_promotion(Budget& budget, Now now) {
  for (; !promoted_.empty() && !budget.exhausted(); promoted_.pop_front()) {
    budget.spend(Budget::heavy_row / 2);
    const std::string client_id = context_.arrivals.end_source(promoted_.front(), now);
    if (!client_id.empty()) check(client_id);
  }
  return promoted_.empty();
}

}  // namespace meshmq::node
