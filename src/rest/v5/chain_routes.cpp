// /api/v5/authentication, /authorization/sources and /authorization/settings. They are configuration, so a
// request to change them succeeds only if it asks for what is in effect.

#include <fmt/ranges.h>
#include "rest/v4/rule_calls.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/chain_changes.hpp"
#include "rest/v5/routes.hpp"
#include "rest/v5/settings.hpp"
#include "rule/sql/json.hpp"

namespace meshmq::rest::v5 {

namespace {

class ChainCall {
 public:
  ChainCall(ApiServer& api, const Call& call)
      : api_(api),
        configuration_(*api.context().configuration),
        running_(api.context(), !call.all_rights),
        call_(call),
        chain_(call.endpoint->path.starts_with("/authentication") ? Chain::authentication
                                                                  : Chain::authorization) {}

  void list() const {
    const Json objects = Json::array(running_.list(chain_), admin::as_json);
    call_.ok(authenticates() ? objects : Json::object({{"sources", objects}}));
  }

  void show() const {
    if (const auto found = find_or_refuse()) call_.ok(admin::as_json(*found));
  }

  void erase() const {
    if (find_or_refuse()) refuse_change({call_.get("id") == "file" ? "acl_file" : order_key()});
  }

  void update() const {
    if (find_or_refuse()) store();
  }

  void store() const {
    const auto request = request_object(call_);
    if (!request) return;
    const std::string id = chain_id(chain_, *request);
    if (id.empty()) return bad_request(call_, authenticates() ? "mechanism is missing" : "type is missing");
    if (!call_.get("id").empty() && call_.get("id") != id)
      return bad_request(call_, fmt::format("the body describes {}, not {}", id, call_.get("id")));
    const auto current = find(id);
    auto changed = changed_keys(configuration_, running_, as_configuration(*request),
                                current ? as_configuration(*current) : rule::Value::object(),
                                running_.backend_of(chain_, id));
    const rule::Value& enable = (*request)["enable"];
    if (changed && (!current || !enable.boolean(enable.text() != "false"))) changed->insert(order_key());
    if (is_unchanged(changed)) call_.endpoint->data.empty() ? call_.ok() : call_.ok(admin::as_json(*current));
  }

  void show_settings() const { call_.ok(admin::as_json(running_.settings())); }

  void update_settings() const {
    auto request = request_object(call_);
    if (!request) return;
    // Without a cache, no topic needs to be excluded from it.
    if (rule::Value cache = (*request)["cache"]; cache["excludes"].is_list()) {
      if (cache["excludes"].size() > 0) cache.set("enable", false);
      cache.erase("excludes");
      request->set("cache", cache);
    }
    change_settings(api_, call_, rule::to_json(rule::Value::object({{"authorization", *request}})),
                    [&api = api_, call = call_] { ChainCall(api, call).show_settings(); });
  }

 private:
  bool authenticates() const { return chain_ == Chain::authentication; }
  const char* order_key() const { return authenticates() ? "auth_order" : "acl_order"; }

  rule::Value as_configuration(rule::Value object) const {
    object.erase("id");
    const rule::Value objects = rule::Value::list({object});
    if (authenticates()) return rule::Value::object({{"authentication", objects}});
    return rule::Value::object({{"authorization", rule::Value::object({{"sources", objects}})}});
  }

  std::optional<rule::Value> find(std::string_view id) const {
    for (const rule::Value& object : running_.list(chain_)) {
      if (chain_id(chain_, object) == id) return object;
    }
    return std::nullopt;
  }

  std::optional<rule::Value> find_or_refuse() const {
    const std::string_view id = call_.get("id");
    auto found = find(id);
    if (id == "order") {
      refuse_change({order_key()});
    } else if (!found) {
      call_.refuse(404, "NOT_FOUND", fmt::format("{} is not configured", id));
    }
    return found;
  }

  /// False: the call has been refused.
  bool is_unchanged(const Result<std::set<std::string>>& changed) const {
    if (!changed) {
      call_.refuse(501, "NOT_IMPLEMENTED", changed.error().message);
    } else if (!changed->empty()) {
      refuse_change(*changed);
    }
    return changed && changed->empty();
  }

  void refuse_change(const std::set<std::string>& keys) const {
    call_.refuse(501, "NOT_IMPLEMENTED",
                 fmt::format("This route cannot change access settings, and nothing was changed. Edit `{}` "
                             "in emqx.conf, or set these keys: {}",
                             authenticates() ? "authentication" : "authorization", fmt::join(keys, ", ")));
  }

  ApiServer& api_;
  const admin::Configuration& configuration_;
  const ChainObjects running_;
  const Call& call_;
  const Chain chain_;
};

template <void (ChainCall::*Handler)() const>
void run_chain_call(ApiServer& api, const Call& call) {
  if (api.context().configuration == nullptr)
    return call.fail(Code::unknown, "this node has no configuration");
  (ChainCall(api, call).*Handler)();
}

constexpr Endpoint chain_route_rows[] = {
    {.method = "GET",
     .path = "/authentication",
     .name = "v5_list_authenticators",
     .help = "List the authenticators of the default zone",
     .run = run_chain_call<&ChainCall::list>,
     .data = "[object]"},
    {.method = "POST",
     .path = "/authentication",
     .name = "v5_add_authenticator",
     .help = "Status 501 unless this authenticator is already in effect",
     .run = run_chain_call<&ChainCall::store>,
     .data = "object",
     .body = "object"},
    {.method = "GET",
     .path = "/authentication/:id",
     .name = "v5_show_authenticator",
     .help = "Get an authenticator",
     .run = run_chain_call<&ChainCall::show>,
     .data = "object"},
    {.method = "PUT",
     .path = "/authentication/:id",
     .name = "v5_update_authenticator",
     .help = "Status 501 unless it changes nothing",
     .run = run_chain_call<&ChainCall::update>,
     .body = "object"},
    {.method = "DELETE",
     .path = "/authentication/:id",
     .name = "v5_delete_authenticator",
     .help = "Status 501 if the authenticator exists, otherwise 404",
     .run = run_chain_call<&ChainCall::erase>},
    {.method = "GET",
     .path = "/authorization/sources",
     .name = "v5_list_acl_sources",
     .help = "List the ACL sources of the default zone, in `sources`",
     .run = run_chain_call<&ChainCall::list>,
     .data = "object"},
    {.method = "POST",
     .path = "/authorization/sources",
     .name = "v5_add_acl_source",
     .help = "Status 501 unless this source is already in effect",
     .run = run_chain_call<&ChainCall::store>,
     .body = "object"},
    {.method = "GET",
     .path = "/authorization/sources/:id",
     .name = "v5_show_acl_source",
     .help = "Get an ACL source by its type",
     .run = run_chain_call<&ChainCall::show>,
     .data = "object"},
    {.method = "PUT",
     .path = "/authorization/sources/:id",
     .name = "v5_update_acl_source",
     .help = "Status 501 unless it changes nothing",
     .run = run_chain_call<&ChainCall::update>,
     .body = "object"},
    {.method = "DELETE",
     .path = "/authorization/sources/:id",
     .name = "v5_delete_acl_source",
     .help = "Status 501 if the source exists, otherwise 404",
     .run = run_chain_call<&ChainCall::erase>},
    {.method = "GET",
     .path = "/authorization/settings",
     .name = "v5_show_acl_settings",
     .help = "Get the authorization settings",
     .run = run_chain_call<&ChainCall::show_settings>,
     .data = "V5AclSettings"},
    {.method = "PUT",
     .path = "/authorization/settings",
     .name = "v5_update_acl_settings",
     .help = "Change the authorization settings on all nodes",
     .run = run_chain_call<&ChainCall::update_settings>,
     .data = "V5AclSettings",
     .body = "V5AclSettings"},
};

}  // namespace

std::span<const Endpoint> chain_routes() {
  return chain_route_rows;
}

}  // namespace meshmq::rest::v5
