#pragma once
// Settings of EMQ X 4.3 in our words, from its files or from variables EMQX_...

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/source/source.hpp"

namespace meshmq::config {

/// A setting that does nothing here, and why.
struct LeftOut {
  Setting setting;
  std::string why;
};

struct EmqxSettings {
  std::vector<Setting> taken;
  /// What decided there who comes in and cannot do so here, a line each. `taken` shuts these doors.
  std::vector<std::string> lockout;
  std::vector<LeftOut> left_out;  ///< what means nothing here comes last
};

/// `settings`: each key once. `plugins`: those that are loaded there; keys of others say that they are, too.
EmqxSettings take_emqx_settings(std::span<const Setting> settings, std::span<const std::string> plugins);

/// What variables EMQX_... of a container or a service say. Those that have no effect are one warning.
Source read_emqx_environment(std::span<const std::pair<std::string, std::string>> variables);

/// Settings in braces: a file of EMQX 5.
bool has_blocks(std::string_view text);

/// The key that NAME__OF__A__VARIABLE stands for.
std::string key_of_words(std::string_view words);

}  // namespace meshmq::config
