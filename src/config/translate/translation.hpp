#pragma once
// Translates the configurations of other brokers.

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace meshmq::config {

/// Each line of `notes` and `errors` begins with a position in the other broker's file.
struct Translation {
  std::string text;  ///< a MeshMQ configuration file
  /// Access restrictions that could not be translated. `text` denies that access unless the line says
  /// otherwise.
  std::vector<std::string> dangers;
  std::vector<std::string> notes;   ///< settings with no equivalent, or with a different meaning
  std::vector<std::string> errors;  ///< input that is invalid for that broker
};

/// Disables the dashboard, which is on by default, for a configuration that had none.
inline constexpr std::string_view no_dashboard =
    "## Uncomment the next line to enable the dashboard and the API on localhost.\n#dashboard.listener.http "
    "= 127.0.0.1:18083\n";

/// Reads the configuration file and the files that it includes.
using ReadText = std::function<Result<std::string>(const std::string& path)>;

/// Translates an `emqx.conf` of EMQ X 4.3 and its includes. Keys keep their names; those without effect here
/// are omitted, each with a note.
Translation translate_emqx(const std::string& path, const ReadText& read);

/// Properties of the host that affect mosquitto's behaviour.
struct Machine {
  bool ipv6 = true;
  bool localhost_ipv6 = true;  ///< whether `localhost` is ::1, too
};

/// A `mosquitto.conf` of mosquitto 2.
Translation translate_mosquitto(const std::string& path, const ReadText& read, const Machine& machine = {});

}  // namespace meshmq::config
