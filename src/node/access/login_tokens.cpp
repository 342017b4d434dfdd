#include "node/access/login_tokens.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "base/bytes.hpp"
#include "node/tables/decoded_rows.hpp"
#include "sasl/digest.hpp"

namespace meshmq::node {

namespace {

std::string login_key(std::string_view token) {
  return sasl::hash(sasl::Digest::sha256, token);
}

}  // namespace

std::string LoginRow::encode() const {
  std::string bytes;
  ByteWriter w(bytes);
  w.u64(static_cast<std::uint64_t>(expires_at));
  w.u8(must_change_password ? 1 : 0);
  w.bytes16(username);
  w.bytes16(password_proof);
  return bytes;
}

std::optional<LoginRow> LoginRow::decode(std::string_view bytes) {
  ByteReader r(bytes);
  LoginRow row;
  row.expires_at = static_cast<WallMillis>(r.u64());
  row.must_change_password = r.u8() != 0;
  row.username = r.bytes16();
  row.password_proof = r.bytes16();
  if (!r.ok()) return std::nullopt;
  return row;
}

LoginTokens::LoginTokens(SharedTables& shared, SharedWriter& writer) : writer_(writer) {
  shared.add(SharedTable::login_tokens, rows_);
  rows_.expires_at = [](std::string_view value) { return static_cast<WallMillis>(ByteReader(value).u64()); };
  rows_.put_forward = [](std::string_view value, WallMillis by) {
    auto row = LoginRow::decode(value);
    if (!row) return std::string(value);
    row->expires_at += by;
    return row->encode();
  };
}

void LoginTokens::add(std::string_view token, const LoginRow& row, Now now) {
  if (rows_.size() >= tokens_max) evict_one(now);
  writer_.write(SharedTable::login_tokens, rows_, login_key(token), row.encode(), now);
}

std::optional<LoginRow> LoginTokens::find(std::string_view token, Now now) const {
  auto row = find_row<LoginRow>(rows_, login_key(token));
  if (row && row->expires_at <= now.wall) row.reset();
  return row;
}

void LoginTokens::revoke(std::string_view token, Now now) {
  erase(login_key(token), now);
}

void LoginTokens::revoke_all(std::string_view username, Now now) {
  std::vector<std::string> keys;
  for_each_row<LoginRow>(rows_, [&](std::string_view key, const LoginRow& row) {
    if (row.username == username) keys.emplace_back(key);
  });
  for (const std::string& key : keys) erase(key, now);
}

void LoginTokens::evict_one(Now now) {
  std::map<std::string, std::vector<std::pair<WallMillis, std::string_view>>> by_user;
  for_each_row<LoginRow>(rows_, [&](std::string_view key, const LoginRow& row) {
    by_user[row.username].emplace_back(row.expires_at, key);
  });
  const auto most =
      std::ranges::max_element(by_user, {}, [](const auto& user) { return user.second.size(); });
  if (most != by_user.end()) erase(std::string(std::ranges::min(most->second).second), now);
}

void LoginTokens::erase(const std::string& key, Now now) {
  if (rows_.find(key) != nullptr) writer_.write(SharedTable::login_tokens, rows_, key, {}, now);
}

}  // namespace meshmq::node
