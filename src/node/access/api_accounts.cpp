#include "node/access/api_accounts.hpp"

#include <map>

#include "base/fields.hpp"
#include "node/tables/decoded_rows.hpp"
#include "node/tables/shared_writer.hpp"
#include "sasl/password_hash.hpp"
#include "sasl/same_secret.hpp"

namespace meshmq::node {

namespace {

template <class Row, class Tables>
std::vector<std::pair<std::string, Row>> all_accounts(const Tables& tables) {
  std::map<std::string, Row> all;
  for (const auto& table : tables) {
    for_each_row<Row>(table.rows, [&](std::string_view name, Row row) {
      row.role = table.role;
      all.emplace(name, std::move(row));
    });
  }
  return {all.begin(), all.end()};
}

template <class Row, class Tables>
std::optional<Row> find_account(const Tables& tables, std::string_view name, const Row& unreadable) {
  for (const auto& table : tables) {
    auto row = find_row(table.rows, name, unreadable);
    if (!row) continue;
    row->role = table.role;
    return row;
  }
  return std::nullopt;
}

}  // namespace

bool Application::accepts(std::string_view given) const {
  return hashed ? sasl::password_fits(secret, given) : sasl::same_secret(given, secret);
}

std::string Application::encode() const {
  std::string bytes;
  ByteWriter w(bytes);
  w.u8(enabled ? 1 : 0);
  w.u64(static_cast<std::uint64_t>(expires_s));
  w.bytes16(secret);
  w.bytes16(name);
  w.bytes16(description);
  if (hashed || from_bootstrap) w.u8(hashed ? 1 : 0);
  if (from_bootstrap) w.u8(1);
  return bytes;
}

std::optional<Application> Application::decode(std::string_view bytes) {
  ByteReader r(bytes);
  Application row;
  row.enabled = r.u8() != 0;
  row.expires_s = static_cast<std::int64_t>(r.u64());
  row.secret = r.bytes16();
  row.name = r.bytes16();
  row.description = r.bytes16();
  if (!r.ok()) return std::nullopt;
  row.hashed = !r.at_end() && r.u8() == 1;
  row.from_bootstrap = !r.at_end() && r.u8() == 1;
  return row;
}

std::string Administrator::encode() const {
  return encode_fields(*this);
}

std::optional<Administrator> Administrator::decode(std::string_view bytes) {
  return decode_fields<Administrator>(bytes);
}

ApiAccounts::ApiAccounts(SharedTables& shared, SharedWriter& writer)
    : writer_(writer), tokens_(shared, writer), sso_tokens_(shared, writer) {
  for (RoleTable& one : administrators_) shared.add(one.table, one.rows);
  for (RoleTable& one : applications_) {
    shared.add(one.table, one.rows);
    one.rows.on_replace = [this](std::string_view id, std::string_view before, std::string_view after) {
      const auto was = Application::decode(before);
      if (was && !was->from_bootstrap && Application::decode(after).value_or(Application{}).from_bootstrap)
        displaced_.insert_or_assign(std::string(id), *was);
    };
  }
}

std::optional<Application> ApiAccounts::application(std::string_view id) const {
  return find_account(applications_, id, Application{.enabled = false});
}

void ApiAccounts::put_application(std::string_view id, const Application& application, Now now) {
  put(applications_, id, application.role, application.encode(), now);
}

bool ApiAccounts::remove_application(std::string_view id, Now now) {
  return remove(applications_, id, now);
}

std::vector<std::pair<std::string, Application>> ApiAccounts::applications() const {
  return all_accounts<Application>(applications_);
}

void ApiAccounts::restore_displaced_applications(Now now) {
  for (auto& [id, row] : std::exchange(displaced_, {})) {
    const auto of_file = application(id);
    if (!of_file || !of_file->from_bootstrap) continue;
    row.secret = of_file->secret;
    row.hashed = of_file->hashed;
    row.role = of_file->role;
    put_application(id, row, now);
  }
}

std::optional<Administrator> ApiAccounts::administrator(std::string_view username) const {
  const auto stored = find_account(administrators_, username, Administrator{});
  return !stored && username == configured_administrator ? account_during_join : stored;
}

void ApiAccounts::put_administrator(std::string_view username, const Administrator& administrator, Now now) {
  put(administrators_, username, administrator.role, administrator.encode(), now);
}

bool ApiAccounts::remove_administrator(std::string_view username, Now now) {
  return remove(administrators_, username, now);
}

std::vector<std::pair<std::string, Administrator>> ApiAccounts::administrators() const {
  return all_accounts<Administrator>(administrators_);
}

void ApiAccounts::put(RoleTables tables, std::string_view name, Role role, std::string_view value, Now now) {
  for (RoleTable& one : tables) {
    if (one.role == role) writer_.write(one.table, one.rows, name, value, now);
  }
  for (RoleTable& one : tables) {
    if (one.role != role) erase(one, name, now);
  }
}

bool ApiAccounts::remove(RoleTables tables, std::string_view name, Now now) {
  bool found = false;
  // Backwards, so that a row with more rights is never uncovered.
  for (std::size_t i = tables.size(); i-- > 0;) found = erase(tables[i], name, now) || found;
  return found;
}

bool ApiAccounts::erase(RoleTable& table, std::string_view name, Now now) {
  if (table.rows.find(name) == nullptr) return false;
  writer_.write(table.table, table.rows, name, {}, now);
  return true;
}

}  // namespace meshmq::node
