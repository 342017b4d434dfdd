#include "cluster/replication/flow_control.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace meshmq::cluster {

namespace {

/// Several pieces and requests are in transit at a time, so that the link stays busy.
constexpr std::size_t pieces_per_budget = 4;

}  // namespace

void FlowControl::peer_up(const std::string& node, bool supported) {
  links_.erase(node);
  if (supported) links_[node];
}

void FlowControl::peer_down(const std::string& node) {
  links_.erase(node);
  partial_.erase(node);
}

// ---------------------------------------------------------------- the budget

std::size_t FlowControl::limit(const std::string& node) {
  const auto it = links_.find(node);
  return it == links_.end() ? SIZE_MAX : limit(it->second);
}

/// Each share can always use half of the budget, so that neither starves the other.
std::size_t FlowControl::room(const std::string& node, Flow flow) {
  const auto it = links_.find(node);
  if (it == links_.end()) return SIZE_MAX;
  const Shares& used = it->second.in_transit;
  const std::size_t all = limit(it->second);
  const auto rest = [](std::size_t of, std::size_t taken) { return of - std::min(of, taken); };
  return std::max(rest(all, used[0] + used[1]), rest(all / 2, used[share_of(flow)]));
}

std::size_t FlowControl::piece_bytes(const std::string& node, Flow flow) {
  return room(node, flow) == 0 ? 0 : std::max<std::size_t>(limit(node) / pieces_per_budget, 1);
}

void FlowControl::charge(const std::string& node, Flow flow, std::size_t bytes) {
  const auto it = links_.find(node);
  if (it == links_.end()) return;
  Link& link = it->second;
  link.budget.charge(bytes);
  link.in_transit[share_of(flow)] += bytes;
  link.unrequested[share_of(flow)] += bytes;
  request_credit_if_due(node, link);
}

void FlowControl::request_credit_if_due(const std::string& node, Link& link) {
  if (link.unrequested[0] + link.unrequested[1] > limit(link) / pieces_per_budget) request_credit(node, link);
}

void FlowControl::request_credit(const std::string& node, Link& link) {
  link.requests.push_back({++last_number_, now_, std::exchange(link.unrequested, {}), link.left});
  ports_.send(node, wire::encode(wire::CreditRequest{last_number_}));
}

void FlowControl::handle(const std::string& node, const wire::Credit& frame) {
  const auto it = links_.find(node);
  if (it == links_.end()) return;
  Link& link = it->second;
  for (; !link.requests.empty() && link.requests.front().number <= frame.number; link.requests.pop_front()) {
    const Request& request = link.requests.front();
    for (std::size_t share = 0; share < request.bytes.size(); ++share) {
      MESHMQ_ASSERT(request.bytes[share] <= link.in_transit[share], "only charged bytes are confirmed");
      link.in_transit[share] -= request.bytes[share];
      link.budget.confirm(request.bytes[share], now_);
    }
    link.budget.note_round_trip(now_ - request.at);
    link.arrived = request.left;
  }
}

bool FlowControl::is_stalled(const std::string& node) const {
  const auto it = links_.find(node);
  return it != links_.end() && !it->second.requests.empty() &&
         it->second.requests.front().at + stall_time <= now_;
}

// ---------------------------------------------------------------- whole frames

FlowControl::Ticket FlowControl::send(const std::string& node, Flow flow, std::string frame) {
  const Ticket ticket = ++last_number_;
  const auto it = links_.find(node);
  if (it == links_.end()) {
    ports_.send(node, std::move(frame));
  } else {
    it->second.queue.push_back({ticket, flow, std::move(frame)});
    send_queued(node, it->second);
  }
  return ticket;
}

void FlowControl::send_queued(const std::string& node, Link& link) {
  while (!link.queue.empty()) {
    Queued& next = link.queue.front();
    const Flow flow = next.flow;
    std::size_t bytes = piece_bytes(node, flow);
    if (bytes == 0) return;
    bool complete = next.sent == 0 && next.frame.size() <= bytes;
    if (complete) {
      bytes = next.frame.size();
      ports_.send(node, std::move(next.frame));
    } else {
      bytes = std::min({bytes, piece_bytes_max, next.frame.size() - next.sent});
      complete = next.sent + bytes == next.frame.size();
      ports_.send(node,
                  wire::encode(wire::Piece{next.sent == 0, complete, next.frame.substr(next.sent, bytes)}));
      next.sent += bytes;
    }
    if (complete) {
      link.left = next.ticket;
      link.queue.pop_front();
    }
    charge(node, flow, bytes);
    const bool is_requested = link.unrequested == Shares{};
    if (complete && flow == Flow::rows && !is_requested) request_credit(node, link);
  }
}

bool FlowControl::is_queued(const std::string& node, Flow flow) const {
  const auto it = links_.find(node);
  return it != links_.end() && std::ranges::count(it->second.queue, flow, &Queued::flow) != 0;
}

bool FlowControl::has_left(const std::string& node, Ticket ticket) const {
  const auto it = links_.find(node);
  return it == links_.end() || ticket <= it->second.left;
}

bool FlowControl::has_arrived(const std::string& node, Ticket ticket) const {
  const auto it = links_.find(node);
  return it != links_.end() && ticket <= it->second.arrived;
}

std::optional<std::string> FlowControl::assemble(const std::string& node, const wire::Piece& piece) {
  if (piece.first) partial_[node].clear();
  const auto it = partial_.find(node);
  if (it == partial_.end()) return std::nullopt;
  const bool fits = it->second.size() + piece.bytes.size() <= frame_bytes_max;
  if (fits) it->second += piece.bytes;
  if (fits && !piece.last) return std::nullopt;
  std::string frame = std::move(it->second);
  partial_.erase(it);
  return fits ? std::optional(std::move(frame)) : std::nullopt;
}

void FlowControl::end_of_turn() {
  for (auto& [node, link] : links_) {
    // A Credit proves that rows were applied, so it is sent only on an established link.
    if (const auto owed = owed_.extract(node)) ports_.send(node, wire::encode(wire::Credit{owed.mapped()}));
    // The budget of an idle link shrinks, possibly below what is still in transit.
    request_credit_if_due(node, link);
    send_queued(node, link);
  }
}

}  // namespace meshmq::cluster
