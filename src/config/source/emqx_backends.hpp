#pragma once
// The plugins of EMQ X 4.3 that are backends here. Their keys are the same; what goes unsaid is not.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/source/source.hpp"

namespace meshmq::config {

/// `pgsql` for `auth.pgsql.server`; empty if the key is of no backend.
std::string_view backend_of_key(std::string_view key);
/// `pgsql` for `emqx_auth_pgsql`; empty if the plugin is no backend.
std::string_view backend_of_plugin(std::string_view plugin);

/// Whether the settings give the backend something to ask.
bool sets_up(std::span<const Setting> settings, std::string_view backend);

/// What holds in 4.3 where these settings are silent, and would not hold here.
std::vector<Setting> implied_backend_settings(std::span<const Setting> settings);
/// The same for a translated file, whose reader is told: EMQ X does not verify the server of a key set
/// either.
std::vector<Setting> implied_by_files(std::span<const Setting> settings);
/// A line for each sample of EMQ X's plugin files that is still set. EMQ X ignored its failures; here they
/// refuse clients.
std::vector<std::string> leftover_samples(std::span<const Setting> settings);
/// The settings with the HTTP keys of EMQ X 4.0 to 4.2 under the names of 4.3, unless those are set too.
std::vector<Setting> with_current_http_keys(std::span<const Setting> settings);
/// What the files in 4.3's container image add to the backends of these settings.
std::vector<Setting> shipped_backend_settings(std::span<const Setting> settings);

/// Completes auth_order and acl_order by the order in which the plugins are loaded.
void add_plugin_order(std::vector<Setting>& settings, std::span<const std::string> plugins);

}  // namespace meshmq::config
