#include <fmt/format.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <utility>

#include "admin/commands/command_table.hpp"
#include "base/printable.hpp"
#include "base/read_all.hpp"
#include "config/installed.hpp"
#include "config/load.hpp"
#include "config/run_file.hpp"
#include "config/source/source.hpp"
#include "ctl/ctl.hpp"
#include "ctl/help.hpp"

namespace meshmq::ctl {

namespace {

struct Arguments {
  std::string config_file;
  std::string data_dir;
  std::string node;
  std::string cookie;
  bool json = false;
  bool table = false;
};

void complain(const std::string& line) {
  std::fprintf(stderr, "%s\n", line.c_str());
}

CtlRequest to_running(const config::RunFile& file) {
  return {.target = {.node = file.node,
                     .cookie = file.cookie,
                     .ipv6 = file.ipv6,
                     .epmd_port = file.epmd_port,
                     .epmd = file.epmd,
                     .dist_port = file.dist_port,
                     .here = true,
                     .port_here = file.dist_port,
                     .local = {file.local_port, file.local_key}},
          .tls_file = file.tls_file};
}

CtlRequest to_configured(const config::Config& config) {
  const config::Mesh& mesh = config.mesh;
  return {.target = {.node = config.node.name,
                     .cookie = mesh.cookie,
                     .ipv6 = mesh.ipv6(),
                     .epmd_port = mesh.epmd_port,
                     .epmd = mesh.epmd,
                     .dist_port = mesh.dist_listen_min,
                     .previous_cookie = mesh.previous_cookie,
                     .allow_plaintext = mesh.allow_plaintext},
          .tls_file = mesh.tls_file()};
}

/// The node of a data directory says itself how it is reached, unless the configuration is that of another
/// one.
CtlRequest to_own(const config::Loaded& loaded, const std::string& cookie) {
  CtlRequest request = to_configured(loaded.config);
  request.target.here = true;
  const auto file = config::RunFile::read(loaded.config.data_dir);
  if (!file) {
    if (file.error().code != Errc::not_found) request.note = file.error().message;
    return request;
  }
  const bool is_named = loaded.merged.settings.contains("node.name");
  if (is_named && file->node != loaded.config.node.name) return request;
  request = to_running(*file);
  if (cookie.empty()) return request;
  request.target.cookie = cookie;
  request.target.local = {};
  return request;
}

/// Without words and flags yet.
std::variant<CtlRequest, ExitStatus> find_node(const Arguments& arguments) {
  if (!arguments.data_dir.empty()) {
    const auto file = config::RunFile::read(arguments.data_dir);
    if (file) return to_running(*file);
    complain(file.error().message);
    return ExitStatus{unreachable};
  }
  config::Request request;
  request.file = arguments.config_file.empty() ? config::installed_file() : arguments.config_file;
  if (arguments.config_file.empty() && request.file && ::access(request.file->c_str(), R_OK) != 0) {
    if (arguments.node.empty() || arguments.cookie.empty()) {
      complain(fmt::format("permission denied reading {}: run as root, or pass --node NAME --cookie COOKIE",
                           *request.file));
      return ExitStatus{unreachable};
    }
    request.file.reset();
  }
  request.environment = config::environment();
  if (!arguments.node.empty()) request.arguments.push_back("node.name=" + arguments.node);
  if (!arguments.cookie.empty()) request.arguments.push_back("node.cookie=" + arguments.cookie);
  const config::Loaded loaded = config::load(request);
  // A mistake that was made since the start of the node does not hide it.
  const bool readable = request.file && ::access(request.file->c_str(), R_OK) == 0;
  if (!loaded.errors.empty() && readable && arguments.node.empty()) {
    if (const auto file = config::RunFile::read(loaded.config.data_dir)) return to_running(*file);
  }
  for (const std::string& error : loaded.errors) complain(error);
  if (!loaded.errors.empty()) return ExitStatus{usage_error};
  return arguments.node.empty() ? to_own(loaded, arguments.cookie) : to_configured(loaded.config);
}

/// The node has another working directory. A bare name means a file in its backup directory.
void make_import_path_absolute(std::vector<std::string>& words) {
  if (words.size() < 3 || words[1] != "import") return;
  // Flags may precede the file, but the node expects it first.
  if (words[0] == "data")
    std::stable_partition(words.begin(), words.end(), [](const std::string& word) {
      return word != "--dry-run" && word != "--add-only";
    });
  std::error_code error;
  // The node writes no archives, so one in the working directory cannot be mistaken for its own.
  if ((words[2].find('/') != std::string::npos || words[2].ends_with(".tar.gz")) &&
      std::filesystem::exists(words[2], error))
    words[2] = std::filesystem::absolute(words[2], error).string();
}

/// `conf acl set -`: Linux limits an argument to 128 KB.
Result<void> read_rules_from_input(std::vector<std::string>& words) {
  if (words.size() < 4 || words[0] != "conf" || words[1] != "acl" || words[2] != "set" || words[3] != "-")
    return {};
  return read_at_most(std::cin, 1, "standard input").map([&](std::string rules) {
    words[3] = std::move(rules);
  });
}

/// Scripts read the full list from a pipe, so only a terminal gets the overview in its place.
std::optional<ExitStatus> print_help(const std::vector<std::string>& words) {
  if (!words.empty() && words[0] != "help") return std::nullopt;
  if (words.size() < 2 && ::isatty(STDOUT_FILENO) == 1) {
    fmt::print("{}", overview());
    return ExitStatus{};
  }
  if (words.empty()) return std::nullopt;
  const admin::Answer help = admin::help(words);
  fmt::print("{}", printable_lines(help.text));
  if (help.outcome != admin::Outcome::done) fmt::print(stderr, "{}", suggestion(words));
  return ExitStatus{static_cast<int>(help.outcome)};
}

/// The format may also follow the command. In a command that makes a change, `--table` is an argument.
void take_trailing_format(std::vector<std::string>& words, Arguments& arguments) {
  if (words.empty()) return;
  const bool json = words.back() == "--json";
  if (!json && (words.back() != "--table" || !admin::only_reads({words.begin(), words.end() - 1}))) return;
  (json ? arguments.json : arguments.table) = true;
  words.pop_back();
}

}  // namespace

std::variant<CtlRequest, ExitStatus> parse_request(int argc, const char* const* argv) {
  CLI::App app("", "meshmq_ctl");
  app.formatter_fn([](const CLI::App*, const std::string&, CLI::AppFormatMode) { return overview(); });
  Arguments arguments;
  app.add_option("--config", arguments.config_file);
  app.add_option("--node", arguments.node);
  app.add_option("--cookie", arguments.cookie);
  app.add_option("--data-dir", arguments.data_dir);
  app.add_flag("--json", arguments.json);
  app.add_flag("--table", arguments.table);
  // Words may look like options: a client id may begin with a dash.
  app.prefix_command();
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return ExitStatus{app.exit(error) == 0 ? 0 : usage_error};
  }
  std::vector<std::string> words = app.remaining();
  if (!words.empty() && words.front().starts_with("-")) {
    complain("unknown option " + words.front() + "; see meshmq_ctl --help");
    return ExitStatus{usage_error};
  }
  take_trailing_format(words, arguments);
  if (arguments.json && arguments.table) {
    complain("--json and --table exclude each other");
    return ExitStatus{usage_error};
  }
  if (const auto status = print_help(words)) return *status;
  auto found = find_node(arguments);
  auto* request = std::get_if<CtlRequest>(&found);
  if (request == nullptr) {
    fmt::print(stderr, "{}", suggestion(words));
    return found;
  }
  if (const auto input = read_rules_from_input(words); !input) {
    complain(input.error().message);
    return ExitStatus{usage_error};
  }
  request->words = admin::resolve_dry_run(words);
  make_import_path_absolute(request->words);
  request->json = arguments.json;
  request->table = arguments.table;
  return std::move(*request);
}

}  // namespace meshmq::ctl
