#include "admin/data/bootstrap.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "admin/context/accounts.hpp"
#include "admin/context/rfc3339.hpp"
#include "admin/operations/api_keys.hpp"
#include "admin/operations/bans.hpp"
#include "admin/operations/users.hpp"
#include "base/csv.hpp"
#include "base/text.hpp"
#include "node/access/access_admin.hpp"

namespace meshmq::admin {

namespace {

tl::unexpected<Error> wrong_line(std::size_t line, std::string_view what) {
  return fail(Errc::malformed, fmt::format("line {}: {}", line, what));
}

/// 0 if there is no time.
std::optional<std::int64_t> ban_time(std::string_view text) {
  if (text.empty() || text == "infinity") return 0;
  std::int64_t seconds = -1;
  if (std::from_chars(text.begin(), text.end(), seconds).ptr != text.end())
    return parse_rfc3339(std::string(text));
  return seconds >= 0 && seconds <= INT64_MAX / 2000 ? std::optional(seconds) : std::nullopt;
}

Result<void> write_api_key(Context& context, const std::string& id, const node::Application& wanted,
                           Now now) {
  node::Application key = context.control.access().accounts().application(id).value_or(
      node::Application{.name = id, .description = api_key_file_setting, .from_bootstrap = true});
  if (!key.hashed && key.secret == wanted.secret && key.role == wanted.role) return {};
  key.secret = wanted.secret;
  key.hashed = false;
  key.role = wanted.role;
  return store_application(context, id, key, now);
}

}  // namespace

Result<Bootstrap::ApiKeys> read_api_keys(std::string_view bytes) {
  const std::string text = plain_text(bytes);
  Bootstrap::ApiKeys keys;
  std::size_t number = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t end = std::min(rest.find('\n'), rest.size());
    const std::string_view line = trim(rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
    ++number;
    if (line.empty() || line.front() == '#') continue;
    const std::size_t first = line.find(':');
    if (first == std::string_view::npos || line.size() > 0xFFFF)
      return wrong_line(number, "expected id:secret or id:secret:role");
    const std::size_t second = line.find(':', first + 1);
    const std::string_view id = trim(line.substr(0, first));
    const std::string_view secret = trim(line.substr(first + 1, second - first - 1));
    if (id.empty() || secret.empty()) return wrong_line(number, "the ID and the secret must not be empty");
    const auto role =
        parse_role(second == std::string_view::npos ? "administrator" : trim(line.substr(second + 1)));
    if (!role) return wrong_line(number, role.error().message);
    keys.emplace_back(id, node::Application{.secret = std::string(secret), .role = *role});
  }
  return keys;
}

Result<Bootstrap::Bans> read_bans(std::string_view bytes) {
  const auto table = read_csv(bytes);
  if (!table) return tl::unexpected(table.error());
  if (!table->columns.empty() && (!table->has("as") || !table->has("who")))
    return fail(Errc::malformed, "the first row must name the columns, such as as,who,by,reason,at,until");
  Bootstrap::Bans bans;
  for (const CsvRow& row : table->rows) {
    const auto subject = node::Subject::of_ban(table->cell(row, "as"), table->cell(row, "who"));
    if (!subject) return wrong_line(row.line, subject.error().message);
    const auto at = ban_time(table->cell(row, "at"));
    const auto until = ban_time(table->cell(row, "until"));
    if (!at || !until)
      return wrong_line(row.line, "at and until must be Unix time in seconds, or like 2030-01-31T12:00:00Z");
    const std::string_view by = table->cell(row, "by");
    const std::string_view reason = table->cell(row, "reason");
    if (std::max(by.size(), reason.size()) > 0xFFFF)
      return wrong_line(row.line, "by or reason is longer than 65535 bytes");
    bans.emplace_back(*subject, node::BanRow{std::string(by.empty() ? "banned.bootstrap_file" : by),
                                             std::string(reason), *at, *until});
  }
  return bans;
}

void apply_bootstrap(Context& context, Bootstrap files, Now now, UsersImported done) {
  node::AccessTables& tables = context.control.access().tables();
  for (auto& [subject, row] : files.bans) {
    if (row.at_s == 0) row.at_s = now.wall / 1000;
    // Not put_ban(): a member that is down must not keep this node from starting.
    if (!row.over(now.wall) && !tables.ban(subject, now)) tables.put_ban(subject, row, now);
  }
  for (const auto& [id, key] : files.api_keys) {
    if (const auto written = write_api_key(context, id, key, now); !written)
      return done(tl::unexpected(written.error()));
  }
  store_users(context, std::move(files.users),
              {.kind = user_kind(context), .hashed = files.hashed, .bootstrap = true}, now, std::move(done));
}

}  // namespace meshmq::admin
