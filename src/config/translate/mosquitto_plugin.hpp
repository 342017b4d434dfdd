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
  bool is_go_auth = false;
  bool allows_all_topics = false;
};

/// The plugin is recognized by the name of its file.
PluginSettings translate_plugin(const MosquittoConf& conf, const MosquittoLine& plugin, const ReadText& read);
PluginSettings translate_go_auth(const MosquittoOptions& options);

}  // namespace meshmq::config
