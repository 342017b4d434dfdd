#include "node/sessions/store/repeated_messages.hpp"

#include "base/hash.hpp"
#include "broker/journal/journal_rows.hpp"

namespace meshmq::node {

namespace {

bool names_message_row(std::string_view key) {
  return key.starts_with(static_cast<char>(broker::RowKind::message));
}

}  // namespace

void RepeatedMessages::add(std::string_view key, std::string_view value) {
  if (!names_message_row(key) || value.size() < mqtt::Message::large_payload_bytes) return;
  const auto [row, is_new] = hashes_.try_emplace(ByteReader(key.substr(1)).u64());
  if (!is_new) return;  // it has gained receivers
  ByteReader r(value.substr(1));
  (void)r.bytes32();  // the receivers
  const std::string_view content = r.rest();
  row->second = hash_bytes(content);
  Copies& copies = copies_.try_emplace(row->second, Copies{0, content.size()}).first->second;
  if (copies.count++ != 0) bytes_ += copies.bytes;

  recent_rows_.push_back(row->first);
  if (recent_rows_.size() <= recent_rows_max) return;
  const auto oldest = hashes_.find(recent_rows_.front());
  recent_rows_.pop_front();
  if (oldest != hashes_.end() && copies_.at(oldest->second).count == 1) forget(oldest->first);
}

void RepeatedMessages::remove(std::string_view key) {
  if (!hashes_.empty() && names_message_row(key)) forget(ByteReader(key.substr(1)).u64());
}

void RepeatedMessages::forget(std::uint64_t row) {
  const auto hash = hashes_.extract(row);
  if (!hash) return;
  if (Copies& copies = copies_.at(hash.mapped()); --copies.count != 0) {
    bytes_ -= copies.bytes;
  } else {
    copies_.erase(hash.mapped());
  }
}

}  // namespace meshmq::node
