#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <filesystem>
#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "config/schema/schema.hpp"
#include "config/schema/secrecy.hpp"
#include "config/source/emqx_backends.hpp"
#include "config/source/emqx_settings.hpp"
#include "config/source/source.hpp"
#include "config/translate/emqx_modules.hpp"
#include "config/translate/translation.hpp"

namespace meshmq::config {

namespace {

constexpr std::size_t include_depth_max = 8;
constexpr std::string_view include_word = "include";

/// The plugins that EMQ X loads by default; their files contain keys that MeshMQ supports.
constexpr std::string_view plugins_by_default[] = {"emqx_management", "emqx_dashboard", "emqx_retainer"};

/// What holds in 4.3 where its file says nothing, and something else here.
constexpr std::pair<std::string_view, std::string_view> other_defaults[] = {
    {"allow_anonymous", "false"}, {"acl_nomatch", "deny"}, {"mqtt.strict_mode", "false"}};

/// What packages of EMQ X write for these in its files.
constexpr std::pair<std::string_view, std::string_view> places[] = {{"{{ platform_etc_dir }}", "etc"},
                                                                    {"{{ platform_data_dir }}", "data"},
                                                                    {"{{ platform_log_dir }}", "log"}};

/// Some of its files have no blocks, but all have other keys.
bool is_of_emqx_5(std::string_view text) {
  constexpr std::string_view groups[] = {"listeners.",           "authentication", "authorization",
                                         "dashboard.listeners.", "log.console.",   "log.file."};
  const Source source = parse_file(text, "");
  return has_blocks(text) ||
         std::any_of(source.settings.begin(), source.settings.end(), [&](const Setting& setting) {
           return std::any_of(std::begin(groups), std::end(groups),
                              [&](std::string_view group) { return setting.key.starts_with(group); });
         });
}

/// EMQ X reads a value to the end of its line, `#` included. Other types than text cannot hold one, so there
/// it is still taken for a comment.
std::string with_literal_value(std::string_view line) {
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos || line.find('#') < equals || line.find('#') == std::string_view::npos)
    return std::string(line);
  const std::string_view name = trim(line.substr(0, equals));
  const Key* key = find_key(name);
  const bool is_text =
      key == nullptr ? name.starts_with("auth.http.header.") || name.starts_with("auth.jwt.verify_claims.")
                     : is_free_text(key->type) || key->type == Type::topic_filter || is_secret(name);
  return is_text ? fmt::format("{} :{}", name, line.substr(equals)) : std::string(line);
}

class EmqxTranslator {
 public:
  explicit EmqxTranslator(const ReadText& read) : read_(read) {}

  Translation run(const std::string& path) {
    file(path, 0);
    if (newer_) return of_emqx_5(path);
    const std::vector<std::string> plugins = loaded_plugins(path);
    plugin_files(path, plugins);
    // The last of duplicates wins there as here; each is written once.
    std::vector<Setting> settings;
    for (const Setting& setting : settings_) {
      if (last_.at(setting.key) == &setting) settings.push_back(located(path, setting));
    }
    EmqxSettings found = take_emqx_settings(settings, plugins);
    if (const auto list = last_.find("modules.loaded_file"); list != last_.end()) {
      const auto place = readable(path, without_places(list->second->value));
      apply_loaded_modules(*list->second, place ? std::optional(read_(*place).value_or("")) : std::nullopt,
                           found);
    }
    for (std::string& line : leftover_samples(found.taken)) found.lockout.push_back(std::move(line));
    write(path, std::move(found));
    return std::move(result_);
  }

 private:
  void file(const std::string& path, std::size_t depth) {
    const auto text = read_(path);
    if (!text) return result_.errors.push_back(text.error().message);
    std::string_view plain = *text;
    constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
    if (plain.starts_with(byte_order_mark)) plain.remove_prefix(byte_order_mark.size());
    newer_ = newer_ || is_of_emqx_5(plain);
    lines(path, plain, depth);
  }

  void lines(const std::string& path, std::string_view text, std::size_t depth) {
    std::string plain;
    for (std::string_view rest = text; !rest.empty();) {
      const std::size_t end = std::min(rest.find('\n'), rest.size());
      const std::string_view line = rest.substr(0, end);
      rest.remove_prefix(std::min(end + 1, rest.size()));
      // Lines keep their numbers.
      if (!include(line, path, depth)) plain.append(with_literal_value(line));
      plain += '\n';
    }
    Source source = parse_file(plain, path);
    for (std::string& error : source.errors) result_.errors.push_back(std::move(error));
    for (Setting& setting : source.settings) {
      settings_.push_back(std::move(setting));
      last_[settings_.back().key] = &settings_.back();
    }
  }

  /// Each plugin that is loaded has a file of its own, which counts as the others do.
  void plugin_files(const std::string& path, const std::vector<std::string>& plugins) {
    const bool named = last_.contains("plugins.etc_dir");
    const std::string directory = named ? without_places(last_.at("plugins.etc_dir")->value) : "etc/plugins";
    for (const std::string& plugin : plugins) {
      const bool is_backend = !backend_of_plugin(plugin).empty() || plugin == "emqx_exhook";
      if (!named && !is_backend && plugin != "emqx_bridge_mqtt") continue;
      const std::filesystem::path name = std::filesystem::path(directory) / (plugin + ".conf");
      const auto place = readable(path, name);
      if (place) {
        file(*place, 0);
      } else if (is_default(plugin) || is_backend) {
        result_.notes.push_back(fmt::format("{}: cannot read {}, which may contain further settings", path,
                                            name.lexically_normal().string()));
      }
    }
  }

  std::vector<std::string> loaded_plugins(const std::string& path) {
    const auto list = last_.find("plugins.loaded_file");
    if (list == last_.end()) return {std::begin(plugins_by_default), std::end(plugins_by_default)};
    const std::string name = without_places(list->second->value);
    if (const auto place = readable(path, name)) return plugins_in(read_(*place).value_or(""));
    std::vector<std::string> plugins(std::begin(plugins_by_default), std::end(plugins_by_default));
    plugins.push_back(fmt::format("the plugins listed in {} (which cannot be read)", name));
    return plugins;
  }

  /// `{emqx_dashboard, true}.` or `emqx_dashboard.`
  static std::vector<std::string> plugins_in(std::string_view text) {
    std::vector<std::string> names;
    for (auto& [name, is_loaded] : parse_load_list(text)) {
      if (is_loaded) names.push_back(std::move(name));
    }
    return names;
  }

  static bool is_default(std::string_view plugin) {
    return std::find(std::begin(plugins_by_default), std::end(plugins_by_default), plugin) !=
           std::end(plugins_by_default);
  }

  static std::string without_places(std::string text) {
    for (const auto& [place, directory] : places) {
      if (const std::size_t at = text.find(place); at != std::string::npos)
        text.replace(at, place.size(), directory);
    }
    return text;
  }

  /// Its files are found from wherever the node starts.
  Setting located(const std::string& path, Setting setting) const {
    setting.value = without_places(std::move(setting.value));
    const bool names_file =
        setting.key.ends_with("file") || setting.key == "psk.file.path" || setting.key == "auth.jwt.pubkey";
    if (!names_file || setting.key.starts_with("log.")) return setting;
    if (const auto place = readable(path, setting.value))
      setting.value = std::filesystem::absolute(*place).string();
    return setting;
  }

  /// Relative names are below the directory in which `etc` is. A copy of `etc` may be anywhere: then what it
  /// held is beside the file.
  std::optional<std::string> readable(const std::string& from, const std::filesystem::path& name) const {
    const std::filesystem::path here = std::filesystem::path(from).parent_path();
    const std::filesystem::path folder = name.parent_path().filename();
    for (const auto& place :
         {here.parent_path() / name, here / name, here / folder / name.filename(), here / name.filename()}) {
      if (const std::string text = place.lexically_normal().string(); read_(text)) return text;
    }
    return std::nullopt;
  }

  bool include(std::string_view line, const std::string& from, std::size_t depth) {
    const std::size_t begin = std::min(line.find_first_not_of(" \t"), line.size());
    line.remove_prefix(begin);
    if (!line.starts_with(include_word) || line.size() == include_word.size()) return false;
    if (line[include_word.size()] != ' ' && line[include_word.size()] != '\t') return false;
    line.remove_prefix(include_word.size());
    constexpr std::string_view around = " \t\r\"'";
    const std::size_t first = line.find_first_not_of(around);
    if (first == std::string_view::npos) return false;
    const std::filesystem::path name(line.substr(first, line.find_last_not_of(around) - first + 1));
    const std::filesystem::path beside = std::filesystem::path(from).parent_path() / name.filename();
    if (depth == include_depth_max) {
      result_.errors.push_back(fmt::format("{}: includes are nested {} levels deep", from, depth));
    } else {
      file(name.is_absolute() ? name.string() : beside.string(), depth + 1);
    }
    return true;
  }

  void write(const std::string& path, EmqxSettings found) {
    result_.dangers = std::move(found.lockout);
    result_.text = fmt::format("## Translated from {} (EMQ X 4.3).\n", path);
    for (const std::string& danger : result_.dangers) result_.text += fmt::format("## !!!! {}\n", danger);
    const auto is_dashboard = [](const Setting& setting) { return setting.key == "dashboard.listener.http"; };
    if (std::none_of(found.taken.begin(), found.taken.end(), is_dashboard)) result_.text += no_dashboard;
    result_.text += '\n';
    for (const Setting& setting : found.taken) {
      // An unreadable part of the configuration may have disabled it.
      const bool doubtful = !result_.errors.empty() && setting.key.ends_with("allow_anonymous");
      line(setting.key, doubtful ? "false" : setting.value);
    }
    for (const auto& [key, value] : other_defaults) {
      const auto is_key = [key = key](const Setting& setting) { return setting.key == key; };
      if (std::none_of(found.taken.begin(), found.taken.end(), is_key)) line(key, value);
    }
    for (const Setting& implied : implied_by_files(found.taken)) {
      line(implied.key, implied.value);
      result_.notes.push_back(
          fmt::format("{}: {} = {} is EMQ X's default; remove the line to verify the server's certificate",
                      path, implied.key, implied.value));
    }
    for (const LeftOut& one : found.left_out) {
      result_.notes.push_back(fmt::format("{}: {} = {} {}", one.setting.origin, one.setting.key,
                                          is_secret(one.setting.key) ? "***" : one.setting.value, one.why));
    }
  }

  void line(std::string_view key, std::string_view value) { result_.text += format_line(key, value); }

  /// The result denies access, in case it is used despite the error.
  static Translation of_emqx_5(const std::string& path) {
    return {
        .text = "allow_anonymous = false\n",
        .dangers = {},
        .notes = {},
        .errors = {path + ": this is an EMQX 5 configuration file; it cannot be mixed with EMQ X 4 files: "
                          "see docs/migrate/emqx5.md"}};
  }

  const ReadText& read_;
  Translation result_;
  std::deque<Setting> settings_;
  std::map<std::string, const Setting*> last_;
  bool newer_ = false;  ///< EMQX 5
};

}  // namespace

Translation translate_emqx(const std::string& path, const ReadText& read) {
  return EmqxTranslator(read).run(path);
}

}  // namespace meshmq::config
