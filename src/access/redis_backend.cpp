// Redis: commands that are split into words before a client's values are filled in.

#include <strings.h>

#include <iterator>
#include <sstream>

#include "access/database_backend.hpp"
#include "access/database_rows.hpp"
#include "node/access/auth_placeholders.hpp"

namespace meshmq::access {

namespace {

constexpr std::string_view redis_letters = "ucCd";

Lookup redis_lookup(const std::string& command, const std::function<node::AuthAnswer(const db::Row&)>& read) {
  std::istringstream text(command);
  const std::vector<std::string> words(std::istream_iterator<std::string>(text), {});
  const auto run = [words, read](db::Connection& connection, const node::AuthQuestion& question) {
    db::Query query;
    for (const std::string& word : words)
      query.arguments.push_back(node::fill_placeholders(word, redis_letters, question));
    return connection.run(query).map([&](const db::Rows& rows) { return read(rows.front()); });
  };
  const std::string letters = node::placeholders_in(command, redis_letters);
  return {{command, letters}, letters, run};
}

node::AuthAnswer redis_user_answer(const std::string& scheme, const db::Row& row) {
  return row.empty() || row.front().empty() ? node::AuthAnswer::unknown() : password_answer(scheme, row);
}

Result<db::Options> redis_options(const BackendSettings& settings) {
  auto options = read_database_options(settings, "redis", settings.has("sentinel") ? 26379 : 6379);
  if (!options) return options;
  options->group = settings.text("sentinel");
  options->sentinel_username = settings.text("sentinel_username");
  options->sentinel_password = settings.text("sentinel_password");
  if (settings.has("sentinel_password") && options->group.empty())
    return settings.wrong("sentinel_password", "needs auth.redis.sentinel");
  if (settings.has("sentinel_username") && options->sentinel_password.empty())
    return settings.wrong("sentinel_username", "needs auth.redis.sentinel_password");
  options->database = std::to_string(settings.number("database"));
  if (options->type == "sentinel" && options->group.empty())
    return settings.wrong("sentinel", "the master name is required for type = sentinel");
  if (options->type == "cluster" && options->database != "0")
    return settings.wrong("database", "must be 0 with Redis Cluster");
  return options;
}

}  // namespace

Result<std::unique_ptr<node::AuthBackend>> make_redis_backend(const BackendContext& context) {
  using About = node::AuthQuestion::About;
  const BackendSettings& settings = context.settings;
  if (!settings.named()) return nullptr;
  auto options = redis_options(settings);
  if (!options) return db::error_of(options);
  Lookups lookups;
  if (settings.has("auth_cmd")) {
    const auto scheme = read_password_scheme(settings, "password_hash");
    if (!scheme) return db::error_of(scheme);
    // The first field's name would be taken for the password.
    if (::strncasecmp(settings.text("auth_cmd").c_str(), "HGETALL", 7) == 0)
      return settings.wrong("auth_cmd", "must return the password first, as HMGET, HGET and GET do");
    lookups[About::connect] =
        redis_lookup(settings.text("auth_cmd"), std::bind_front(redis_user_answer, *scheme));
    const auto read = [](const db::Row& row) { return superuser_answer({row}, "1"); };
    if (settings.has("super_cmd")) lookups[About::superuser] = redis_lookup(settings.text("super_cmd"), read);
  }
  if (settings.has("acl_cmd"))
    lookups[About::rules] = redis_lookup(settings.text("acl_cmd"), redis_rules_answer);
  if (lookups.empty()) return settings.wrong("auth_cmd", "required unless acl_cmd is set");
  return make_database_backend(context, std::move(*options), std::move(lookups));
}

}  // namespace meshmq::access
