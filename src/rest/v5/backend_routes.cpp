// The status of authenticators and ACL sources, which EMQX's exporter reads.

#include <set>

#include "rest/v5/answers.hpp"
#include "rest/v5/chain_objects.hpp"
#include "rest/v5/routes.hpp"
#include "rest/v5/v4_data.hpp"

namespace meshmq::rest::v5 {

namespace {

rule::Value login_counts(const rule::Value& backend) {
  const std::int64_t failed = backend["deny"].integer() + backend["failed"].integer();
  return rule::Value::object({{"total", backend["allow"].integer() + failed + backend["unknown"].integer()},
                              {"success", backend["allow"].integer()},
                              {"failed", failed},
                              {"nomatch", backend["unknown"].integer()}});
}

/// A missing value if the node has no such backend.
rule::Value backend_on(const rule::Value& chain, std::string_view name) {
  for (const rule::Value& backend : chain["backends"].items()) {
    if (backend["name"].text() == name) return backend;
  }
  return {};
}

/// The rules of all ACL sources are compiled into one matcher, so checks are not counted by source.
Json backend_status(Chain chain, const std::string& name, const rule::Value& nodes) {
  std::set<std::string_view> states;
  std::vector<Json> node_states;
  std::vector<Json> node_counts;
  rule::Value sum = rule::Value::object();
  for (const rule::Value& one : nodes.items()) {
    const rule::Value backend = backend_on(one, name);
    const char* state = name == "file" || backend["state"].text() == "up" ? "connected" : "disconnected";
    states.insert(state);
    node_states.push_back(Json::object({{"node", one["node"].text()}, {"status", state}}));
    if (chain != Chain::authentication) continue;
    const rule::Value counts = login_counts(backend);
    add_numbers(sum, counts);
    node_counts.push_back(Json::object({{"node", one["node"].text()}, {"metrics", admin::as_json(counts)}}));
  }
  return Json::object({{"status", states.size() == 1 ? *states.begin() : "inconsistent"},
                       {"node_status", Json::array(node_states)},
                       {"metrics", admin::as_json(sum)},
                       {"node_metrics", Json::array(node_counts)}});
}

template <Chain chain>
void get_backend_status(ApiServer& api, const Call& call) {
  if (api.context().configuration == nullptr)
    return call.fail(Code::unknown, "this node has no configuration");
  const std::string name = ChainObjects(api.context(), !call.all_rights).backend_of(chain, call.get("id"));
  if (name.empty()) return call.refuse(404, "NOT_FOUND", fmt::format("{} is not configured", call.get("id")));
  with_v4_data(api, call, "list_access_chain",
               [call, name](const rule::Value& nodes) { call.ok(backend_status(chain, name, nodes)); });
}

constexpr Endpoint backend_route_rows[] = {
    {.method = "GET",
     .path = "/authentication/:id/status",
     .name = "v5_authenticator_status",
     .help = "Get the state of an authenticator, and its counts of logins",
     .run = get_backend_status<Chain::authentication>,
     .data = "V5BackendStatus"},
    {.method = "GET",
     .path = "/authorization/sources/:id/status",
     .name = "v5_acl_source_status",
     .help = "Get the state of an ACL source",
     .run = get_backend_status<Chain::authorization>,
     .data = "V5BackendStatus"},
};

}  // namespace

std::span<const Endpoint> backend_routes() {
  return backend_route_rows;
}

}  // namespace meshmq::rest::v5
