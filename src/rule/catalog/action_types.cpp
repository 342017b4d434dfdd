#include "rule/catalog/action_types.hpp"

#include "rule/actions/registry.hpp"
#include "rule/actions/republish.hpp"
#include "rule/catalog/web_hook_event.hpp"

namespace meshmq::rule {

const std::vector<KnownAction>& known_actions() {
  static const std::vector<ActionType> built_in = {
      {.name = "inspect", .title = "Inspect", .description = "Write the rule's result to the log"},
      {.name = "do_nothing", .title = "Do nothing", .description = "Only count the rule's result"},
      {.name = shared_action,
       .title = "Shared action",
       .description = "Run an action that is defined once for several rules",
       .params = {
           {.name = shared_action_param, .description = "ID of the shared action", .required = true}}}};
  static const std::vector<KnownAction> all = [] {
    std::vector<KnownAction> actions = {{&Republish::type(Dialect::v4), nullptr}};
    for (const ActionType& type : built_in) actions.push_back({&type, nullptr});
    for (const ResourceType& resource : resource_types()) {
      for (const ActionType& type : resource.actions) actions.push_back({&type, &resource});
      if (resource.name == "web_hook") actions.push_back({&web_hook_event_type(), &resource});
    }
    return actions;
  }();
  return all;
}

const KnownAction* find_known_action(std::string_view name) {
  if (name == "console") name = "inspect";  // as EMQX 5 calls it
  for (const KnownAction& action : known_actions()) {
    if (action.type->name == name) return &action;
  }
  return nullptr;
}

}  // namespace meshmq::rule
