#include "node/sessions/departure/shutdown_snapshots.hpp"

#include "base/bytes.hpp"

namespace meshmq::node {

namespace {

constexpr std::uint8_t record_version = 1;

}  // namespace

Result<void> ShutdownSnapshots::load(std::string_view client_id, std::string_view record, Duration grace,
                                     const std::function<bool(RowStamp)>& superseded) {
  ByteReader r(record);
  const std::uint8_t version = r.u8();
  const RowStamp stamp{r.u64(), r.u64()};
  const std::uint64_t void_before = r.u64();
  if (!r.ok() || client_id.empty()) return fail(Errc::malformed, "a session on disk is truncated");
  if (version != record_version) return fail(Errc::unsupported, "a session on disk has an unknown format");
  if (superseded(stamp)) {
    writer_.erase(StoreArea::sessions, client_id);
    return {};
  }
  saved_ids_.emplace(client_id);
  moves_.restore(std::string(client_id), {stamp, void_before});
  node_.to_home(client_id, SessionRestore{std::string(client_id), std::string(r.rest()), grace});
  return {};
}

void ShutdownSnapshots::keep(const broker::SessionSnapshot& session) {
  const ClientRow row = moves_.row_of(session.client_id);
  std::string record;
  record.reserve(25 + session.snapshot.size());
  ByteWriter w(record);
  w.u8(record_version);
  w.u64(row.stamp.time);
  w.u64(row.stamp.writer);
  w.u64(row.void_before);
  w.bytes(session.snapshot);
  saved_ids_.insert(session.client_id);
  writer_.write(StoreArea::sessions, session.client_id, std::move(record));
}

void ShutdownSnapshots::changed(std::string_view client_id) {
  const auto it = saved_ids_.find(client_id);
  if (it == saved_ids_.end()) return;
  saved_ids_.erase(it);
  writer_.erase(StoreArea::sessions, client_id);
}

}  // namespace meshmq::node
