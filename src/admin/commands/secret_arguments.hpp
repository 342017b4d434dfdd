#pragma once
// The arguments of commands that the audit log must not record.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace meshmq::admin {

/// Declared in the command's row.
struct SecretArguments {
  enum class Kind : std::uint8_t {
    hidden,
    password_pair,  ///< `password=...` among other pairs
    settings,       ///< `key=value`
    definitions,    ///< JSON with the config of a resource or the params of actions
    omitted,        ///< bulk data
  };
  Kind kind;
  std::string_view subcommand = {};  ///< empty: all
  /// The command's name is word 0. All later words count too, because an option may shift them.
  std::size_t first_word = 2;
};

std::span<const SecretArguments> secret_arguments_of(std::string_view command);

/// What may be recorded of a setting's value. The table of keys belongs to a higher layer.
using ShowSetting = std::function<std::string(std::string_view key, std::string_view value)>;

/// The command line as it may be recorded. Without `show`, the values of all settings are hidden.
std::string without_secrets(const std::vector<std::string>& words, const ShowSetting& show = {});

}  // namespace meshmq::admin
