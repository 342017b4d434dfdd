#pragma once
// What the backends have in common that look clients up in a database.

#include <functional>
#include <map>
#include <string>

#include "access/backends.hpp"
#include "db/driver.hpp"

namespace meshmq::access {

/// How one kind of question is put to a database, and how the rows are read.
struct Lookup {
  node::AuthTemplate question;
  std::string required;  ///< letters of the placeholders without which a client is unknown
  /// Runs on the threads of the pool. Of rules, `why` tells of rows that were skipped.
  std::function<Result<node::AuthAnswer>(db::Connection&, const node::AuthQuestion&)> run;
};
using Lookups = std::map<node::AuthQuestion::About, Lookup>;

/// The keys that all databases have. `port` is that of servers that name none.
Result<db::Options> read_database_options(const BackendSettings& settings, std::string name,
                                          std::uint16_t port);

/// The last part of the key that limits the time of a question.
std::string_view timeout_key(const BackendSettings& settings);

/// The value of a key `password_hash`, if it is one.
Result<std::string> read_password_scheme(const BackendSettings& settings, std::string_view last);
/// Reads the password hash setting, which must name a hasher of mosquitto-go-auth.
Result<std::string> read_go_auth_hasher(const BackendSettings& settings,
                                        std::string_view last = "password_hash");
inline bool reads_go_auth_rows(const BackendSettings& settings) {
  return settings.text("result_format") == "go_auth";
}

/// Loads the driver and the files of TLS, and connects to nothing yet.
Result<std::unique_ptr<node::AuthBackend>> make_database_backend(const BackendContext& context,
                                                                 db::Options options, Lookups lookups);

MakeBackend make_pgsql_backend;
MakeBackend make_mysql_backend;
MakeBackend make_redis_backend;
MakeBackend make_ldap_backend;
MakeBackend make_mongo_backend;

}  // namespace meshmq::access
