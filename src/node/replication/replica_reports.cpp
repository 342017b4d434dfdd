#include "node/replication/replica_reports.hpp"

#include <algorithm>

namespace meshmq::node {

bool ReplicaReports::load(ByteReader& r) {
  any_durable_ = r.u8() != 0;
  statuses_ = replica_wire::read_statuses(r);
  while (r.ok() && !r.at_end()) {
    const std::string node(r.bytes16());
    peers_[node] = r.u64();
    earlier_peers_ = peers_;
  }
  return r.ok();
}

void ReplicaReports::note(const JournalStatuses& statuses, bool any_durable) {
  bool news = any_durable && !std::exchange(any_durable_, true);
  for (const auto& [log, heard] : statuses) {
    JournalStatus& status = statuses_.try_emplace(log, JournalStatus{heard.primary, 0, {log}}).first->second;
    news = news || status.term < heard.term || !status.promoted.includes(heard.promoted);
    status.term = std::max(status.term, heard.term);
    if (heard.promoted.includes(status.promoted)) status.promoted = heard.promoted;
    // A node that starts from an old disk learns here which terms it has already used.
    context_.cluster.observe({status.term, 0});
  }
  if (!news) return;
  const auto is_older = [](const auto& a, const auto& b) { return a.second.term < b.second.term; };
  while (statuses_.size() > statuses_max)
    statuses_.erase(std::min_element(statuses_.begin(), statuses_.end(), is_older));
  save();
}

void ReplicaReports::note_peer(const std::string& node, std::uint64_t incarnation) {
  if (earlier_peers_ && earlier_peers_->contains(node) && earlier_peers_->at(node) == incarnation)
    has_survivor_ = true;
  if (std::exchange(peers_[node], incarnation) == incarnation) return;
  std::erase_if(peers_, [&](const auto& peer) {
    return peer.first != node && !context_.cluster.membership().is_member(peer.first);
  });
  save();
}

void ReplicaReports::save() {
  std::string value = broker::new_row_value();
  ByteWriter w(value);
  w.u8(any_durable_ ? 1 : 0);
  replica_wire::write_statuses(w, statuses_);
  for (const auto& [node, incarnation] : peers_) {
    w.bytes16(node);
    w.u64(incarnation);
  }
  context_.journal.writer().write(StoreArea::journal, row_key(broker::RowKind::statuses, 0),
                                  std::move(value));
}

void ReplicaReports::receive(const std::string& node, replica_wire::Report report) {
  note(std::exchange(report.statuses, {}), report.any_durable);
  if (node != context_.config.name) note_peer(node, report.incarnation);
  reports_[node] = std::move(report);
}

const replica_wire::Report* ReplicaReports::report_of(const std::string& node) const {
  const auto it = reports_.find(node);
  return it == reports_.end() ? nullptr : &it->second;
}

bool ReplicaReports::all_have_reported() const {
  return std::ranges::all_of(context_.cluster.membership().others(), [this](const std::string& node) {
    return !context_.supports_replicas(node) || reports_.contains(node);
  });
}

const replica_wire::Report* ReplicaReports::primary_of(const ReplicaInfo& replica) const {
  if (const replica_wire::Report* named = report_of(replica.primary)) return named;
  for (const auto& [node, report] : reports_) {
    if (report.start.includes(replica.position)) return &report;
  }
  return nullptr;
}

bool ReplicaReports::is_promoted(const LogPosition& position) const {
  const auto it = statuses_.find(position.log);
  return it != statuses_.end() && it->second.promoted.includes(position);
}

bool ReplicaReports::is_outdated(const ReplicaInfo& replica) const {
  const auto it = statuses_.find(replica.position.log);
  return it != statuses_.end() && it->second.term > replica.position.term;
}

const JournalStatus* ReplicaReports::latest_status(const std::string& primary) const {
  const JournalStatus* latest = nullptr;
  for (const auto& [log, status] : statuses_) {
    if (status.primary == primary && (latest == nullptr || latest->term < status.term)) latest = &status;
  }
  return latest;
}

bool ReplicaReports::is_promoted(const std::string& primary) const {
  const JournalStatus* latest = latest_status(primary);
  return latest != nullptr && latest->promoted.term >= latest->term;
}

bool ReplicaReports::was_promoted_inexactly(const std::string& primary) const {
  return is_promoted(primary) && latest_status(primary)->promoted.batch != UINT64_MAX;
}

std::string ReplicaReports::promoter_of(const std::string& primary) const {
  for (const auto& [node, report] : reports_) {
    for (const ReplicaInfo& replica : report.replicas) {
      if (replica.primary == primary && replica.state >= ReplicaInfo::State::promoting) return node;
    }
  }
  return {};
}

bool ReplicaReports::is_best(const ReplicaInfo& own) const {
  const replica_wire::Report* primary = primary_of(own);
  for (const auto& [node, report] : reports_) {
    for (const ReplicaInfo& other : report.replicas) {
      if (other.position.log != own.position.log) continue;
      if (primary != nullptr && other.included_by == primary->incarnation) continue;
      if (other.state != ReplicaInfo::State::detached || !own.reach().includes(other.reach())) return false;
      if (own.reach() == other.reach() && node < context_.config.name) return false;
    }
  }
  return true;
}

bool ReplicaReports::is_contested(const std::string& primary) const {
  const replica_wire::Report& report = reports_.at(primary);
  return any_replica([&](const ReplicaInfo& replica) {
    return (replica.state >= ReplicaInfo::State::promoting || replica.included_by != report.incarnation) &&
           primary_of(replica) == &report;
  });
}

}  // namespace meshmq::node
