#include "node/backup/inventory.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "broker/contract/queues/lane_name.hpp"
#include "broker/journal/journal_rows.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::node::backup {

void Inventory::add_session(std::string_view head) {
  broker::Session session;
  broker::JournalState state;
  ByteReader r(head);
  if (r.u8() != broker::journal_row_version || !read_head(r, session, state) ||
      broker::is_lane(session.client_id))
    return;
  // The interval of a client that was connected begins when the restored node starts.
  const bool has_expired = session.disconnected_at > 0 && session.expiry_s != broker::expiry_never &&
                           session.disconnected_at + WallMillis{session.expiry_s} * 1000 <= now_;
  expired_.try_emplace(session.client_id.str(), true).first->second &= has_expired;
}

Result<void> Inventory::add_journal(const ReadPage& read) {
  const auto add_sessions = [this](const StoreBatch& heads) {
    for (const StoreChange& head : heads) add_session(*head.value);
    return Result<void>();
  };
  const auto add_messages = [this](const StoreBatch& keys) {
    messages_ += keys.size();
    return Result<void>();
  };
  StoreQuery messages = range_of(StoreArea::journal, broker::RowKind::message);
  messages.keys_only = true;
  return for_each_page(read, range_of(StoreArea::journal, broker::RowKind::head), add_sessions).and_then([&] {
    return for_each_page(read, messages, add_messages);
  });
}

Result<void> Inventory::add_tables(const ReadPage& read) {
  constexpr std::size_t tombstone_bytes = 17;
  for (const cluster::SharedTableRow& registered : cluster::shared_tables) {
    if (registered.backup != cluster::InBackup::counted) continue;
    const cluster::SharedTable table = registered.table;
    const auto counts = [&](const StoreChange& row) {
      return row.value->size() > tombstone_bytes && !(table == cluster::SharedTable::retained &&
                                                      topic::is_system(std::string_view(row.key).substr(1)));
    };
    auto counted = for_each_page(read, range_of(StoreArea::rows, table), [&](const StoreBatch& page) {
      rows_[table] += static_cast<std::size_t>(std::ranges::count_if(page, counts));
      return Result<void>();
    });
    if (!counted) return counted;
  }
  return {};
}

std::size_t Inventory::expired_sessions() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(expired_, [](const auto& one) { return one.second; }));
}

std::string Inventory::text() const {
  std::string lines = fmt::format(
      "sessions: {}, of which {} have expired\nmessages in sessions, queues, streams and sinks: {}\n",
      expired_.size(), expired_sessions(), messages_);
  for (const auto& [table, count] : rows_) lines += fmt::format("{}: {}\n", cluster::name_of(table), count);
  return lines;
}

}  // namespace meshmq::node::backup
