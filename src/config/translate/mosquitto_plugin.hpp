#pragma once
// The settings that replace one of mosquitto's authentication plugins.

#include <string>
#include <vector>

#include "config/translate/mosquitto_conf.hpp"
#include "config/translate/mosquitto_listener.hpp"

namespace meshmq::config {

struct PluginSettings {
  std::string obstacle{};  ///< why its listeners must deny all clients; empty: it is translated
  MosquittoSettings settings{};
  std::vector<std::string> backends{};  ///< their names in the chain
  std::vector<std::string> notes{};
  bool is_go_auth = false;  ///< or auth-plug, whose backend works alike
  bool allows_all_topics = false;
};

inline constexpr const char* subscription_check_note =
    "the HTTP service is asked for acc 4 and 1 with the filter of a subscription, not for each "
    "message: if it allows a filter but denies single topics below it, those denials are not enforced";

/// The plugin is recognized by the name of its file.
PluginSettings translate_plugin(const MosquittoConf& conf, const MosquittoLine& plugin, const ReadText& read);
PluginSettings translate_auth_plug(const MosquittoOptions& options);
PluginSettings translate_go_auth(const MosquittoOptions& options);

}  // namespace meshmq::config
