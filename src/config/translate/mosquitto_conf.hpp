#pragma once
// A mosquitto.conf as mosquitto 2 reads it.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "config/translate/translation.hpp"

namespace meshmq::config {

/// A line that says something. A flag is `true` or `false`, whatever was written.
struct MosquittoLine {
  std::string origin;
  std::string word;
  std::string value;

  /// For people.
  std::string text() const { return origin + ": " + word + (value.empty() ? "" : " ") + value; }
};

/// By word; of several the last counts.
class MosquittoOptions {
 public:
  void set(const MosquittoLine& line) { lines_[line.word] = line; }
  const MosquittoLine* find(std::string_view word) const {
    const auto line = lines_.find(word);
    return line == lines_.end() ? nullptr : &line->second;
  }
  bool says(std::string_view word) const {
    const MosquittoLine* line = find(word);
    return line != nullptr && line->value == "true";
  }
  std::string value(std::string_view word) const {
    const MosquittoLine* line = find(word);
    return line == nullptr ? std::string() : line->value;
  }
  const std::map<std::string, MosquittoLine, std::less<>>& all() const { return lines_; }
  bool empty() const { return lines_.empty(); }

 private:
  std::map<std::string, MosquittoLine, std::less<>> lines_;
};

struct MosquittoListener {
  MosquittoLine line;  ///< `listener` or `port`
  std::string port;
  std::string host;            ///< empty: all addresses
  std::string unix_path;       ///< instead of both
  MosquittoOptions options{};  ///< its own, and those of access with per_listener_settings
  std::vector<MosquittoLine> plugins{};
};

struct MosquittoBridge {
  MosquittoLine line;                  ///< `connection`
  std::vector<MosquittoLine> lines{};  ///< with their values as written, comments included
};

struct MosquittoConf {
  MosquittoOptions options;   ///< of the whole broker
  bool per_listener = false;  ///< access is set per listener, not by `options`
  bool needs_2_1 = false;     ///< it has an option or a plugin that mosquitto 2.0 lacks
  std::vector<MosquittoLine> plugins;
  /// By the origin of the plugin's line. Their words lack `auth_opt_` and `plugin_opt_`.
  std::map<std::string, MosquittoOptions> plugin_options;
  std::vector<MosquittoListener> listeners;  ///< none: this machine only
  std::vector<MosquittoLine> logs;           ///< log_dest, log_type
  std::vector<MosquittoBridge> bridges;
  std::vector<MosquittoLine> unknown;
  std::vector<std::string> errors;  ///< what mosquitto would not start with, and what cannot be read
};

/// Copies the global options of access to each listener.
void set_access_per_listener(MosquittoConf& conf);
MosquittoConf read_mosquitto(const std::string& path, const ReadText& read);

}  // namespace meshmq::config
