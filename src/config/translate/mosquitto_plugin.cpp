#include "config/translate/mosquitto_plugin.hpp"

#include "config/translate/mosquitto_bundled.hpp"

namespace meshmq::config {

namespace {

PluginSettings translate_dynamic_security(const MosquittoLine& plugin, const MosquittoOptions& options,
                                          const ReadText& read) {
  const std::string file = options.value("config_file");
  if (file.empty()) return {.obstacle = "plugin_opt_config_file is not set"};
  PluginSettings result{.settings = {{"auth.dynsec.enable", "true"}, {"auth.dynsec.bootstrap_file", file}},
                        .backends = {"dynsec"}};
  result.notes.push_back(
      file + " is loaded once into an empty cluster, and is never written (docs/secure/dynamic-security.md)");
  // Only mosquitto 2.1 has these words.
  const std::string text = read(file).value_or("");
  const auto has = [&](const char* member) { return text.find(member) != std::string::npos; };
  if (plugin.word == "plugin_load" || plugin.word == "global_plugin" || has("\"changeIndex\"") ||
      has("\"encoded_password\"")) {
    result.settings.emplace_back("auth.dynsec.strict_wildcards", "true");
  } else {
    result.notes.emplace_back("if it is from mosquitto 2.1, set auth.dynsec.strict_wildcards = true");
  }
  result.notes.emplace_back(
      "if its roles use %c or %u as in mosquitto 2.1, set auth.dynsec.placeholders = true");
  if (options.find("password_init_file") != nullptr)
    result.notes.emplace_back(
        "plugin_opt_password_init_file is not read: create a missing file with `mosquitto_ctrl dynsec init`");
  return result;
}

}  // namespace

PluginSettings translate_plugin(const MosquittoConf& conf, const MosquittoLine& plugin,
                                const ReadText& read) {
  if (plugin.word == "password_file" || plugin.word == "acl_file")
    return {.obstacle =
                "mosquitto consults this global file before the listener's plugins; load the plugin "
                "with `global_plugin`, or remove the file"};
  const auto found = conf.plugin_options.find(plugin.origin);
  const MosquittoOptions options = found == conf.plugin_options.end() ? MosquittoOptions() : found->second;
  const std::string file = plugin.value.substr(plugin.value.find_last_of("/\\") + 1);
  if (file.find("dynamic_security") != std::string::npos)
    return translate_dynamic_security(plugin, options, read);
  if (file.find("go-auth") != std::string::npos) return translate_go_auth(options);
  if (file.find("auth-plug.") != std::string::npos) return translate_auth_plug(options);
  if (const std::string word(file_option_of(plugin)); !word.empty())
    return {.obstacle = "it needs plugin_opt_" + word +
                        ", must be the listener's only such file, and must follow all other access plugins"};
  return {.obstacle = "the plugin controlled authentication or authorization and is not supported"};
}

}  // namespace meshmq::config
