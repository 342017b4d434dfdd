#pragma once
// What may be shown of a setting, as Key::secrecy declares it.

#include <string>
#include <string_view>
#include <vector>

namespace meshmq::config {

/// Whether the value is never shown. An unknown key is secret if it ends like a secret one.
bool is_secret(std::string_view key);
/// Whether only administrators may see this value: it is or may contain a credential.
bool is_sensitive(std::string_view key, std::string_view value);
/// The value for logs: `mask` if it is sensitive or the key is unknown. A URL keeps its scheme and host.
std::string loggable(std::string_view key, std::string_view value, std::string_view mask);

/// The kinds of authentication backend. Their queries and errors are sensitive.
std::vector<std::string> backend_names();
/// The secret and sensitive keys, for the Helm chart and for tests. `**` is any number of levels, or none.
std::vector<std::string> secret_key_patterns();

}  // namespace meshmq::config
