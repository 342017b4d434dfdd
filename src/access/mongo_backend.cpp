// MongoDB: selectors `field=value` whose values are sent as BSON strings.

#include <fmt/format.h>

#include <algorithm>

#include "access/database_backend.hpp"
#include "access/database_rows.hpp"
#include "access/exact_names.hpp"
#include "access/go_auth/mongo.hpp"
#include "access/go_auth/sql.hpp"
#include "access/named_rows.hpp"
#include "base/text.hpp"
#include "node/access/auth_placeholders.hpp"

namespace meshmq::access {

namespace {

/// A field without a value is compared with the username. Operators are refused, because `$where=%u` would
/// run a client's name.
std::optional<db::Query> with_selector(db::Query query, std::string_view selector) {
  for (const std::string& part : split_list(selector)) {
    const std::size_t equals = part.find('=');
    const std::string& name = query.names.emplace_back(trim(part.substr(0, equals)));
    if (name.empty() || name.starts_with('$')) return std::nullopt;
    query.arguments.emplace_back(equals == std::string::npos ? "%u" : trim(part.substr(equals + 1)));
  }
  return query.names.empty() ? std::nullopt : std::optional(query);
}

/// A value that the client lacks is empty with result_format = named; otherwise its selector finds nothing.
Result<db::Rows> find_documents(db::Connection& connection, std::vector<db::Query> queries,
                                const node::AuthQuestion& question) {
  db::Rows documents;
  for (db::Query& query : queries) {
    const auto missing = query.scalars_from == SIZE_MAX ? std::nullopt : std::optional(std::string());
    for (auto& value : query.arguments)
      value = node::fill_placeholders(*value, topic::identity_placeholders, question, missing);
    if (std::count(query.arguments.begin(), query.arguments.end(), std::nullopt) > 0) continue;
    auto found = connection.run(query);
    if (!found) return found;
    documents.insert(documents.end(), found->begin(), found->end());
  }
  return documents;
}

std::string letters_of(const std::vector<db::Query>& queries) {
  std::string letters;
  for (const db::Query& query : queries) {
    for (const auto& value : query.arguments)
      letters += node::placeholders_in(*value, topic::client_placeholders);
  }
  return letters;
}

struct MongoQuestion {
  node::AuthQuestion::About about;
  std::string key;  ///< `auth_query`
  std::vector<std::string> fields;
  std::function<node::AuthAnswer(const db::Rows&)> read;
  std::size_t scalars_from = SIZE_MAX;  ///< see db::Query; set with result_format = named
};

/// A collection may have a collation that ignores case, so the fields of the selector are fetched too.
Result<node::AuthAnswer> find_exact_user(db::Query query,
                                         const std::function<node::AuthAnswer(const db::Rows&)>& read,
                                         db::Connection& connection, const node::AuthQuestion& question) {
  const std::size_t wanted = query.fields.size();
  query.fields.insert(query.fields.end(), query.names.begin(), query.names.end());
  auto documents = find_documents(connection, {query}, question);
  if (!documents) return db::error_of(documents);
  if (documents->empty()) return read(*documents);
  db::Row& user = documents->front();
  for (std::size_t i = 0; i < query.names.size(); ++i) {
    const auto letter = node::whole_placeholder(*query.arguments[i], topic::name_placeholders);
    if (letter && lacks_name({&user[wanted + i], 1}, letter == 'u' ? question.username : question.client_id))
      return inexact_name_answer("mongo");
  }
  user.resize(wanted);
  return read(*documents);
}

/// Adds nothing without a selector.
Result<void> add_mongo_lookup(const BackendSettings& settings, const MongoQuestion& asked, Lookups& lookups) {
  const std::string key = asked.key + ".selector";
  auto selectors = settings.below(key);
  if (settings.has(key)) selectors[""] = settings.text(key);
  if (selectors.empty()) return {};
  const db::Query all{.text = settings.text(asked.key + ".collection"),
                      .fields = asked.fields,
                      .scalars_from = asked.scalars_from};
  std::vector<db::Query> queries;
  std::string text;
  for (const auto& [number, selector] : selectors) {
    auto query = with_selector(all, selector);
    if (!query) return settings.wrong(key, "expected comma-separated field=value pairs, not " + selector);
    queries.push_back(std::move(*query));
    text += fmt::format("{}{}.find({})", text.empty() ? "" : ", ", all.text, selector);
  }
  const auto run = [queries, read = asked.read](db::Connection& connection,
                                                const node::AuthQuestion& question) {
    return find_documents(connection, queries, question).map(read);
  };
  const std::string letters = letters_of(queries);
  lookups[asked.about] = {
      {text, letters}, queries.size() == 1 && !reads_by_name(settings) ? letters : "", run};
  if (asked.about == node::AuthQuestion::About::connect && settings.flag("exact_names"))
    lookups[asked.about].run = std::bind_front(find_exact_user, queries.front(), asked.read);
  return {};
}

Result<MongoQuestion> named_user_question(const BackendSettings& settings, const std::string& scheme) {
  if (settings.has("super_query.selector"))
    return settings.wrong(
        "super_query.selector",
        "not used with result_format = named; super_field is read from the user's document");
  std::vector<std::string> fields = split_list(settings.text("auth_query.password_field"));
  if (fields.size() == 1) fields.emplace_back("salt");
  if (fields.size() != 2) return settings.wrong("auth_query.password_field", "expected one or two fields");
  fields.push_back(settings.text("super_query.super_field"));
  return MongoQuestion{node::AuthQuestion::About::connect, "auth_query", fields,
                       std::bind_front(named_user_answer, scheme), 2};
}

/// The selectors only switch their checks on, because go-auth always finds a user by its name.
Result<Lookups> go_auth_mongo_lookups(const BackendSettings& settings) {
  using About = node::AuthQuestion::About;
  for (const char* key : {"auth_query.selector", "super_query.selector", "acl_query.selector"}) {
    if ((settings.has(key) && settings.text(key) != "username=%u") || !settings.below(key).empty())
      return settings.wrong(key, "must be username=%u with result_format = go_auth");
  }
  const auto hasher = read_go_auth_hasher(settings, "auth_query.password_hash");
  if (!hasher) return db::error_of(hasher);
  Lookups lookups;
  const MongoQuestion login{About::connect,
                            "auth_query",
                            {settings.text("auth_query.password_field")},
                            std::bind_front(go_auth::user_answer, *hasher)};
  if (const auto added = add_mongo_lookup(settings, login, lookups); !added) return db::error_of(added);
  const go_auth::MongoRules rules{
      settings.text("auth_query.collection"),
      settings.has("acl_query.selector") ? settings.text("acl_query.collection") : "",
      settings.has("super_query.selector") ? settings.text("super_query.super_field") : ""};
  if (!rules.super_field.empty() && settings.text("super_query.collection") != rules.users)
    return settings.wrong("super_query.collection",
                          "must be that of auth_query with result_format = go_auth");
  if (!rules.common.empty() || !rules.super_field.empty())
    lookups[About::rules] = {{rules.users + ".find(username=%u)", "uc"}, "", rules};
  if (lookups.empty())
    return settings.wrong("auth_query.selector", "required unless acl_query.selector is set");
  return lookups;
}

Result<Lookups> mongo_lookups(const BackendSettings& settings) {
  using About = node::AuthQuestion::About;
  std::vector<MongoQuestion> questions{
      {About::rules, "acl_query", {"publish", "subscribe", "pubsub"}, mongo_rules_answer}};
  const bool by_name = reads_by_name(settings);
  if (by_name) questions = {{About::rules, "acl_query", rule_columns(), named_rules_answer, 3}};
  if (settings.has("auth_query.selector") && by_name) {
    const auto user =
        read_password_scheme(settings, "auth_query.password_hash").and_then([&](const std::string& scheme) {
          return named_user_question(settings, scheme);
        });
    if (!user) return db::error_of(user);
    questions.push_back(*user);
  } else if (settings.has("auth_query.selector")) {
    const auto scheme = read_password_scheme(settings, "auth_query.password_hash");
    if (!scheme) return db::error_of(scheme);
    const auto read_user = [how = *scheme](const db::Rows& found) {
      return found.empty() ? node::AuthAnswer::unknown() : password_answer(how, found.front());
    };
    const auto read_superuser = [](const db::Rows& found) { return superuser_answer(found, db::bson_true); };
    questions.push_back(
        {About::connect, "auth_query", split_list(settings.text("auth_query.password_field")), read_user});
    questions.push_back(
        {About::superuser, "super_query", {settings.text("super_query.super_field")}, read_superuser});
  } else if (settings.has("auth_query.password_hash")) {
    return settings.wrong("auth_query.selector", "required with password_hash, for example username=%u");
  }
  Lookups lookups;
  for (const MongoQuestion& question : questions) {
    if (const auto added = add_mongo_lookup(settings, question, lookups); !added) return db::error_of(added);
  }
  if (lookups.empty())
    return settings.wrong("auth_query.selector", "required unless acl_query.selector is set");
  return lookups;
}

}  // namespace

Result<std::unique_ptr<node::AuthBackend>> make_mongo_backend(const BackendContext& context) {
  const BackendSettings& settings = context.settings;
  if (!settings.named()) return nullptr;
  auto options = read_database_options(settings, "mongo", 27017);
  if (!options) return db::error_of(options);
  if (options->username.empty()) options->username = settings.text("login");
  options->group = settings.text("rs_set_name");
  options->mongo = {.auth_source = settings.text("auth_source"),
                    .secondary_ok = settings.text("r_mode") == "slave_ok",
                    .connect_timeout = settings.duration("topology.connect_timeout_ms"),
                    .heartbeat = settings.duration("topology.heartbeat_frequency_ms"),
                    .local_threshold = settings.duration("topology.local_threshold_ms")};
  auto lookups = reads_go_auth_rows(settings) ? go_auth_mongo_lookups(settings) : mongo_lookups(settings);
  if (!lookups) return db::error_of(lookups);
  return make_database_backend(context, std::move(*options), std::move(*lookups));
}

}  // namespace meshmq::access
