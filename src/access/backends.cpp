#include "access/backends.hpp"

#include <fmt/format.h>
#include <boost/asio/io_context.hpp>
#include <vector>

#include "access/client_attributes.hpp"
#include "access/database_backend.hpp"
#include "broker/acl/acl_source.hpp"
#include "config/schema/numbered_backends.hpp"
#include "node/dynsec/dynamic_security.hpp"

namespace meshmq::access {

MakeBackend make_jwt_backend;
MakeBackend make_http_backend;
MakeBackend make_files_backend;

namespace {

Result<std::unique_ptr<node::AuthBackend>> make_dynsec_backend(const BackendContext& context) {
  using enum node::dynsec::Placeholders;
  using enum node::dynsec::Wildcards;
  if (context.dynsec == nullptr) return std::unique_ptr<node::AuthBackend>();
  return context.dynsec->make_backend(context.settings.flag("placeholders") ? replaced : literal,
                                      context.settings.flag("strict_wildcards") ? strict : lenient);
}

}  // namespace

Result<std::vector<BackendSlot>> backend_slots(const config::Access& options) {
  const BackendSlot kinds[] = {
      {"dynsec", make_dynsec_backend}, {"jwt", make_jwt_backend},     {"http", make_http_backend},
      {"pgsql", make_pgsql_backend},   {"mysql", make_mysql_backend}, {"redis", make_redis_backend},
      {"ldap", make_ldap_backend},     {"mongo", make_mongo_backend}, {"files", make_files_backend},
  };
  std::vector<BackendSlot> slots;
  for (const BackendSlot& kind : kinds) {
    for (const std::string& name : config::backends_of_kind(kind.name)) {
      if (options.named_backends.contains(name) && !options.disabled_backends.contains(name))
        slots.push_back({name, kind.make});
    }
  }
  if (slots.size() <= broker::backends_max) return slots;
  return fail(Errc::limit_exceeded, fmt::format("auth.*: {} backends are configured; the limit is {}",
                                                slots.size(), broker::backends_max));
}

std::vector<std::string> backend_errors(const config::Access& options) {
  boost::asio::io_context never_run;
  std::vector<std::string> errors;
  const auto slots = backend_slots(options);
  if (!slots) return {slots.error().message};
  for (const BackendSlot& slot : *slots) {
    const auto backend = slot.make({never_run, {options, slot.name}, nullptr, Logger()});
    if (!backend) errors.push_back(backend.error().message);
  }
  if (const auto made = make_initial_attributes(options.attributes); !made)
    errors.push_back(made.error().message);
  return errors;
}

}  // namespace meshmq::access
