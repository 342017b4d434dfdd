#include "node/access/login_tokens.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "base/fields.hpp"
#include "node/tables/decoded_rows.hpp"
#include "node/tables/shared_writer.hpp"
#include "sasl/digest.hpp"

namespace meshmq::node {

namespace {

std::string login_key(std::string_view token) {
  return sasl::hash(sasl::Digest::sha256, token);
}

}  // namespace

std::string LoginRow::encode() const {
  return encode_fields(*this);
}

std::optional<LoginRow> LoginRow::decode(std::string_view bytes) {
  return decode_fields<LoginRow>(bytes);
}

std::string SsoLoginRow::encode() const {
  std::string bytes;
  ByteWriter w(bytes);
  w.u64(static_cast<std::uint64_t>(expires_at));
  w.u8(is_ticket ? 1 : 0);
  w.u8(is_administrator ? 1 : 0);
  w.bytes16(subject);
  w.bytes16(name);
  w.bytes16(settings_hash);
  return bytes;
}

std::optional<SsoLoginRow> SsoLoginRow::decode(std::string_view bytes) {
  ByteReader r(bytes);
  SsoLoginRow row;
  row.expires_at = static_cast<WallMillis>(r.u64());
  row.is_ticket = r.u8() != 0;
  const std::uint8_t role = r.u8();
  row.is_administrator = role == 1;
  row.subject = r.bytes16();
  row.name = r.bytes16();
  row.settings_hash = r.bytes16();
  if (!r.ok() || role > 1) return std::nullopt;
  return row;
}

template <class Row>
TokenTable<Row>::TokenTable(SharedTables& shared, SharedWriter& writer) : writer_(writer) {
  shared.add(Row::table, rows_);
  rows_.expires_at = [](std::string_view value) { return static_cast<WallMillis>(ByteReader(value).u64()); };
  rows_.holds_credentials = true;
  rows_.put_forward = [](std::string_view value, WallMillis by) {
    auto row = Row::decode(value);
    if (!row) return std::string(value);
    row->expires_at += by;
    return row->encode();
  };
}

template <class Row>
void TokenTable<Row>::add(std::string_view token, const Row& row, Now now) {
  if (rows_.size() >= tokens_max) evict_one(now);
  writer_.write(Row::table, rows_, login_key(token), row.encode(), now);
}

template <class Row>
std::optional<Row> TokenTable<Row>::find(std::string_view token, Now now) const {
  const std::string key = login_key(token);
  auto row = find_row<Row>(rows_, key);
  // Node time measures the age of a newer token exactly, but may lack the downtime before the start.
  const cluster::Clocks& clocks = writer_.cluster().clocks();
  const bool predates_start = rows_.written_at(key) < clocks.started_at();
  if (row && row->expires_at <= (predates_start ? clocks.now_for_credentials(now.wall) : now.wall))
    row.reset();
  return row;
}

template <class Row>
void TokenTable<Row>::revoke(std::string_view token, Now now) {
  erase(login_key(token), now);
}

template <class Row>
void TokenTable<Row>::revoke_all(std::string_view user, Now now) {
  revoke_if([user](const Row& row) { return row.user() == user; }, now);
}

template <class Row>
void TokenTable<Row>::revoke_if(const std::function<bool(const Row&)>& matches, Now now) {
  std::vector<std::string> keys;
  for_each_row<Row>(rows_, [&](std::string_view key, const Row& row) {
    if (matches(row)) keys.emplace_back(key);
  });
  for (const std::string& key : keys) erase(key, now);
}

template <class Row>
void TokenTable<Row>::evict_one(Now now) {
  std::map<std::string, std::vector<std::pair<WallMillis, std::string_view>>> by_user;
  for_each_row<Row>(rows_, [&](std::string_view key, const Row& row) {
    by_user[row.user()].emplace_back(row.expires_at, key);
  });
  const auto most =
      std::ranges::max_element(by_user, {}, [](const auto& user) { return user.second.size(); });
  if (most != by_user.end()) erase(std::string(std::ranges::min(most->second).second), now);
}

template <class Row>
void TokenTable<Row>::erase(const std::string& key, Now now) {
  if (rows_.find(key) != nullptr) writer_.write(Row::table, rows_, key, {}, now);
}

template class TokenTable<LoginRow>;
template class TokenTable<SsoLoginRow>;

}  // namespace meshmq::node
