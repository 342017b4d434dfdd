#include "admin/data/user_import.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "admin/context/bulk.hpp"
#include "admin/data/json_file.hpp"
#include "base/csv.hpp"
#include "base/short_string.hpp"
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
  if (!ShortString::is_name(user.name)) return fail(Errc::malformed, "user_id must be 1 to 65535 bytes long");
  if (user.name.find('\0') != std::string::npos) return fail(Errc::malformed, "user_id must not contain NUL");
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

Result<void> check_user_columns(const CsvTable& table, const UserImport& how) {
  if (table.columns.empty() || table.has("user_id")) return {};
  return fail(Errc::malformed,
              fmt::format("the first row must name the columns, such as user_id,{},is_superuser",
                          how.hashed ? "password_hash,salt" : "password"));
}

Result<ImportedUsers> users_of_csv(std::string_view text, const UserImport& how) {
  ImportedUsers users;
  const auto take = [&](const CsvTable& table, const CsvRow& row) -> Result<void> {
    if (auto checked = check_user_columns(table, how); !checked) return checked;
    auto user = imported_user([&](std::string_view name) { return std::string(table.cell(row, name)); }, how);
    if (!user) return fail(Errc::malformed, fmt::format("line {}: {}", row.line, user.error().message));
    users.push_back(*std::move(user));
    return {};
  };
  return read_csv(text, take)
      .and_then([&](const CsvTable& table) { return check_user_columns(table, how); })
      .map([&] { return std::move(users); });
}

/// An ID may be a number, and a flag a boolean.
std::string user_field(const boost::json::value& item, std::string_view name) {
  const auto* value = item.is_object() ? item.get_object().if_contains(name) : nullptr;
  if (value == nullptr || value->is_null() || value->is_structured()) return {};
  if (value->is_string()) return std::string(value->get_string());
  return value->is_int64() || name == "is_superuser" ? boost::json::serialize(*value) : std::string();
}

Result<ImportedUser> next_json_user(JsonFileReader& reader, const UserImport& how) {
  const std::uint64_t begin = reader.offset();
  if (reader.skip() > small_file_bytes) return fail(Errc::malformed, "it is too large to be a user");
  const boost::json::value item = reader.value_since(begin);
  return imported_user([&](std::string_view name) { return user_field(item, name); }, how);
}

Result<ImportedUsers> users_of_json(const FileSource& file, const UserImport& how) {
  JsonFileReader syntax(file, 0, SIZE_MAX);
  syntax.skip();
  if (syntax.peek()) syntax.reject("extra data");
  if (!syntax.status()) return tl::unexpected(syntax.status().error());
  JsonFileReader reader(file, 0, SIZE_MAX);
  if (!reader.take('[')) return fail(Errc::malformed, "expected a JSON list of users");
  ImportedUsers users;
  for (; !reader.take(']'); reader.take(',')) {
    auto user = next_json_user(reader, how);
    if (!user)
      return fail(Errc::malformed, fmt::format("entry {}: {}", users.size() + 1, user.error().message));
    users.push_back(*std::move(user));
  }
  return users;
}

void hash_passwords(std::span<ImportedUser> users, const sasl::PasswordHashing& hashing,
                    const std::string& seed) {
  std::size_t number = 0;
  for (ImportedUser& user : users) {
    const std::string salt = sasl::hash(sasl::Digest::sha256, seed + std::to_string(++number));
    user.secret = sasl::hash_password(hashing, user.secret, salt.substr(0, sasl::salt_bytes));
  }
}

std::size_t fingerprint_of(const std::optional<node::UserRow>& row) {
  return row ? std::hash<std::string>()(row->encode()) : 0;
}

/// Drops the users that must stay as they are, hashes the passwords of the others, and writes them.
class UserStoring : public std::enable_shared_from_this<UserStoring> {
 public:
  UserStoring(Context& context, UserImport how, Now now, UsersImported done)
      : context_(context),
        access_(context.control.access()),
        how_(std::move(how)),
        started_(now.wall),
        done_(std::move(done)) {}

  void start(ImportedUsers users) {
    users_.reserve(users.size());
    context_.control.jobs().start("user import", [self = shared_from_this(),
                                                  rows = cursor_over(std::move(users))](Budget& budget, Now) {
      if (!rows.advance(budget, [&](const ImportedUser& user) { self->select(user); })) return false;
      self->hash();
      return true;
    });
  }

 private:
  void select(const ImportedUser& user) {
    const auto known = access_.tables().user({how_.kind, user.name});
    if (known && !how_.overwrite) {
      ++report_.skipped;
      return;
    }
    users_.push_back(user);
    if (how_.background) expected_rows_[user.name] = fingerprint_of(known);
  }

  void hash() {
    if (how_.hashed) return write_all();
    const std::size_t threshold = access_.config().access.bulk_threshold;
    if (how_.background) {
      context_.background_import->total = users_.size();
      done_(UserImportReport{.skipped = report_.skipped, .pending = users_.size()});
    } else if (hashing_.scheme == "argon2id" && users_.size() > threshold) {
      hashing_.scheme = "sha256";
      report_.remark = fmt::format(
          "{} passwords are more than auth.mnesia.bulk_threshold ({}), and were stored as salted SHA-256 "
          "instead of Argon2id",
          users_.size(), threshold);
    }
    hash_from(0);
  }

  /// Logins use the same threads, so each task takes about as long as one of theirs.
  void hash_from(std::size_t first) {
    constexpr std::size_t fast_hashes_per_task = 2000;
    if (how_.background) context_.background_import->hashed = first;
    if (first == users_.size()) return write_all();
    const std::size_t count =
        hashing_.scheme == "argon2id" ? 1 : std::min(fast_hashes_per_task, users_.size() - first);
    const auto start = [this, self = shared_from_this(), first, count] {
      context_.host.offload(
          std::bind_front(hash_passwords, std::span(users_).subspan(first, count), hashing_, access_.salt()),
          [self, next = first + count] { self->hash_from(next); });
    };
    how_.background ? access_.chain().password_checks().after_logins(start) : start();
  }

  void write_all() {
    run_writes(context_, "user import",
               writing_each(cursor_over(std::move(users_)), std::bind_front(&UserStoring::write, this)),
               [self = shared_from_this()] { self->finish(); });
  }

  void finish() {
    if (!how_.background) return done_(report_);
    context_.background_import->running = false;
    context_.background_import->stored = report_.added + report_.replaced;
    context_.log.info("The user import has finished: {} added, {} replaced, {} skipped", report_.added,
                      report_.replaced, report_.skipped);
  }

  std::size_t write(const ImportedUser& user, Now now) {
    const node::Subject subject{how_.kind, user.name};
    const auto known = access_.tables().user(subject);
    // A background import must not undo a deletion or a password change that was made after its command.
    const bool changed = how_.background && (expected_rows_.at(user.name) != fingerprint_of(known) ||
                                             deleted_->contains(subject));
    const bool skips = changed || (known && !how_.overwrite);
    ++(skips ? report_.skipped : known ? report_.replaced : report_.added);
    if (skips) return 0;
    access_.tables().put_user(subject,
                              {.created_at = known ? known->created_at : started_,
                               .hash = user.secret,
                               .superuser = user.superuser,
                               .from_bootstrap = how_.bootstrap},
                              now);
    // The file may name a user twice.
    if (how_.background) expected_rows_[user.name] = fingerprint_of(access_.tables().user(subject));
    return user.name.size() + user.secret.size();
  }

  Context& context_;
  node::AccessAdmin& access_;
  const UserImport how_;
  const WallMillis started_;
  const UsersImported done_;
  sasl::PasswordHashing hashing_ = access_.config().password_hashing;
  ImportedUsers users_;
  std::map<std::string, std::size_t> expected_rows_;  ///< fingerprints, for a background import
  const std::shared_ptr<const std::set<node::Subject>> deleted_ =
      how_.background ? access_.tables().watch_deletions() : nullptr;
  UserImportReport report_;
};

}  // namespace

Result<std::string> load_user_file(const FileSource& file, std::size_t bytes_max) {
  if (file.size > small_file_bytes) {
    const auto beginning = file.read(0, file_piece_bytes);
    if (!beginning) return tl::unexpected(beginning.error());
    std::string text = plain_text(*beginning);
    for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    if (text.find("user_id") == std::string::npos || text.find("password") == std::string::npos)
      return fail(Errc::malformed,
                  "expected a file of users, with the fields user_id and password or password_hash");
  }
  return file.read_whole(bytes_max);
}

Result<std::vector<ImportedUser>> read_users(std::string_view bytes, const UserImport& how) {
  std::string text = plain_text(bytes);
  const std::size_t first = text.find_first_not_of(" \t\n");
  // A leading comment is reported as invalid JSON.
  const bool is_json =
      first != std::string::npos && (text[first] == '[' || text[first] == '{' || text[first] == '/');
  if (!is_json) return users_of_csv(text, how);
  return users_of_json(FileSource::of_text(std::move(text)), how);
}

void store_users(Context& context, std::vector<ImportedUser> users, const UserImport& how, Now now,
                 UsersImported done) {
  if (how.background) {
    if (context.background_import && context.background_import->running)
      return done(fail(Errc::invalid_argument, "another background import is running on this node"));
    context.background_import.emplace();
  }
  std::make_shared<UserStoring>(context, how, now, std::move(done))->start(std::move(users));
}

void import_users(Context& context, std::string bytes, UserImport how, Now now, UsersImported done) {
  if (how.scheme.empty()) how.scheme = context.control.access().config().access.import_hash;
  const auto users = std::make_shared<Result<ImportedUsers>>();
  auto work = [users, how, text = std::move(bytes)] { *users = read_users(text, how); };
  context.host.offload(std::move(work), [&context, users, how, now, finish = std::move(done)] {
    if (!*users) return finish(tl::unexpected(users->error()));
    store_users(context, std::move(**users), how, now, finish);
  });
}

}  // namespace meshmq::admin
