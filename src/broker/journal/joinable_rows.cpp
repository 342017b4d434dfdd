#include "broker/journal/joinable_rows.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "broker/journal/shared_messages.hpp"

namespace meshmq::broker {

namespace {

std::size_t memory_of(const JoinableRows::Row& row) {
  return 2 * sizeof(row) + row.message->footprint() + row.receivers.size();
}

}  // namespace

JoinableRows::Row* JoinableRows::find(const mqtt::Message& message, RowNumber after) {
  constexpr std::size_t receivers_bytes_min = 256;
  const auto it = open_.find(message.id());
  if (it == open_.end()) return nullptr;
  Row& row = *it->second;
  // Writing a long list again and again would cost more than a second row.
  const bool is_full = row.new_readers == 0
                           ? row.receivers.size() >= std::max(receivers_bytes_min, message.footprint())
                           : is_row_full(row.receivers, message);
  return row.number > after && !is_full && have_equal_content(*row.message, message) ? &row : nullptr;
}

JoinableRows::Row& JoinableRows::open(RowNumber number, const mqtt::MessagePtr& message) {
  Row& row = rows_[number] = {number, message};
  open_[message->id()] = &row;
  bytes_ += memory_of(row);
  return row;
}

void JoinableRows::close(const Row& row) {
  const auto it = open_.find(row.message->id());
  if (it != open_.end() && it->second == &row) open_.erase(it);
}

void JoinableRows::join(Row& row, RowNumber session, const Outgoing& outgoing, TimePoint now) {
  const std::size_t before = row.receivers.size();
  write_receiver(row.receivers, session, outgoing, false);
  bytes_ += row.receivers.size() - before;
  row.shared = before != 0;
  row.joined_at = now;
  ++row.readers;
  if (row.new_readers++ == 0) changed_.push_back(&row);
}

void JoinableRows::release(RowNumber number) {
  const auto it = rows_.find(number);
  if (it == rows_.end()) return;
  MESHMQ_ASSERT(it->second.readers != 0, "a row is released once for each reader");
  if (--it->second.readers == 0) close(it->second);
}

std::string JoinableRows::read(RowNumber number) {
  const auto it = rows_.find(number);
  if (it == rows_.end()) return {};
  // Its reader will take it for exclusive: see MessageRow.
  if (!it->second.shared) close(it->second);
  return message_value(it->second.receivers, *it->second.message);
}

void JoinableRows::write(JournalBatch& batch) {
  for (Row* row : std::exchange(changed_, {})) {
    batch.rows.push_back(
        {row_key(RowKind::message, row->number), message_value(row->receivers, *row->message)});
    std::uint32_t joined = std::exchange(row->new_readers, 0);
    if (std::exchange(row->batch, batch.number) == 0) {
      batch.message_bytes += row->message->footprint();
      --joined;
    }
    if (joined != 0) batch.joined.emplace_back(row->number, joined);
  }
}

void JoinableRows::expire(BatchNumber committed, TimePoint now) {
  if (rows_.empty() || now < expires_at_) return;
  expires_at_ = now + std::chrono::seconds(1);
  std::erase_if(rows_, [&](const auto& item) {
    const Row& row = item.second;
    if (row.new_readers != 0 || row.batch > committed) return false;
    if (row.readers != 0 && now < row.joined_at + lifetime) return false;
    close(row);
    bytes_ -= memory_of(row);
    return true;
  });
}

}  // namespace meshmq::broker
