#include "node/sessions/kicks.hpp"

#include <algorithm>
#include <utility>

#include "base/bytes.hpp"
#include "broker/contract/ports/home_worker.hpp"
#include "broker/contract/queues/lane_name.hpp"

namespace meshmq::node {

Kicks::Kicks(Node node) : node_(std::move(node)) {
  node_.tables.add(SharedTable::kicks, rows_);
  rows_.on_change = [this](std::string_view client_id, std::string_view value) {
    if (value.empty()) return;
    unchecked_.emplace(client_id);
    seen_.push_back({std::string(client_id), std::string(value), last_tick_});
  };
  node_.moves.directory().on_publish = [this](const std::string& client_id) {
    if (rows_.find(client_id) != nullptr) unchecked_.insert(client_id);
  };
}

bool Kicks::record(const std::string& client_id, Now now) {
  const auto session = node_.moves.newest_running(client_id);
  if (!session || broker::is_lane(client_id)) return false;
  std::string value;
  ByteWriter(value).u64(session->time);
  write_row(client_id, value, now);
  return true;
}

/// SharedWriter::write() would make the kick, and any concurrent command, fail on a full disk.
void Kicks::write_row(const std::string& client_id, std::string_view value, Now now) {
  const cluster::RowStamp stamp = node_.writer.stamp(now);
  rows_.apply(client_id, stamp, value);
  node_.writer.replicate(SharedTable::kicks, client_id, stamp, value);
}

bool Kicks::has_kicked_session(const std::string& client_id) const {
  const std::string* row = rows_.find(client_id);
  return row != nullptr && node_.moves.has_session(client_id) &&
         node_.moves.row_of(client_id).stamp.time <= ByteReader(*row).u64();
}

void Kicks::write_rows(Now) {
  if (unchecked_.empty() || !node_.owns_sessions()) return;
  for (const std::string& client_id : std::exchange(unchecked_, {})) {
    if (!has_kicked_session(client_id)) continue;
    node_.ports.to_worker(broker::home_worker(client_id, node_.config.workers),
                          Query{QueryId(), QueryKind::kick, client_id});
    ending_.insert(client_id);
  }
}

void Kicks::tick(Now now) {
  const bool is_first = std::exchange(last_tick_, now.mono) == TimePoint{};
  unchecked_.merge(ending_);
  ending_.clear();
  if (is_first || (!seen_.empty() && !node_.is_undisturbed())) disturbed_at_ = now.mono;
  delete_old_rows(now);
}

void Kicks::delete_old_rows(Now now) {
  for (Budget budget(Budget::scan_slice); !seen_.empty() && !budget.exhausted(); seen_.pop_front()) {
    const Seen& oldest = seen_.front();
    if (now.mono < std::max(oldest.at, disturbed_at_) + keep_time) return;
    budget.spend(Budget::heavy_row);
    const std::string* row = rows_.find(oldest.client_id);
    if (row != nullptr && *row == oldest.value) write_row(oldest.client_id, {}, now);
  }
}

}  // namespace meshmq::node
