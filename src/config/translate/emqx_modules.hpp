#pragma once
// EMQ X 4's data/loaded_modules: the keys of a module that is not loaded have no effect there.

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "config/source/emqx_settings.hpp"

namespace meshmq::config {

/// The terms `{name, true}.`, `{name, false}.` and `name.` of loaded_plugins or loaded_modules, in order.
std::vector<std::pair<std::string, bool>> parse_load_list(std::string_view text);

/// Switches off what `list`, the text of the file that `setting` names, does not load. Without a text,
/// reports where that leaves the ACL in doubt.
void apply_loaded_modules(const Setting& setting, const std::optional<std::string>& list,
                          EmqxSettings& settings);

}  // namespace meshmq::config
