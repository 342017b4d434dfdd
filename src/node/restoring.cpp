#include "node/restoring.hpp"

#include <chrono>
#include <string>
#include <utility>

#include "node/tables/quarantine_notes.hpp"

namespace meshmq::node {

namespace {

/// By this time after a start, the other members have reported which sessions continued without this node.
constexpr Duration meeting_time = std::chrono::seconds(10);

}  // namespace

void Restoring::load(StoreArea area, std::string_view key, std::string_view value) {
  if (area == about_store) return quarantine_.load(key, value);
  if (area == StoreArea::journal) {
    const bool read =
        SessionReplication::owns(key) ? replication_.load(key, value) : journal_.load(key, value);
    if (!read) quarantine_.unreadable_session(key, value);
    return;
  }
  const auto loaded = area == StoreArea::rows ? load_row(key, value) : load_session(key, value);
  if (loaded) return;
  if (unreadable_++ == 0) log_.error("{}", loaded.error().message);
  if (area == StoreArea::rows) quarantine_.unreadable(key, value);
}

Result<void> Restoring::load_row(std::string_view key, std::string_view value) {
  const auto stamp = tables_.load(key, value);
  if (!stamp) return tl::unexpected<Error>(stamp.error());
  cluster_.observe(*stamp);
  return {};
}

Result<void> Restoring::load_session(std::string_view client_id, std::string_view record) {
  return shutdown_snapshots_.load(client_id, record, grace(),
                                  [&](RowStamp stamp) { return journal_.supersedes(client_id, stamp); });
}

Duration Restoring::grace() const {
  return cluster_.membership().alone() ? Duration(0) : meeting_time;
}

void Restoring::loaded(bool complete, Now now) {
  if (unreadable_ > 0) log_.error("{} rows on disk are unreadable", unreadable_);
  if (!complete) tables_.save_all();
  const std::string version_vector = tables_.take_version_vector();
  cluster_.loaded(now);
  quarantine_.loaded(now);
  if (complete && unreadable_ == 0 && quarantine_.reason().empty())
    cluster_.restore_version_vector(version_vector);
  tables_.expire(now.wall, cluster_.deletions(now));
  const bool damaged = !quarantine_.reason().empty();
  const std::size_t sessions = shutdown_snapshots_.size() + journal_.loaded(damaged, grace(), now);
  replication_.loaded(damaged, now);
  if (sessions == 0) return replication_.restored(now);
  log_.info("Restoring {} sessions from disk", sessions);
  for (std::uint16_t i = 0; i < config_.workers; ++i) {
    workers_.insert(i);
    ports_.to_worker(WorkerIndex(i), RestoreEnd{});
  }
}

void Restoring::handle(const SessionsRestored& m, Now) {
  workers_.erase(m.worker.value);
  routes_due_ = true;
}

bool Restoring::answer_waiting(Now now) {
  if (!std::exchange(routes_due_, false) || !over()) return false;
  cluster_.loaded(now);
  journal_.routes_restored();
  replication_.restored(now);
  for (const auto& event : std::exchange(deferred_, {})) event(now);
  return true;
}

}  // namespace meshmq::node
