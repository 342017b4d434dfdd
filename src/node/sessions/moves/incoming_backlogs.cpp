// The new owner's side of a long queue that is copied ahead of its session.

#include <algorithm>
#include <memory>
#include <utility>

#include "base/coverage_marks.hpp"
#include "broker/journal/journal_replay.hpp"
#include "node/sessions/moves/incoming_moves.hpp"
#include "node/sessions/moves/merges.hpp"

namespace meshmq::node {

void IncomingMoves::handle(const std::string& node, const wire::Backlog& f, Now now) {
  const auto it = claim_of(node, f.request);
  if (it == claims_.end()) {
    if (f.last) context_.send(node, wire::Refused{f.request});
    return;
  }
  auto& [client_id, claim] = *it;
  std::string& page = claim.asked.at(f.request).snapshot;
  page += f.bytes;
  // The client waits for as long as the copy makes progress.
  claim.deadline = std::max(claim.deadline, now.mono + MoveTimeouts::answer_wait);
  if (!f.last) return;
  if (!claim.for_client && !context_.ports.admits_page(page.size()))
    return refuse_backlog(it, {node, f.request}, now);
  auto messages = broker::read_backlog_page(std::exchange(page, {}), context_.ports.clock_ahead_of(node));
  if (!messages) {
    context_.log.warning("The queue of client '{}' from {} is damaged; it stays there", client_id, node);
    return context_.send(node, wire::Refused{f.request});
  }
  auto staged = std::make_shared<std::vector<broker::BacklogMessage>>();
  for (broker::Outgoing& outgoing : *messages) staged->push_back({client_id, std::move(outgoing)});
  backlogs_[f.request] = client_id;
  context_.ports.to_home(client_id, StageBacklog{f.request, std::move(staged)});
}

void IncomingMoves::refuse_backlog(Claims::iterator it, const MoveId& move, Now now) {
  context_.log.mark(marks::backlog_refused);
  context_.log.warning(
      "The queue of '{}' stays on {}: node.data_dir lacks the space for it, here or on a replica node",
      it->first, move.node);
  context_.send(move.node, wire::Refused{move.request});
  it->second.asked.erase(move.request);
  requests_.erase(move.request);
  context_.merges.check_later(it->first, now);
  advance(it, now);
}

void IncomingMoves::handle(const BacklogStaged& m, Now now) {
  const auto client = requests_.find(m.backlog);
  const auto it = client == requests_.end() ? claims_.end() : claims_.find(client->second);
  if (it == claims_.end() || !it->second.asked.contains(m.backlog)) return;
  Claim& claim = it->second;
  claim.deadline = std::max(claim.deadline, now.mono + MoveTimeouts::answer_wait);
  context_.send(claim.asked.at(m.backlog).node, wire::BacklogStored{m.backlog});
}

void IncomingMoves::discard_unclaimed_backlogs() {
  std::erase_if(backlogs_, [this](const auto& item) {
    if (requests_.contains(item.first)) return false;
    context_.ports.to_home(item.second, DiscardBacklog{item.first});
    return true;
  });
}

}  // namespace meshmq::node
