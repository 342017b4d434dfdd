#pragma once
// What mosquitto 2.1 bundles, other than dynamic security.

#include "config/translate/mosquitto_conf.hpp"

namespace meshmq::config {

/// Replaces the plugins for password and ACL files by the options of 2.0 where those mean the same, and
/// removes the plugins and listeners that have no part in MQTT access.
void resolve_bundled(MosquittoConf& conf, std::vector<std::string>& notes);
/// `password_file` or `acl_file` if the plugin reads such a file; otherwise empty.
std::string_view file_option_of(const MosquittoLine& plugin);

}  // namespace meshmq::config
