#pragma once
// Translates settings of EMQ X 4.3, from its files or from EMQX_... variables.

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
  /// Access restrictions that MeshMQ cannot apply, one line each. `taken` denies access in their place.
  std::vector<std::string> lockout;
  std::vector<LeftOut> left_out;  ///< irrelevant settings come last
};

/// `settings`: each key once. `plugins`: those loaded in EMQ X; a key of another plugin implies that it is
/// loaded too.
EmqxSettings take_emqx_settings(std::span<const Setting> settings, std::span<const std::string> plugins);

/// Reads the EMQX_... environment variables. Those without effect are reported in a single warning.
Source read_emqx_environment(std::span<const std::pair<std::string, std::string>> variables);

/// Whether the text has blocks in braces, as a file of EMQX 5 does.
bool has_blocks(std::string_view text);

/// The key that NAME__OF__A__VARIABLE stands for.
std::string key_of_words(std::string_view words);

}  // namespace meshmq::config
