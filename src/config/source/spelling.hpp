#pragma once
// YAML tools (Helm, Ansible) read `on` and `off` as booleans and write them back as `true` and `false`.

#include <string_view>

namespace meshmq::config {

/// `on` or `off` in place of `true` or `false` if that is what the key takes; otherwise `value` itself.
/// Applied where settings are read, so that the rest of the program sees one spelling.
std::string_view canonical_spelling(std::string_view key, std::string_view value);

}  // namespace meshmq::config
