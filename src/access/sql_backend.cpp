// PostgreSQL and MySQL: statements whose placeholders become bound parameters.

#include <fmt/format.h>

#include "access/database_backend.hpp"
#include "access/database_rows.hpp"
#include "node/access/auth_placeholders.hpp"

namespace meshmq::access {

namespace {

constexpr std::string_view sql_letters = "ucaCd";

struct SqlDialect {
  const char* name;
  std::uint16_t port;
  const char* parameter;  ///< a format for its number
  const char* yes;        ///< true as text
};

struct SqlStatement {
  std::string text;
  std::string letters;  ///< of each parameter
};

/// Only `'%u'` with its quotes is a placeholder: in `like '%user'` the sign is SQL's.
SqlStatement parse_statement(std::string_view text, const SqlDialect& dialect) {
  SqlStatement statement;
  while (!text.empty()) {
    const bool quoted = text.size() >= 4 && text[0] == '\'' && text[3] == '\'';
    const auto letter = quoted ? node::whole_placeholder(text.substr(1, 2), sql_letters) : std::nullopt;
    if (letter) statement.letters += *letter;
    statement.text += letter ? fmt::format(fmt::runtime(dialect.parameter), statement.letters.size())
                             : std::string(1, text[0]);
    text.remove_prefix(letter ? 4 : 1);
  }
  return statement;
}

Lookup sql_lookup(const BackendContext& context, std::string_view key, const SqlDialect& dialect,
                  const std::function<node::AuthAnswer(const db::Rows&)>& read) {
  const std::string text = context.settings.text(key);
  const SqlStatement statement = parse_statement(text, dialect);
  for (const char letter : node::placeholders_in(statement.text, "ucaCdP"))
    context.log.warning(
        "{}: %{} is not substituted: the placeholders are '%u', '%c', '%a', '%C' and '%d', each alone in its "
        "quotes",
        context.settings.key(key), letter);
  const auto run = [statement, read](db::Connection& connection, const node::AuthQuestion& question) {
    db::Query query{.text = statement.text};
    for (const char letter : statement.letters)
      query.arguments.push_back(node::placeholder_value(letter, question));
    return connection.run(query).map(read);
  };
  return {{text, statement.letters}, statement.letters, run};
}

node::AuthAnswer sql_user_answer(const std::string& scheme, const db::Rows& rows) {
  if (rows.empty()) return node::AuthAnswer::unknown();
  if (rows.size() > 1)
    return node::AuthAnswer::deny(mqtt::ReasonCode::not_authorized, "auth_query returned more than one row");
  return password_answer(scheme, rows.front());
}

Result<std::unique_ptr<node::AuthBackend>> make_sql_backend(const BackendContext& context,
                                                            const SqlDialect& dialect) {
  using About = node::AuthQuestion::About;
  const BackendSettings& settings = context.settings;
  if (!settings.named()) return nullptr;
  auto options = read_database_options(settings, dialect.name, dialect.port);
  if (!options) return db::error_of(options);
  if (options->database.empty()) return settings.wrong("database", "needed");
  Lookups lookups;
  if (settings.has("auth_query")) {
    const auto scheme = read_password_scheme(settings, "password_hash");
    if (!scheme) return db::error_of(scheme);
    lookups[About::connect] =
        sql_lookup(context, "auth_query", dialect, std::bind_front(sql_user_answer, *scheme));
    const auto read = [yes = dialect.yes](const db::Rows& rows) { return superuser_answer(rows, yes); };
    if (settings.has("super_query"))
      lookups[About::superuser] = sql_lookup(context, "super_query", dialect, read);
  }
  if (settings.has("acl_query")) {
    lookups[About::rules] = sql_lookup(context, "acl_query", dialect, sql_rules_answer);
    // Rows for $all and for its address hold for a client without a name too.
    lookups[About::rules].required.clear();
  }
  if (lookups.empty()) return settings.wrong("auth_query", "required unless acl_query is set");
  return make_database_backend(context, std::move(*options), std::move(lookups));
}

}  // namespace

Result<std::unique_ptr<node::AuthBackend>> make_pgsql_backend(const BackendContext& context) {
  return make_sql_backend(context, {.name = "pgsql", .port = 5432, .parameter = "${}", .yes = "t"});
}

Result<std::unique_ptr<node::AuthBackend>> make_mysql_backend(const BackendContext& context) {
  return make_sql_backend(context, {.name = "mysql", .port = 3306, .parameter = "?", .yes = "1"});
}

}  // namespace meshmq::access
