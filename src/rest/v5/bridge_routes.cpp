// /api/v5/connectors, /actions, /sources and /bridges. All four have the same routes.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <deque>

#include "json/json.hpp"
#include "rest/v4/rule_calls.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/bridge_objects.hpp"
#include "rest/v5/routes.hpp"
#include "rest/v5/v4_data.hpp"

namespace meshmq::rest::v5 {

namespace {

using rule::emqx5::Section;

/// One call, and the object that it is about.
class BridgeCall {
 public:
  BridgeCall(ApiServer& api, const Call& call) : api_(api), context_(api.context()), call_(call) {
    for (std::size_t i = 0; i < std::size(rule::emqx5::section_names); ++i) {
      if (call.endpoint->path.substr(1).starts_with(rule::emqx5::section_names[i]))
        section_ = static_cast<Section>(i);
    }
    const std::string_view id = call.get("id");
    if (const std::size_t colon = id.find(':'); colon != std::string_view::npos)
      id_ = rule::emqx5::object_id(id.substr(0, colon), id.substr(colon + 1));
  }

  void list() {
    admin::gather_figures(context_, {}, call_.now, [self = *this](const admin::NodeAnswers& figures) {
      self.call_.ok(Json::array(bridge_objects(self.catalog(), self.section_), [&](const BridgeObject& one) {
        return admin::as_json(self.view(one, figures));
      }));
    });
  }

  void show() { answer({}); }

  void create() {
    const auto request = named_request();
    if (!request) return;
    // A bridge takes the id of a connector and of an action.
    const bool taken = section_ == Section::bridges &&
                       (catalog().resources.contains(id_) || catalog().actions.contains(id_));
    if (taken || find()) return call_.refuse(400, "ALREADY_EXISTS", id_ + " already exists");
    store(*request, {});
  }

  void update() {
    const auto stored = find_or_refuse();
    if (!stored) return;
    if (const auto request = request_object(call_)) store(*request, *stored);
  }

  void enable() {
    const auto stored = find_or_refuse();
    if (!stored) return;
    json::Value object = stored->object;
    object.set("enable", call_.get("enable"));
    answer_done(call_, translate(object, *stored).and_then([&](const auto& made) {
      return apply(made.definitions, *stored);
    }));
  }

  void start() {
    if (const auto stored = find_or_refuse())
      admin::survey_rule_nodes(context_, {"restart", stored->resource}, call_.now,
                               [call = call_](const admin::NodeAnswers&) { call.ok(); });
  }

  void probe() {
    const auto request = named_request();
    if (!request) return;
    const auto finish = [call = call_](const Result<void>& outcome) {
      outcome ? call.ok() : call.refuse(400, "TEST_FAILED", outcome.error().message);
    };
    const auto made = translate(*request, find().value_or(BridgeObject()));
    if (!made) return finish(tl::unexpected<Error>(made.error()));
    const rule::Resource* resource =
        made->definitions.resources.empty() ? connector_of(*request) : &made->definitions.resources.front();
    if (resource == nullptr) return finish(fail(Errc::not_found, "the connector does not exist"));
    admin::test_resource(context_, *resource, finish);
  }

  void metrics() {
    const auto stored = find_or_refuse();
    if (!stored) return;
    api_.ask_all({"v5_backends"}, call_.now, [self = *this, id = stored->resource](const Gathered& rates) {
      admin::gather_figures(self.context_, {}, self.call_.now,
                            [self, id, rates](const admin::NodeAnswers& figures) {
                              self.call_.ok(admin::as_json(metrics_object(id, figures, rates)));
                            });
    });
  }

  void erase() {
    const auto stored = find_or_refuse();
    if (!stored) return;
    const bool force = call_.get("force") == "true";
    if (section_ == Section::connectors &&
        rule::emqx5::source_objects(catalog().resources.at(id_)).size() > 0)
      return call_.refuse(400, "BAD_REQUEST", id_ + " is used by a source");
    if (const auto users = dependent_rules(catalog(), section_, id_);
        !users.empty() && call_.get("also_delete_dep_actions") != "true")
      return call_.refuse(400, "BAD_REQUEST",
                          fmt::format("{} is used by the rules {}", id_, fmt::join(users, ", ")));
    if (section_ != Section::bridges || force) return erase_parts(*stored, force);
    admin::check_backlog_empty(
        context_, id_, call_.now, [self = *this, object = *stored](const Result<void>& empty) {
          empty ? self.erase_parts(object, false) : fail_with(self.call_, empty.error());
        });
  }

 private:
  node::Integration& integration() const { return admin::integration_of(context_); }
  const rule::Catalog& catalog() const { return integration().catalog(); }
  bool has_action() const { return section_ == Section::actions || section_ == Section::bridges; }
  bool has_source() const { return section_ == Section::sources || section_ == Section::bridges; }
  bool has_connector() const { return section_ == Section::connectors || section_ == Section::bridges; }

  std::optional<BridgeObject> find() const {
    for (BridgeObject& one : bridge_objects(catalog(), section_)) {
      if (one.id == id_) return std::move(one);
    }
    return std::nullopt;
  }
  std::optional<BridgeObject> find_or_refuse() const {
    auto found = find();
    if (!found)
      call_.refuse(404, "NOT_FOUND", fmt::format("{} does not exist", id_.empty() ? call_.get("id") : id_));
    return found;
  }

  /// A body with `type` and `name`, which give the id.
  std::optional<json::Value> named_request() {
    auto request = request_object(call_);
    if (request) id_ = rule::emqx5::object_id((*request)["type"].text(), (*request)["name"].text());
    return request;
  }

  const rule::Resource* connector_of(const json::Value& object) const {
    const auto found = catalog().resources.find(
        has_connector() ? id_
                        : rule::emqx5::object_id(id_.substr(0, id_.find(':')), object["connector"].text()));
    return found == catalog().resources.end() ? nullptr : &found->second;
  }

  Result<rule::Emqx5Translation> translate(const json::Value& request, const BridgeObject& stored) const {
    return rule::with_stored_secrets(request, stored.object).and_then([&](const json::Value& whole) {
      return rule::emqx5::translate(section_, id_, whole, connector_of(whole));
    });
  }

  void store(const json::Value& request, const BridgeObject& stored) const {
    const auto made = translate(request, stored);
    const auto applied = made.and_then([&](const auto& one) { return apply(one.definitions, stored); });
    if (!applied) return call_.fail(Code::bad_request, applied.error().message);
    json::Value warnings = json::Value::list();
    for (const auto& note : made->warnings) warnings.push(fmt::format("{} {}", note.path, note.message));
    admin::check_definitions(context_, made->definitions,
                             [self = *this, warnings](const std::vector<std::string>& more) mutable {
                               for (const std::string& warning : more) warnings.push(warning);
                               self.answer(warnings);
                             });
  }

  /// Stores the definitions, and removes those parts of the object that it no longer has.
  Result<void> apply(const rule::Definitions& definitions, const BridgeObject& stored) const {
    Result<void> outcome = admin::store_definitions(context_, definitions, call_.now);
    if (outcome) outcome = erase_own_rules(definitions.rules);
    const bool moved = section_ == Section::sources && !stored.id.empty() &&
                       definitions.resources.front().id != stored.resource;
    if (outcome && moved) outcome = erase_source(stored.resource);
    if (outcome && section_ == Section::bridges && definitions.actions.empty()) outcome = erase_action();
    return outcome;
  }

  Result<void> erase_own_rules(const std::vector<rule::Rule>& kept) const {
    for (const auto& [owned, id] : {std::pair(has_action(), rule::emqx5::egress_rule_id(id_)),
                                    std::pair(has_source(), rule::emqx5::ingress_rule_id(id_))}) {
      if (!owned || !catalog().rules.contains(id) || std::ranges::count(kept, id, &rule::Rule::id) > 0)
        continue;
      if (auto removed = integration().remove(rule::DefinitionKind::rule, id, call_.now); !removed)
        return removed;
    }
    return {};
  }

  Result<void> erase_source(const std::string& resource) const {
    return integration().put(rule::emqx5::without_source(catalog().resources.at(resource), id_), call_.now);
  }

  Result<void> erase_action() const {
    return catalog().actions.contains(id_)
               ? integration().remove(rule::DefinitionKind::action, id_, call_.now)
               : Result<void>();
  }

  Result<void> take_action_from_rules() const {
    for (const std::string& user : catalog().rules_using(rule::DefinitionKind::action, id_)) {
      rule::Rule changed = catalog().rules.at(user);
      std::erase_if(changed.actions, [&](const rule::Action& action) {
        return json::parse_json(action.params).value_or(json::Value())[rule::shared_action_param].text() ==
               id_;
      });
      if (auto stored = integration().put(changed, call_.now); !stored) return stored;
    }
    return {};
  }

  void erase_parts(const BridgeObject& stored, bool force) const {
    Result<void> outcome = erase_own_rules({});
    if (outcome && has_action()) outcome = take_action_from_rules().and_then([&] { return erase_action(); });
    if (outcome && section_ == Section::sources) outcome = erase_source(stored.resource);
    if (!outcome || !has_connector()) return answer_done(call_, outcome);
    admin::delete_resource(context_, id_, force, call_.now,
                           [call = call_](const Result<void>& done) { answer_done(call, done); });
  }

  void answer(const json::Value& warnings) const {
    admin::gather_figures(context_, {}, call_.now,
                          [self = *this, warnings](const admin::NodeAnswers& figures) {
                            const auto stored = self.find_or_refuse();
                            if (!stored) return;
                            json::Value object = self.view(*stored, figures);
                            if (warnings.size() > 0) object.set("warnings", warnings);
                            self.call_.ok(admin::as_json(object));
                          });
  }

  static std::string_view status_of(const json::Value& sink) {
    const std::string_view state = sink["state"].text();
    if (state == "standby") return "connecting";
    return state == "failing" || state == "undefined" ? "disconnected" : state;
  }

  static json::Value metrics_of(const json::Value& sink) {
    const std::int64_t matched = sink["written"].integer() + sink["rejected"].integer() +
                                 sink["dropped"].integer() + sink["backlog"].integer();
    return json::Value::object({{"matched", matched},
                                {"success", sink["written"]},
                                {"failed", sink["rejected"]},
                                {"retried", sink["retried"]},
                                {"dropped", sink["dropped"]},
                                {"queuing", sink["backlog"]},
                                {"received", sink["received"]}});
  }

  static json::Value metrics_object(const std::string& id, const admin::NodeAnswers& figures,
                                    const Gathered& rates) {
    const json::Value sink = admin::sink_summary(id, figures);
    json::Value sum = metrics_of(sink);
    json::Value rates_by_node;
    for (const auto& [name, report] : rates.reports) {
      rates_by_node.set(name, first_row(report)["sink/" + id]["rates"]);
      add_numbers(sum, rates_by_node[name]);
    }
    json::Value nodes = json::Value::list();
    for (const json::Value& node : sink["nodes"].items()) {
      json::Value own = metrics_of(node);
      add_numbers(own, rates_by_node[node["node"].text()]);
      nodes.push(json::Value::object({{"node", node["node"]}, {"metrics", own}}));
    }
    return json::Value::object({{"metrics", sum}, {"node_metrics", nodes}});
  }

  json::Value view(const BridgeObject& one, const admin::NodeAnswers& figures) const {
    json::Value object = rule::without_secrets(one.object, hidden_from(call_));
    const json::Value sink = admin::sink_summary(one.resource, figures);
    object.set("status", status_of(sink));
    if (sink["state"].text() == "failing" && call_.all_rights)
      object.set("status_reason", sink["last_error"]);
    json::Value nodes = json::Value::list();
    for (const json::Value& node : sink["nodes"].items())
      nodes.push(json::Value::object(
          {{"node", node["node"]}, {"status", status_of(node["state"].text() == "standby" ? sink : node)}}));
    object.set("node_status", std::move(nodes));
    if (section_ == Section::connectors) return object;
    json::Value rules = json::Value::list();
    for (const std::string& id : dependent_rules(catalog(), section_, one.id)) rules.push(id);
    object.set("rules", std::move(rules));
    return object;
  }

  ApiServer& api_;
  admin::Context& context_;
  Call call_;
  Section section_ = Section::connectors;
  std::string id_;
};

template <void (BridgeCall::*Handler)()>
void run_bridge_call(ApiServer& api, const Call& call) {
  (BridgeCall(api, call).*Handler)();
}

constexpr Parameter erase_parameters[] = {
    {"force", "boolean", "Discard the backlog"},
    {"also_delete_dep_actions", "boolean", "Also remove it from the rules that use it"},
};

/// Paths and names follow that of the section.
constexpr Endpoint section_routes[] = {
    {.method = "GET",
     .path = "",
     .name = "list",
     .help = "List all",
     .run = run_bridge_call<&BridgeCall::list>,
     .data = "[object]"},
    {.method = "POST",
     .path = "",
     .name = "create",
     .help = "Create one",
     .run = run_bridge_call<&BridgeCall::create>,
     .data = "object",
     .body = "object",
     .status = 201,
     .body_holds = Holds::definitions},
    {.method = "GET",
     .path = "/:id",
     .name = "show",
     .help = "Get one",
     .run = run_bridge_call<&BridgeCall::show>,
     .data = "object"},
    {.method = "PUT",
     .path = "/:id",
     .name = "update",
     .help = "Replace one",
     .run = run_bridge_call<&BridgeCall::update>,
     .data = "object",
     .body = "object",
     .body_holds = Holds::definitions},
    {.method = "DELETE",
     .path = "/:id",
     .name = "delete",
     .help = "Delete one",
     .run = run_bridge_call<&BridgeCall::erase>,
     .query = erase_parameters},
    {.method = "PUT",
     .path = "/:id/enable/:enable",
     .name = "enable",
     .help = "Enable or disable one",
     .run = run_bridge_call<&BridgeCall::enable>},
    {.method = "POST",
     .path = "/:id/start",
     .name = "start",
     .help = "Reconnect now",
     .run = run_bridge_call<&BridgeCall::start>},
    {.method = "GET",
     .path = "/:id/metrics",
     .name = "metrics",
     .help = "Get the metrics of its connector",
     .run = run_bridge_call<&BridgeCall::metrics>,
     .data = "object"},
    {.method = "POST",
     .path = "_probe",
     .name = "probe",
     .help = "Test the connection",
     .run = run_bridge_call<&BridgeCall::probe>,
     .body = "object",
     .body_holds = Holds::definitions},
};

struct BridgeRoutes {
  std::deque<std::string> texts;
  std::vector<Endpoint> rows;

  BridgeRoutes() {
    for (const std::string_view section : rule::emqx5::section_names) {
      for (Endpoint row : section_routes) {
        row.path = texts.emplace_back(fmt::format("/{}{}", section, row.path));
        row.name = texts.emplace_back(fmt::format("v5_{}_{}", section, row.name));
        rows.push_back(row);
      }
    }
  }
};

}  // namespace

std::span<const Endpoint> bridge_routes() {
  static const BridgeRoutes routes;
  return routes.rows;
}

}  // namespace meshmq::rest::v5
