#include "access/backends.hpp"

#include <boost/asio/io_context.hpp>
#include <vector>

#include "access/client_attributes.hpp"
#include "access/database_backend.hpp"

namespace meshmq::access {

MakeBackend make_jwt_backend;
MakeBackend make_http_backend;

std::span<const BackendKind> backend_kinds() {
  static const std::vector<BackendKind> kinds = {
      {"jwt", make_jwt_backend},     {"http", make_http_backend},   {"pgsql", make_pgsql_backend},
      {"mysql", make_mysql_backend}, {"redis", make_redis_backend}, {"ldap", make_ldap_backend},
      {"mongo", make_mongo_backend},
  };
  return kinds;
}

std::vector<std::string> backend_errors(const config::Access& options) {
  boost::asio::io_context never_run;
  std::vector<std::string> errors;
  for (const BackendKind& kind : backend_kinds()) {
    const auto backend = kind.make({never_run, {options, kind.name}, nullptr, Logger()});
    if (!backend) errors.push_back(backend.error().message);
  }
  if (const auto made = make_initial_attributes(options.attributes); !made)
    errors.push_back(made.error().message);
  return errors;
}

}  // namespace meshmq::access
