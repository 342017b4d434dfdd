#include "sim/combined/history.hpp"

#include "broker/clients.hpp"

namespace meshmq::sim {

namespace {

constexpr Micros history_poll_interval = 100_ms;
/// A second session that an outage has caused shows within this time of its end.
constexpr Micros aftermath = 2_s;

bool is_open(const std::vector<Span>& spans) {
  return !spans.empty() && spans.back().end == Span::open;
}

bool is_serving(const std::shared_ptr<Process>& process) {
  return process != nullptr && process->control().ready() && !process->control().paused();
}

}  // namespace

bool SessionHistory::was_on(const std::string& node, Span when) const {
  return std::ranges::any_of(stays,
                             [&](const Stay& stay) { return stay.node == node && stay.span.overlaps(when); });
}

bool SessionHistory::client_stayed(Span when) const {
  return std::ranges::count_if(visits, [&](const Stay& visit) { return visit.span.overlaps(when); }) == 1 &&
         std::ranges::none_of(renewals, [&](Micros time) { return when.contains(time); });
}

void History::visit(const std::string& client_id, const std::string& node) {
  std::vector<SessionHistory::Stay>& visits = sessions_[client_id].visits;
  if (!visits.empty() && visits.back().node == node) return;
  if (!visits.empty()) visits.back().span.end = now();
  visits.push_back({node, {now()}});
}

void History::begin(Outage::Kind kind, const std::string& node, Micros duration, std::string peer) {
  outages_.push_back({kind, node, std::move(peer), {now()}, now() + duration});
  if (!std::exchange(polling_, true)) poll();
}

void History::end_cause(unsigned kinds, const std::string& node) {
  for (Outage& outage : outages_) {
    if ((outage.kind & kinds) != 0 && outage.node == node)
      outage.cause_ends = std::min(outage.cause_ends, now());
  }
}

void History::note_write(const std::string& node) {
  for (Outage& outage : outages_) {
    if (outage.kind == Outage::disk_stall && outage.node == node)
      outage.first_write = std::min(outage.first_write, now());
  }
}

void History::losses_are_repaired() {
  for (Outage& outage : outages_) {
    if (std::ranges::count(members_, outage.node) == 0)
      outage.span.end = std::min(outage.span.end, now() - 1);
  }
}

bool History::has_recovered(const Outage& outage) const {
  if (now() <= outage.cause_ends) return false;
  const auto process = universe_.find(outage.node);
  if (process == nullptr) return true;
  return is_serving(process) && std::ranges::all_of(members_, [&](const std::string& name) {
           const auto other = universe_.find(name);
           if (other == nullptr || other == process || (!outage.peer.empty() && name != outage.peer))
             return true;
           return is_serving(other) && process->has_all_links_to(name) &&
                  other->has_all_links_to(outage.node);
         });
}

void History::poll() {
  for (Outage& outage : outages_) {
    if (outage.span.end == Span::open && has_recovered(outage)) outage.span.end = now();
  }
  polling_ = any(Outage::any, {now() - aftermath});
  for (const auto& [client_id, history] : sessions_) {
    locate(client_id);
    polling_ = polling_ || is_open(history.doubled);
  }
  if (polling_) universe_.scheduler.after(history_poll_interval, [this] { poll(); });
}

std::set<std::string> History::holders(const std::string& client_id) const {
  std::set<std::string> found;
  for (const std::string& node : nodes_) {
    const auto process = universe_.find(node);
    for (std::size_t i = 0; process != nullptr && i < process->workers(); ++i) {
      if (process->worker(i).broker().clients().has_session(client_id) && is_serving(process))
        found.insert(node);
    }
  }
  return found;
}

void History::update_stays(SessionHistory& history, const std::set<std::string>& nodes) const {
  for (SessionHistory::Stay& stay : history.stays) {
    if (stay.span.end != Span::open || nodes.contains(stay.node)) continue;
    // A node that has restarted answers requests for sessions before it accepts clients.
    const auto process = universe_.find(stay.node);
    const bool is_starting =
        process != nullptr && !process->control().ready() && !process->control().paused();
    const bool has_left = is_serving(process) || (is_starting && !nodes.empty());
    if (has_left || !nodes.empty()) stay.span.end = now();
    if (has_left && !is_open(history.moves)) history.moves.push_back({now()});
  }
  for (const std::string& node : nodes) {
    if (!history.was_on(node, {Span::open})) history.stays.push_back({node, {now()}});
    if (is_open(history.moves)) history.moves.back().end = now();
  }
}

void History::locate(const std::string& client_id) {
  if (nodes_.empty()) nodes_.insert(members_.begin(), members_.end());
  SessionHistory& history = sessions_[client_id];
  const std::set<std::string> nodes = holders(client_id);
  update_stays(history, nodes);
  if (nodes.size() > 1) return second_session(client_id);
  if (is_open(history.doubled) && !any(~Outage::slowness, {now()})) history.doubled.back().end = now();
}

void History::new_session(const std::string& client_id) {
  sessions_[client_id].renewals.push_back(now());
  second_session(client_id);
}

void History::second_session(const std::string& client_id) {
  std::vector<Span>& doubled = sessions_[client_id].doubled;
  const auto cause = std::ranges::find_if(outages_, [this](const Outage& outage) {
    return outage.kind != Outage::slowness && now() <= outage.span.end + aftermath;
  });
  if (!is_open(doubled) && cause != outages_.end()) doubled.push_back({cause->span.begin});
}

void History::set_replicas(const std::string& node, const std::vector<std::string>& replica_nodes) {
  std::set<std::string> added(replica_nodes.begin(), replica_nodes.end());
  for (SessionHistory::Stay& replica : replicas_[node]) {
    if (replica.span.end == Span::open && added.erase(replica.node) == 0) replica.span.end = now();
  }
  for (const std::string& other : added) replicas_[node].push_back({other, {now()}});
}

const std::vector<SessionHistory::Stay>& History::replicas(const std::string& node) const {
  static const std::vector<SessionHistory::Stay> none;
  const auto it = replicas_.find(node);
  return it == replicas_.end() ? none : it->second;
}

bool History::any(unsigned kinds, Span when, const Test& test) const {
  return std::ranges::any_of(outages_, [&](const Outage& outage) {
    return (outage.kind & kinds) != 0 && outage.span.overlaps(when) && (!test || test(outage));
  });
}

const SessionHistory& History::session(const std::string& client_id) const {
  static const SessionHistory none;
  const auto it = sessions_.find(client_id);
  return it == sessions_.end() ? none : it->second;
}

}  // namespace meshmq::sim
