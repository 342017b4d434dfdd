#include "admin/data/user_import.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parser.hpp>
#include <boost/json/serialize.hpp>
#include <memory>
#include <optional>
#include <utility>

#include "admin/context/context.hpp"
#include "base/csv.hpp"
#include "base/text.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/digest.hpp"
#include "sasl/foreign_hash.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::admin {

namespace {

using ImportedUsers = std::vector<ImportedUser>;

std::string_view secret_field(const UserImport& how) {
  return how.hashed ? "password_hash" : "password";
}

std::string missing_secret(const UserImport& how) {
  return how.hashed ? "password_hash is missing; for plain-text passwords, use the type `plain`"
                    : "password is missing; for hashes, use the type `hash`";
}

std::optional<bool> superuser_flag(std::string word) {
  // Spreadsheets write TRUE.
  for (char& c : word) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  if (word == "true" || word == "1") return true;
  if (word.empty() || word == "false" || word == "0") return false;
  return std::nullopt;
}

/// `field(name)` is empty for a missing field.
template <class Field>
Result<ImportedUser> imported_user(const Field& field, const UserImport& how) {
  ImportedUser user{field("user_id"), field(secret_field(how))};
  if (user.name.empty() || user.name.size() > 0xFFFF)
    return fail(Errc::malformed, "user_id must be 1 to 65535 bytes long");
  if (user.secret.empty()) return fail(Errc::malformed, missing_secret(how));
  if (user.secret.size() > 32768) return fail(Errc::malformed, "the password is longer than 32768 bytes");
  const auto superuser = superuser_flag(field("is_superuser"));
  if (!superuser) return fail(Errc::malformed, "is_superuser must be true or false");
  user.superuser = *superuser;
  if (!how.hashed) return user;
  auto hash = sasl::import_hash(how.scheme, user.secret, field("salt"));
  if (!hash) return tl::unexpected(hash.error());
  user.secret = *std::move(hash);
  return user;
}

Result<ImportedUsers> users_of_csv(std::string_view text, const UserImport& how) {
  const auto table = read_csv(text);
  if (!table) return tl::unexpected(table.error());
  if (!table->columns.empty() && !table->has("user_id"))
    return fail(Errc::malformed,
                fmt::format("the first row must name the columns, such as user_id,{},is_superuser",
                            how.hashed ? "password_hash,salt" : "password"));
  ImportedUsers users;
  for (const CsvRow& row : table->rows) {
    auto user =
        imported_user([&](std::string_view name) { return std::string(table->cell(row, name)); }, how);
    if (!user) return fail(Errc::malformed, fmt::format("line {}: {}", row.line, user.error().message));
    users.push_back(*std::move(user));
  }
  return users;
}

/// An ID may be a number, and a flag a boolean.
std::string user_field(const boost::json::value& item, std::string_view name) {
  const auto* value = item.is_object() ? item.get_object().if_contains(name) : nullptr;
  if (value == nullptr || value->is_null() || value->is_structured()) return {};
  if (value->is_string()) return std::string(value->get_string());
  return value->is_int64() || name == "is_superuser" ? boost::json::serialize(*value) : std::string();
}

Result<ImportedUsers> users_of_json(std::string_view text, const UserImport& how) {
  boost::system::error_code error;
  boost::json::parser parser;
  const std::string_view read = text.substr(0, parser.write(text, error));
  if (error)
    return fail(Errc::malformed, fmt::format("line {}: invalid JSON: {}", std::ranges::count(read, '\n') + 1,
                                             error.message()));
  const boost::json::value list = parser.release();
  if (!list.is_array()) return fail(Errc::malformed, "expected a JSON list of users");
  ImportedUsers users;
  for (const boost::json::value& item : list.get_array()) {
    auto user = imported_user([&](std::string_view name) { return user_field(item, name); }, how);
    if (!user)
      return fail(Errc::malformed, fmt::format("entry {}: {}", users.size() + 1, user.error().message));
    users.push_back(*std::move(user));
  }
  return users;
}

void hash_passwords(ImportedUsers& users, const sasl::PasswordHashing& hashing, const std::string& seed) {
  std::size_t number = 0;
  for (ImportedUser& user : users) {
    const std::string salt = sasl::hash(sasl::Digest::sha256, seed + std::to_string(++number));
    user.secret = sasl::hash_password(hashing, user.secret, salt.substr(0, sasl::salt_bytes));
  }
}

void write_users(node::AccessTables& tables, ImportedUsers& users, const UserImport& how, Now now,
                 UserImportReport& report) {
  for (ImportedUser& user : users) {
    const node::Subject subject{how.kind, std::move(user.name)};
    const auto known = tables.user(subject);
    ++(!known ? report.added : how.overwrite ? report.replaced : report.skipped);
    if (known && !how.overwrite) continue;
    tables.put_user(subject,
                    {.created_at = known ? known->created_at : now.wall,
                     .hash = std::move(user.secret),
                     .superuser = user.superuser,
                     .from_bootstrap = how.bootstrap},
                    now);
  }
}

}  // namespace

Result<std::vector<ImportedUser>> read_users(std::string_view bytes, const UserImport& how) {
  const std::string text = plain_text(bytes);
  const std::size_t first = text.find_first_not_of(" \t\n");
  // A leading comment is reported as invalid JSON.
  const bool is_json =
      first != std::string::npos && (text[first] == '[' || text[first] == '{' || text[first] == '/');
  return is_json ? users_of_json(text, how) : users_of_csv(text, how);
}

void store_users(Context& context, std::vector<ImportedUser> users, const UserImport& how, Now now,
                 UsersImported done) {
  node::AccessAdmin& access = context.control.access();
  UserImportReport report;
  const auto exists = [&](const ImportedUser& user) {
    return access.tables().user({how.kind, user.name}).has_value();
  };
  if (!how.overwrite) report.skipped = std::erase_if(users, exists);
  sasl::PasswordHashing hashing = access.config().password_hashing;
  const std::size_t threshold = access.config().access.bulk_threshold;
  if (!how.hashed && hashing.scheme == "argon2id" && users.size() > threshold) {
    hashing.scheme = "sha256";
    report.remark = fmt::format(
        "{} passwords are more than auth.mnesia.bulk_threshold ({}), and were stored as salted SHA-256 "
        "instead of Argon2id",
        users.size(), threshold);
  }
  const auto shared = std::make_shared<ImportedUsers>(std::move(users));
  const auto work = [shared, hashed = how.hashed, hashing, seed = access.salt()] {
    if (!hashed) hash_passwords(*shared, hashing, seed);
  };
  context.host.offload(work, [&access, shared, how, now, report, finish = std::move(done)]() mutable {
    write_users(access.tables(), *shared, how, now, report);
    finish(report);
  });
}

void import_users(Context& context, std::string_view bytes, UserImport how, Now now, UsersImported done) {
  if (how.scheme.empty()) how.scheme = context.control.access().config().access.import_hash;
  const auto users = std::make_shared<Result<ImportedUsers>>();
  const auto work = [users, how, text = std::string(bytes)] { *users = read_users(text, how); };
  context.host.offload(work, [&context, users, how, now, finish = std::move(done)] {
    if (!*users) return finish(tl::unexpected(users->error()));
    store_users(context, std::move(**users), how, now, finish);
  });
}

}  // namespace meshmq::admin
