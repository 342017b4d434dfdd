#pragma once
// The command line of `meshmq`.

#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

namespace meshmq::server {

enum class Action {
  foreground,
  console,
  start,
  stop,
  restart,
  ping,
  pid,
  version,
  check_config,
  init,
  restore,
  adopt,
  downgrade
};

/// A word of the command line.
struct Verb {
  const char* word;
  Action action;
  const char* help;
};
std::span<const Verb> all_verbs();

struct InitOptions {
  std::string out;
  std::vector<std::string> hosts;    ///< of a new cluster
  std::vector<std::string> added;    ///< hosts that join an existing one
  std::vector<std::string> names;    ///< under which clients also reach the nodes
  std::vector<std::string> devices;  ///< that get a client certificate
  bool rsa = false;
  bool renew = false;
  bool in_place = false;
};

struct RestoreOptions {
  std::string directory;
  bool check = false;
  bool copy = false;
  std::optional<std::string> from;   ///< the node whose copy this one becomes
  std::vector<std::string> renames;  ///< OLD=NEW
};

struct Options {
  Action action = Action::foreground;
  std::optional<std::string> config_file;
  bool named_by_data_dir =
      false;  ///< without --config: a running node may use another file than `config_file`
  std::vector<std::string> settings;  ///< --set and --data-dir, as key=value
  std::optional<std::string> ports_file;
  std::optional<std::string> pid_file;
  /// check-config: configurations of other brokers, to be translated.
  std::optional<std::string> from_emqx;
  std::optional<std::string> from_mosquitto;
  bool verbose = false;  ///< version: also the commit
  bool copy = false;     ///< adopt: the original may be running
  std::optional<std::string> downgrade_to;
  InitOptions init{};
  RestoreOptions restore{};
};

/// The program is to end at once: help was asked for and printed, or the arguments are wrong.
struct ExitStatus {
  int code = 0;
};

std::variant<Options, ExitStatus> parse_options(int argc, const char* const* argv);

/// The options with which that MeshMQ process was started, followed by those given now. Its paths are
/// relative to its own directory.
std::vector<std::string> running_options(long pid, const Options& given);

}  // namespace meshmq::server
