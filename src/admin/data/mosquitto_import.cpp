#include "admin/data/mosquitto_import.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "admin/context/bulk.hpp"
#include "admin/data/entry_import.hpp"
#include "admin/data/mosquitto_database.hpp"
#include "base/text.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/mosquitto_hash.hpp"

namespace meshmq::admin {

namespace {

struct PasswordLine {
  std::string_view name;
  std::string_view hash;

  /// mosquitto 2.1 writes argon2id, as we do.
  bool good() const {
    return !name.empty() && (sasl::is_mosquitto_hash(hash) || hash.starts_with("$argon2id$"));
  }
};

/// The next line that says something, of `name:hash`; `number` counts all. An empty one at the end.
PasswordLine next_line(std::string_view& text, std::size_t& number) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = trim(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    ++number;
    if (line.empty() || line.front() == '#') continue;
    const std::size_t colon = std::min(line.find(':'), line.size() - 1);
    return {trim(line.substr(0, colon)), trim(line.substr(colon + 1))};
  }
  return {};
}

/// Decided by the first hash, so that a file of any size is recognized at once. Quotes and unusual blanks
/// around the hash are left for checked_text() to report or remove.
bool is_password_file(std::string_view file) {
  const std::string beginning = plain_text(file.substr(0, std::size_t{1024} * 1024));
  std::string_view text = beginning;
  std::size_t number = 0;
  PasswordLine first = next_line(text, number);
  const auto is_foreign = [](unsigned char c) { return c <= ' ' || c == '"' || c > '~'; };
  first.hash = {first.hash.begin(), std::find_if(first.hash.begin(), first.hash.end(), is_foreign)};
  return first.good();
}

struct MosquittoRows {
  std::vector<std::pair<std::string, std::string>> users{};  ///< name and hash
  std::vector<mqtt::MessagePtr> retained{};
  ImportReport report{};
};

Result<MosquittoRows> rows_of_password_file(std::string_view file) {
  constexpr std::size_t megabytes_max = 64;
  if (file.size() > megabytes_max * 1024 * 1024)
    return fail(
        Errc::invalid_argument,
        fmt::format("the password file exceeds the limit of {} MB; import it in parts", megabytes_max));
  const auto checked = checked_text(file, "line", '#');
  if (!checked) return tl::unexpected<Error>(checked.error());
  MosquittoRows rows;
  std::string_view text = *checked;
  std::size_t number = 0;
  for (PasswordLine line = next_line(text, number); !line.name.empty() || !text.empty();
       line = next_line(text, number)) {
    if (line.good()) {
      rows.users.emplace_back(line.name, line.hash);
    } else {
      // A wrong line may hold a password: the report does not repeat it.
      rows.report.notes.push_back(fmt::format(
          "line {}: skipped, expected username:hash; `mosquitto_passwd -U` hashes plain-text passwords",
          number));
    }
  }
  return rows;
}

Result<MosquittoRows> rows_of_database(std::string_view file, Now now) {
  auto database = read_mosquitto_database(file, now.wall);
  if (!database) return tl::unexpected<Error>(database.error());
  MosquittoRows rows{.retained = std::move(database->retained)};
  if (database->expired != 0)
    rows.report.remarks.push_back(fmt::format("{} retained messages have expired", database->expired));
  if (database->sessions != 0)
    rows.report.remarks.push_back(fmt::format(
        "{} persistent sessions were not imported; their clients must subscribe again", database->sessions));
  return rows;
}

void write_mosquitto_rows(Context& context, MosquittoRows rows, const Imported& done) {
  const auto report = std::make_shared<ImportReport>(std::move(rows.report));
  const auto write_user = [&context, report](const auto& user, Now now) {
    EntryImport{context, report->changes, "users", now}.user({node::SubjectKind::username, user.first},
                                                             {.created_at = now.wall, .hash = user.second});
    ++report->imported["users"];
    return user.first.size() + user.second.size();
  };
  const auto write_message = [&context, report](const mqtt::MessagePtr& message, Now now) {
    const EntryImport entry{context, report->changes, "retained", now};
    if (const std::string why = entry.retained(message); why.empty()) {
      ++report->imported["retained"];
    } else {
      report->notes.push_back(fmt::format("{}: skipped, {}", message->topic(), why));
    }
    return message->footprint();
  };
  run_writes(context, "data import",
             rows.users.empty() ? writing_each(cursor_over(std::move(rows.retained)), write_message)
                                : writing_each(cursor_over(std::move(rows.users)), write_user),
             [report, done] { done(*report); });
}

}  // namespace

bool is_of_mosquitto(std::string_view file) {
  return is_mosquitto_database(file) || is_password_file(file);
}

void import_mosquitto(Context& context, std::string file, ImportMode mode, Now now, const Imported& done) {
  in_background(
      context,
      [file = std::move(file), now] {
        return is_mosquitto_database(file) ? rows_of_database(file, now) : rows_of_password_file(file);
      },
      [&context, mode, done](Result<MosquittoRows> rows) {
        if (!rows) return done(tl::unexpected(rows.error()));
        rows->report.changes = ImportChanges(mode);
        write_mosquitto_rows(context, *std::move(rows), done);
      });
}

}  // namespace meshmq::admin
