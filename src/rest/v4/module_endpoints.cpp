// EMQ X's modules and plugins, of every node: see `meshmq_ctl modules`.

#include "admin/commands/modules.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

Json parts_json(const std::vector<admin::ModuleInfo>& parts) {
  return Json::array(parts, [](const admin::ModuleInfo& part) { return part.json(); });
}

/// `_bare`: without the node around them.
void report_modules(ApiServer& api, const Question& question, Now, const ReportDone& done) {
  const bool modules = question.name == "modules";
  const Json parts =
      parts_json(modules ? admin::modules_of(api.context()) : admin::plugins_of(api.context()));
  if (question.params.contains("_bare")) return done(Report::one(parts));
  done(Report::one(Json::object({{"node", api.context().name}, {question.name, parts}})));
}

void list_modules(ApiServer& api, const Call& call) {
  answer_rows_of_all(api, call, {"modules"});
}
void list_modules_of_node(ApiServer& api, const Call& call) {
  answer_of_node(api, call, {"modules", {{"_bare", "1"}}});
}
void list_plugins(ApiServer& api, const Call& call) {
  answer_rows_of_all(api, call, {"plugins"});
}
void list_plugins_of_node(ApiServer& api, const Call& call) {
  answer_of_node(api, call, {"plugins", {{"_bare", "1"}}});
}

/// `load` or `unload` on all nodes, those that are away included.
void switch_module(ApiServer& api, const Call& call, std::string_view word) {
  if (const std::string obstacle = admin::module_obstacle(call.get("module"), word); !obstacle.empty())
    return call.fail(Code::bad_parameter, obstacle);
  if (api.context().configuration == nullptr)
    return call.fail(Code::unknown, "this node has no configuration");
  admin::change_config(api.context(), admin::module_change(call.get("module"), word == "load"), true,
                       call.now, [call](const std::vector<admin::ConfigChange>& changes) {
                         for (const admin::ConfigChange& change : changes) {
                           if (change.result == admin::ConfigResult::refused)
                             return call.fail(Code::bad_parameter, change.node + ": " + change.message);
                         }
                         call.ok();
                       });
}
void load_module(ApiServer& api, const Call& call) {
  switch_module(api, call, "load");
}
void unload_module(ApiServer& api, const Call& call) {
  switch_module(api, call, "unload");
}

void module_command(ApiServer& api, const Call& call, const std::string& word) {
  answer_command(api, call, std::string(call.get("node")),
                 {"modules", word, std::string(call.get("module"))});
}
void refuse_plugin(ApiServer& api, const Call& call, const std::string& word) {
  answer_command(api, call, std::string(call.get("node")),
                 {"plugins", word, std::string(call.get("plugin"))});
}
void load_plugin(ApiServer& api, const Call& call) {
  refuse_plugin(api, call, "load");
}
void unload_plugin(ApiServer& api, const Call& call) {
  refuse_plugin(api, call, "unload");
}
void reload_plugin(ApiServer& api, const Call& call) {
  refuse_plugin(api, call, "reload");
}
void load_module_on_node(ApiServer& api, const Call& call) {
  module_command(api, call, "load");
}
void unload_module_on_node(ApiServer& api, const Call& call) {
  module_command(api, call, "unload");
}
void reload_module_on_node(ApiServer& api, const Call& call) {
  module_command(api, call, "reload");
}

constexpr Endpoint module_rows[] = {
    {.method = "GET",
     .path = "/modules",
     .name = "list_all_modules",
     .help = "List modules and their state on all nodes",
     .run = list_modules,
     .data = "[NodeModules]"},
    {.method = "GET",
     .path = "/nodes/:node/modules",
     .name = "list_node_modules",
     .help = "List modules and their state on one node",
     .run = list_modules_of_node,
     .data = "[Module]"},
    {.method = "PUT",
     .path = "/modules/:module/load",
     .name = "load_module",
     .help = "Enable a module on all nodes (sets its key to on)",
     .run = load_module},
    {.method = "PUT",
     .path = "/modules/:module/unload",
     .name = "unload_module",
     .help = "Disable a module on all nodes",
     .run = unload_module},
    {.method = "PUT",
     .path = "/nodes/:node/modules/:module/load",
     .name = "load_node_module",
     .help = "Enable a module on one node",
     .run = load_module_on_node},
    {.method = "PUT",
     .path = "/nodes/:node/modules/:module/unload",
     .name = "unload_node_module",
     .help = "Disable a module on one node",
     .run = unload_module_on_node},
    {.method = "PUT",
     .path = "/nodes/:node/modules/:module/reload",
     .name = "reload_node_module",
     .help = "Reload a module; emqx_mod_acl_internal reloads the ACL file",
     .run = reload_module_on_node},
    {.method = "GET",
     .path = "/plugins",
     .name = "list_all_plugins",
     .help = "List the EMQ X plugins whose features are built in, on all nodes",
     .run = list_plugins,
     .data = "[NodePlugins]"},
    {.method = "GET",
     .path = "/nodes/:node/plugins",
     .name = "list_node_plugins",
     .help = "List the EMQ X plugins whose features are built in, on one node",
     .run = list_plugins_of_node,
     .data = "[Module]"},
    {.method = "PUT",
     .path = "/nodes/:node/plugins/:plugin/load",
     .name = "load_node_plugin",
     .help = "For compatibility; always fails, because plugins are built in",
     .run = load_plugin},
    {.method = "PUT",
     .path = "/nodes/:node/plugins/:plugin/unload",
     .name = "unload_node_plugin",
     .help = "For compatibility; always fails, because plugins are built in",
     .run = unload_plugin},
    {.method = "PUT",
     .path = "/nodes/:node/plugins/:plugin/reload",
     .name = "reload_node_plugin",
     .help = "For compatibility; always fails, because plugins are built in",
     .run = reload_plugin},
};

constexpr Reporter module_reports[] = {{"modules", report_modules}, {"plugins", report_modules}};

}  // namespace

std::span<const Endpoint> module_endpoints() {
  return module_rows;
}
std::span<const Reporter> module_reporters() {
  return module_reports;
}

}  // namespace meshmq::rest
