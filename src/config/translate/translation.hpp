#pragma once
// Configurations of other brokers in MeshMQ's words.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace meshmq::config {

/// What came of it. Lines of `notes` and `errors` begin with the place in the other broker's file.
struct Translation {
  std::string text;  ///< a configuration file of ours
  /// Who would come in here and could not there. `text` keeps him out, too, unless the line says otherwise.
  std::vector<std::string> dangers;
  std::vector<std::string> notes;   ///< what has no counterpart, or another one than the words suggest
  std::vector<std::string> errors;  ///< what is no configuration of that broker
};

/// For a configuration that opened none: a node has one by default.
inline constexpr std::string_view no_dashboard =
    "## Uncomment the next line to enable the dashboard and the API on localhost.\n#dashboard.listener.http "
    "= 127.0.0.1:18083\n";

/// How files are read: that of the configuration, and those it includes.
using ReadText = std::function<Result<std::string>(const std::string& path)>;

/// An `emqx.conf` of EMQ X 4.3 with the files that it includes. Its keys are ours; those that mean nothing
/// here are left out, each with a note.
Translation translate_emqx(const std::string& path, const ReadText& read);

/// What mosquitto finds out of the machine it runs on.
struct Machine {
  bool ipv6 = true;
  bool localhost_ipv6 = true;  ///< whether `localhost` is ::1, too
};

/// A `mosquitto.conf` of mosquitto 2.
Translation translate_mosquitto(const std::string& path, const ReadText& read, const Machine& machine = {});

}  // namespace meshmq::config
