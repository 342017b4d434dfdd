#include "server/settings/options.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstddef>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <string_view>
#include <utility>

#include "config/installed.hpp"

namespace meshmq::server {

namespace {

constexpr Verb verbs[] = {
    {"foreground", Action::foreground, "Run a node in the foreground (for Docker and systemd)"},
    {"console", Action::console, "Run a node in the foreground, at a terminal"},
    {"start", Action::start, "Start a node in the background and wait until it accepts clients"},
    {"stop", Action::stop, "Stop the node that runs in the data directory"},
    {"restart", Action::restart, "Stop the node if it is running, then start it"},
    {"ping", Action::ping, "Check that the node responds"},
    {"pid", Action::pid, "Print the node's process ID"},
    {"version", Action::version, "Print the version"},
    {"check-config", Action::check_config, "Validate the configuration without starting a node"},
    {"init", Action::init, "Write the configuration and certificates of a secure cluster"},
    {"restore", Action::restore, "Verify a backup, and fill an empty data directory from it"},
    {"adopt", Action::adopt, "Assign the data directory of a renamed node to its new node.name"},
    {"downgrade", Action::downgrade,
     "Prepare a stopped node for an earlier version, and name what that cannot use"},
};

/// The first word is neither an option nor a verb.
bool is_no_verb(int argc, const char* const* argv) {
  if (argc < 2 || argv[1][0] == '-') return false;
  return std::none_of(std::begin(verbs), std::end(verbs),
                      [&](const Verb& verb) { return std::string_view(verb.word) == argv[1]; });
}

/// Rewrites `--version` to `version` and `help [COMMAND]` to `[COMMAND] --help`. Empty for anything else.
std::vector<const char*> expand_alias(int argc, const char* const* argv) {
  const std::string_view first = argc < 2 ? "" : argv[1];
  if (first == "--version") return {argv[0], "version"};
  if (first != "help") return {};
  if (argc == 2) return {argv[0], "--help"};
  return {argv[0], argv[2], "--help"};
}

void add_init_options(CLI::App& to, InitOptions& init) {
  to.add_option("--out", init.out, "Directory for the CA, the passwords and a folder for each node")
      ->required();
  CLI::App* task = to.add_option_group("Task")->require_option(1);
  CLI::Option* hosts =
      task->add_option("--hosts", init.hosts, "Addresses or names of a new cluster's nodes, comma-separated")
          ->delimiter(',');
  CLI::Option* add = task->add_option("--add", init.added, "Add folders for these hosts")->delimiter(',');
  task->add_flag("--renew", init.renew, "Renew the certificates of all nodes");
  CLI::Option* devices =
      task->add_option("--devices", init.devices, "Issue client certificates for these user names")
          ->delimiter(',');
  to.add_flag("--rsa", init.rsa, "Use RSA keys, for devices that do not support ECDSA")->needs(hosts);
  to.add_option("--names", init.names, "Other names that clients connect to, such as a load balancer's")
      ->delimiter(',')
      ->excludes(add)
      ->excludes(devices);
  to.add_flag("--in-place", init.in_place, "Run each node from its folder, without installing the files")
      ->needs(hosts);
}

void add_restore_options(CLI::App& to, RestoreOptions& restore) {
  to.add_option("DIR", restore.directory, "The directory that `meshmq_ctl data backup` wrote")->required();
  CLI::Option* check =
      to.add_flag("--check", restore.check, "Only verify the backup, and show what it holds");
  CLI::Option* copy =
      to.add_flag("--copy", restore.copy, "For a restore test: join no cluster, and run no sink or bridge")
          ->excludes(check);
  to.add_option("--from", restore.from, "The node to copy. Default: node.name")->needs(copy);
  to.add_option("--rename", restore.renames, "OLD=NEW for every node of the backup, comma-separated")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->excludes(check)
      ->excludes(copy);
}

bool sets_data_dir(const std::vector<std::string>& settings) {
  return std::any_of(settings.begin(), settings.end(),
                     [](const std::string& setting) { return setting.starts_with("node.data_dir"); });
}

}  // namespace

std::span<const Verb> all_verbs() {
  return verbs;
}

std::variant<Options, ExitStatus> parse_options(int argc, const char* const* argv) {
  if (const auto words = expand_alias(argc, argv); !words.empty())
    return parse_options(static_cast<int>(words.size()), words.data());
  if (is_no_verb(argc, argv)) {
    fmt::print(stderr, "Usage: meshmq {{");
    for (const Verb& verb : verbs) fmt::print(stderr, "{}{}", &verb == verbs ? "" : "|", verb.word);
    fmt::print(stderr, "}}\nunknown command {}; see `meshmq help`\n", argv[1]);
    return ExitStatus{2};
  }
  CLI::App app("MeshMQ, a clustered MQTT broker", "meshmq");
  Options options;
  std::string config_file;
  std::string data_dir;
  std::string ports_file;
  std::string pid_file;
  std::vector<std::string> settings;
  const auto add_options = [&](CLI::App& to) {
    to.add_option("--config", config_file,
                  "Configuration file. Default: the installed one, if there is one. /dev/null selects the "
                  "built-in defaults");
    to.add_option("--data-dir", data_dir, "Directory for persistent data (sets node.data_dir)");
    to.add_option("--set", settings,
                  "Set key=value, overriding the file and the environment; may be repeated")
        ->allow_extra_args(false);
    to.add_option("--ports-file", ports_file,
                  "Write the ports that the node listens on to this file, as JSON")
        ->take_last();
    to.add_option("--pid-file", pid_file, "Write the process ID to this file while the node accepts clients")
        ->take_last();
  };
  app.require_subcommand(1);
  for (const Verb& verb : verbs) {
    CLI::App* sub = app.add_subcommand(verb.word, verb.help);
    verb.action == Action::init ? add_init_options(*sub, options.init) : add_options(*sub);
    if (verb.action == Action::version) sub->add_flag("--verbose", options.verbose, "Also print the commit");
    if (verb.action == Action::restore) add_restore_options(*sub, options.restore);
    if (verb.action == Action::adopt)
      sub->add_flag("--copy", options.copy, "For a restore test: join no cluster, and run no sink or bridge");
    if (verb.action == Action::downgrade)
      sub->add_option("--to", options.downgrade_to, "The earlier version; fail if anything would stop it");
    if (verb.action == Action::check_config) {
      CLI::Option* emqx =
          sub->add_option("--from-emqx", options.from_emqx,
                          "Translate an emqx.conf of EMQ X 4 or EMQX 5 and report the unsupported settings");
      sub->add_option("--from-mosquitto", options.from_mosquitto,
                      "Translate a mosquitto.conf and report the unsupported settings")
          ->excludes(emqx);
    }
    sub->callback([&options, action = verb.action] { options.action = action; });
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return ExitStatus{app.exit(error) == 0 ? 0 : 2};
  }
  if (!config_file.empty()) {
    options.config_file = config_file;
  } else {
    options.config_file = config::installed_file();
    options.named_by_data_dir = !data_dir.empty() || sets_data_dir(settings);
  }
  if (!ports_file.empty()) options.ports_file = ports_file;
  if (!pid_file.empty()) options.pid_file = pid_file;
  if (!data_dir.empty()) options.settings.push_back("node.data_dir=" + data_dir);
  options.settings.insert(options.settings.end(), settings.begin(), settings.end());
  return options;
}

std::vector<std::string> running_options(long pid, const Options& given) {
  std::ifstream file(fmt::format("/proc/{}/cmdline", pid), std::ios::binary);
  std::vector<std::string> words;
  for (std::string word; std::getline(file, word, '\0');) words.push_back(word);
  // The portable archive's dynamic linker comes before the program.
  if (words.size() > 1 && words[1].starts_with('/')) words.erase(words.begin());
  // Program and verb.
  words.erase(words.begin(), words.begin() + std::min<std::ptrdiff_t>(2, std::ssize(words)));
  for (const std::string& setting : given.settings) {
    if (setting.starts_with("node.data_dir=")) continue;
    const auto known = std::find(words.begin(), words.end(), setting);
    if (known > words.begin() && known != words.end()) words.erase(known - 1, known + 1);
    words.insert(words.end(), {"--set", setting});
  }
  for (const auto& [option, path] :
       {std::pair("--ports-file", given.ports_file), std::pair("--pid-file", given.pid_file)}) {
    if (path) words.insert(words.end(), {option, std::filesystem::absolute(*path).string()});
  }
  return words;
}

}  // namespace meshmq::server
