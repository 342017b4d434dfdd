#include "server/process/life_cycle.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <thread>
#include <utility>
#include <vector>

#include "config/installed.hpp"
#include "config/load.hpp"
#include "config/run_file.hpp"
#include "mesh/rpc_connection.hpp"
#include "net/io/thread_priority.hpp"
#include "net/tls/dist_tls.hpp"
#include "server/backup/restore.hpp"
#include "server/backup/restore_target.hpp"
#include "server/diagnostics/crash_report.hpp"
#include "server/disk/data_dir.hpp"
#include "server/disk/membership_file.hpp"
#include "server/disk/node_store.hpp"
#include "server/init/init.hpp"
#include "server/log/log_line.hpp"
#include "server/log/log_output.hpp"
#include "server/process/daemon.hpp"
#include "server/process/heap_trimmer.hpp"
#include "server/process/node_user.hpp"
#include "server/process/restart_checks.hpp"
#include "server/settings/config_sources.hpp"
#include "server/settings/configuration.hpp"
#include "server/settings/descriptors.hpp"
#include "server/settings/translate_config.hpp"
#include "server/system/service_manager.hpp"
#include "server/system/unpredictable.hpp"
#include "server/upgrade/advice.hpp"
#include "server/upgrade/downgrade.hpp"
#include "server/upgrade/release_record.hpp"
#include "server/wiring/node_process.hpp"

namespace meshmq::server {

namespace {

/// Nobody expects a comment to have an effect.
void log_closed_dashboard(const config::Loaded& loaded, Logger log) {
  const config::Management& management = loaded.config.management;
  if (loaded.merged.dashboard_closed_by.empty() || management.dashboard.on || management.dashboard_tls.on)
    return;
  const bool has_api = management.api.on || management.api_tls.on;
  log.warning(
      "{}: dashboard.listener.http is commented out or empty, which disables the dashboard{}; set it to an "
      "address, or to off",
      loaded.merged.dashboard_closed_by, has_api ? "" : ", the API and the health checks");
}

using namespace std::chrono_literals;

constexpr int success = 0;
constexpr int exit_failure = 1;
constexpr auto start_wait = 60s;
constexpr rlim_t descriptors_recommended = 1024;

void print(const std::string& line) {
  std::printf("%s\n", line.c_str());
  std::fflush(stdout);
}

int complain(const std::string& line) {
  std::fprintf(stderr, "%s\n", line.c_str());
  return exit_failure;
}

/// What the node is started with, and where it came from.
struct Configured {
  config::Request request;
  config::Loaded loaded;
  Upgrade upgrade{};
};

/// `locate` is enough to find a running node, and does not read the store.
enum class LoadTo : bool { locate, run };

Configured load(const Options& options, LoadTo purpose = LoadTo::run) {
  std::vector<std::string> unreadable;
  Configured result{.request = request_of(options, unreadable), .loaded = {}};
  result.loaded = config::load(result.request);
  if (purpose == LoadTo::run) {
    const auto upgrade = plan_upgrade(result.request, result.loaded.config);
    if (!upgrade) unreadable.push_back(upgrade.error().message);
    result.upgrade = upgrade.value_or(Upgrade());
    for (const auto& [key, value] : result.upgrade.pins) result.request.saved.pinned[key] = value;
    if (!result.upgrade.pins.empty()) result.loaded = config::load(result.request);
    std::ranges::move(advice_warnings(result.loaded), std::back_inserter(result.loaded.warnings));
  }
  result.loaded.errors.insert(result.loaded.errors.begin(), unreadable.begin(), unreadable.end());
  complete(result.loaded.config);
  check_emqx_leftovers(result.loaded);
  return result;
}

/// Lines of the process itself: with `log.formatter = json` a machine reads the output, and finds nothing
/// else there.
class OwnLines {
 public:
  explicit OwnLines(const config::Config& config) : json_(config.log.json), node_(config.node.name) {}

  void say(const std::string& text) const { write(stdout, LogLevel::notice, text); }
  void complain(const std::string& text) const { write(stderr, LogLevel::error, text); }
  bool json() const { return json_; }

 private:
  void write(std::FILE* file, LogLevel level, const std::string& text) const {
    const std::string line = json_ ? json_line(log_time(), level, node_, text, {}) : text + "\n";
    std::fwrite(line.data(), 1, line.size(), file);
    std::fflush(file);
  }

  bool json_;
  std::string node_;
};

/// One descriptor for each connection: as many as the system lets this process have.
void raise_descriptor_limit(const OwnLines& lines) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= descriptors_recommended) return;
  const std::string warning = fmt::format("WARNING: ulimit -n is {}; {} is the recommended minimum.",
                                          limit.rlim_cur, descriptors_recommended);
  lines.say(lines.json() ? warning : "!!!!\n!!!! " + warning + "\n!!!!");
}

std::string console_file(const config::Config& config) {
  return (std::filesystem::path(config.data_dir) / config.log.dir / "console.log").string();
}

LogOutputOptions log_options(const config::Config& config, bool to_console) {
  const config::Log& log = config.log;
  const std::string to = to_console && !log.to_is_explicit ? "console" : log.to;
  LogOutputOptions options{.console = to == "console" || to == "both",
                           .file = {},
                           .console_file = to_console ? "" : console_file(config),
                           .syslog = to == "syslog",
                           .level = log.level,
                           .primary_level = log.primary_level,
                           .json = log.json,
                           .node = config.node.name};
  if (to == "file" || to == "both") {
    options.file = (std::filesystem::path(config.data_dir) / log.dir / log.file).string();
  }
  options.rotation_bytes = log.rotation ? log.rotation_bytes : 0;
  options.rotation_count = log.rotation_count;
  return options;
}

/// Runs a node until it is told to stop. `parent` learns when it has started, with a warning if it refuses
/// clients. Returns the exit status, or why it does not start.
Result<int> start_and_run(const Options& options, Configured configured, bool to_console, ReadyPipe& parent) {
  std::signal(SIGPIPE, SIG_IGN);
  config::Loaded& loaded = configured.loaded;
  const OwnLines lines(loaded.config);
  raise_descriptor_limit(lines);
  reserve_descriptors();
  const auto data = DataDir::open(loaded.config.data_dir);
  if (!data) return tl::unexpected<Error>(data.error());
  if (auto whole = check_restore_finished(data->path()); !whole) return tl::unexpected(whole.error());
  const LogOutputOptions logging = log_options(loaded.config, to_console);
  report_crashes(*data, logging);
  const auto log = LogOutput::open(logging);
  if (!log) return tl::unexpected<Error>(log.error());
  for (const std::string& line : describe_sources(configured.request, loaded)) (*log)->announce(line);
  log_unclean_shutdown(*data, Logger(log->get()));
  const auto recorded =
      record_upgrade(*data, configured.upgrade, configured.request.saved.pinned, Logger(log->get()));
  if (!recorded) return tl::unexpected<Error>(recorded.error());
  log_closed_dashboard(loaded, Logger(log->get()));
  for (const std::string& warning : loaded.warnings) Logger(log->get()).warning("{}", warning);

  const auto records = ProcessRecords::open(**log, loaded.config);
  if (!records) return tl::unexpected<Error>(records.error());
  NodeProcess process({.config = std::move(loaded.config),
                       .request = std::move(configured.request),
                       .settings = std::move(loaded.merged),
                       .ports_file = options.ports_file.value_or(""),
                       .say = [lines](const std::string& line) { lines.say(line); },
                       .on_progress = [&parent] { parent.progress(); }},
                      *data, **log, **records);
  if (const auto started = process.start(); !started) {
    data->remove(config::RunFile::name);
    return tl::unexpected<Error>(started.error());
  }
  const std::string pid_file = options.pid_file.value_or("");
  if (!pid_file.empty()) {
    if (const auto written = replace_file(pid_file, fmt::format("{}\n", ::getpid()), 0644); !written) {
      data->remove(config::RunFile::name);
      return tl::unexpected<Error>(written.error());
    }
  }
  net::give_way_to_workers();
  const HeapTrimmer trimmer;
  parent.ready(process.store_is_damaged()
                   ? "The store is damaged, and the node refuses all clients: see `meshmq_ctl alarms list`"
                   : "");
  const std::string lost = process.run();
  if (!lost.empty()) data->write_exit_note(lost);
  data->remove(config::RunFile::name);
  if (!pid_file.empty()) ::unlink(pid_file.c_str());
  return lost.empty() ? success : exit_failure;
}

/// A failure is reported after the log has been written out, so that the reason is the last line.
int run_node(const Options& options, Configured configured, bool to_console, ReadyPipe& parent) {
  const OwnLines lines(configured.loaded.config);
  const Result<int> status = start_and_run(options, std::move(configured), to_console, parent);
  if (status) return *status;
  lines.complain(status.error().message);
  parent.failed(status.error().message);
  return exit_failure;
}

/// Loads the configuration or prints every mistake in it.
template <class Then>
int with_config(const Options& options, Then&& then) {
  Configured configured = load(options);
  if (configured.loaded.errors.empty()) return then(std::move(configured));
  for (const std::string& error : configured.loaded.errors) complain(error);
  return exit_failure;
}

/// For commands that address a running node: later errors in its configuration matter only if they prevent
/// locating it.
template <class Then>
int with_directory(const Options& options, Then&& then) {
  const config::Loaded loaded = load(options, LoadTo::locate).loaded;
  const bool lost = options.config_file && ::access(options.config_file->c_str(), R_OK) != 0 &&
                    !loaded.merged.settings.contains("node.data_dir");
  if (!lost) return then(loaded.config);
  for (const std::string& error : loaded.errors) complain(error);
  return exit_failure;
}

int foreground(const Options& options) {
  Configured configured = load(options);
  const OwnLines lines(configured.loaded.config);
  for (const std::string& error : configured.loaded.errors) lines.complain(error);
  if (!configured.loaded.errors.empty()) return exit_failure;
  ReadyPipe no_parent(-1);
  return run_node(options, std::move(configured), true, no_parent);
}

int start(const Options& options) {
  return with_config(options, [&](Configured configured) {
    const config::Loaded& loaded = configured.loaded;
    if (DataDir::holder(loaded.config.data_dir) != 0) return complain("Node is already running!");
    const std::string output = console_file(loaded.config);
    std::error_code error;
    std::filesystem::create_directories(std::filesystem::path(output).parent_path(), error);
    const Result<std::string> warning = daemonise(output, start_wait, [&](ReadyPipe& pipe) {
      return run_node(options, std::move(configured), false, pipe);
    });
    if (!warning)
      return complain(
          fmt::format("MeshMQ Broker {} failed to start: {}", MESHMQ_VERSION, warning.error().message));
    if (!warning->empty()) complain(*warning);
    print(fmt::format("MeshMQ Broker {} is started successfully!", MESHMQ_VERSION));
    return success;
  });
}

/// The node has ended: whether it has kept everything.
int tell_last_word(const config::Config& config) {
  const std::string lost = DataDir::read_exit_note(config.data_dir);
  return lost.empty() ? success : complain("The node stopped with an error: " + lost);
}

/// Ends the node of the data directory. An empty text: it is gone.
std::string end_node(const config::Config& config) {
  const std::string& data_dir = config.data_dir;
  const auto found = DataDir::find_holder(data_dir);
  if (!found) return found.error().message;
  const long pid = *found;
  if (pid == 0) return "Node is not running!";
  if (::kill(static_cast<pid_t>(pid), SIGTERM) != 0)
    return fmt::format("cannot stop process {}: {}", pid, std::strerror(errno));
  const auto deadline = std::chrono::steady_clock::now() + config.node.handover_wait + stop_wait;
  while (DataDir::holder(data_dir) == pid) {
    if (std::chrono::steady_clock::now() > deadline)
      return fmt::format("timed out waiting for process {} to stop", pid);
    std::this_thread::sleep_for(20ms);
  }
  return {};
}

int stop(const Options& options) {
  return with_directory(options, [](const config::Config& config) {
    const std::string why = end_node(config);
    if (!why.empty()) return complain(why);
    if (const int lost = tell_last_word(config); lost != success) return lost;
    print("ok");
    return success;
  });
}

/// Ends the node if it runs, unless it could not start again.
std::string end_before_start(const config::Loaded& loaded) {
  const config::Config& config = loaded.config;
  if (DataDir::holder(config.data_dir) == 0) return {};
  if (const auto errors = restart_errors(loaded); !errors.empty())
    return fmt::format("{}\nThe node was not restarted and keeps running.", fmt::join(errors, "\n"));
  std::string why = end_node(config);
  if (!why.empty()) return why;
  (void)tell_last_word(config);
  print(fmt::format("MeshMQ Broker {} is stopped: ok", MESHMQ_VERSION));
  return {};
}

std::vector<const char*> command_line(const char* verb, const std::vector<std::string>& options) {
  std::vector<const char*> arguments{"meshmq", verb};
  for (const std::string& word : options) arguments.push_back(word.c_str());
  return arguments;
}

/// Executes this program again. Returns only if that fails.
int replace_process(std::vector<const char*> arguments) {
  arguments.push_back(nullptr);
  ::execv(config::portable_launcher().value_or("/proc/self/exe").c_str(),
          const_cast<char* const*>(arguments.data()));
  return complain(fmt::format("cannot start: {}", std::strerror(errno)));
}

/// `restart` without a configuration means the node as it runs, not one with the defaults. This program
/// begins anew with its options, so that the next `restart` finds them.
int restart_as_it_runs(long pid, const Options& given) {
  const std::vector<std::string> words = running_options(pid, given);
  std::error_code error;
  std::filesystem::current_path(fmt::format("/proc/{}/cwd", pid), error);
  const std::vector<const char*> arguments = command_line("start", words);
  const auto options = parse_options(static_cast<int>(arguments.size()), arguments.data());
  if (std::holds_alternative<ExitStatus>(options)) return exit_failure;
  return with_config(std::get<Options>(options), [&](const Configured& configured) {
    const std::string why = end_before_start(configured.loaded);
    return why.empty() ? replace_process(arguments) : complain(why);
  });
}

int restart(const Options& options) {
  const std::string data_dir = load(options, LoadTo::locate).loaded.config.data_dir;
  const std::vector<std::string> own_options = running_options(::getpid(), {});
  const auto switched = switch_to_node_user(data_dir);
  if (!switched) return complain(switched.error().message);
  // A new process image keeps nothing that was read with root's rights.
  if (*switched) return replace_process(command_line("restart", own_options));
  const long pid = options.config_file && !options.named_by_data_dir ? 0 : DataDir::holder(data_dir);
  if (pid != 0) return restart_as_it_runs(pid, options);
  return with_config(options, [&](const Configured& configured) {
    const std::string why = end_before_start(configured.loaded);
    return why.empty() ? start(options) : complain(why);
  });
}

/// What the running node says about itself, or what is configured if that cannot be read.
Result<config::RunFile> find_node(const config::Config& config) {
  auto file = config::RunFile::read(config.data_dir);
  if (file) return file;
  if (file.error().code == Errc::not_found) {
    const long holder = DataDir::holder(config.data_dir);
    return holder == 0 ? file : fail(Errc::not_found, fmt::format("process {} is still starting", holder));
  }
  const config::Mesh& mesh = config.mesh;
  return config::RunFile{.node = config.node.name,
                         .cookie = mesh.cookie,
                         .ipv6 = mesh.ipv6(),
                         .epmd = mesh.epmd,
                         .epmd_port = mesh.epmd_port,
                         .dist_port = mesh.epmd ? std::uint16_t{0} : mesh.dist_listen_min,
                         .tls_file = mesh.tls_file()};
}

/// Asks the node, on this machine, whether it is alive; ten seconds at most.
Result<void> ask(const config::Config& config, const config::RunFile& node) {
  if (const auto holder = DataDir::find_holder(config.data_dir); holder && *holder == 0)
    return fail(Errc::not_found, "no node is running in " + config.data_dir);
  mesh::RpcTarget target{.node = node.node,
                         .cookie = node.cookie,
                         .ipv6 = node.ipv6,
                         .epmd_port = node.epmd_port,
                         .epmd = node.epmd,
                         .dist_port = node.dist_port,
                         .here = true,
                         .port_here = node.dist_port,
                         .local = {node.local_port, node.local_key}};
  if (!node.tls_file.empty()) {
    net::DistTls::Warnings not_reported;  // the node says them
    auto tls = net::DistTls::open(node.tls_file, not_reported);
    if (!tls && node.local_port == 0) return tl::unexpected<Error>(std::move(tls.error()));
    if (tls) target.tls = std::move(*tls);
  }
  const auto answer = mesh::rpc_call(target, "meshmq", "status", {}, 10s);
  if (answer) return {};
  const auto& [error, detail] = answer.error();
  return fail(Errc::unreachable, fmt::format("{} ({})", to_string(error), detail));
}

int ping(const Options& options) {
  return with_directory(options, [](const config::Config& config) {
    const auto node = find_node(config);
    const auto answer = node ? ask(config, *node) : tl::unexpected<Error>(node.error());
    if (answer) {
      print("pong");
      return success;
    }
    complain(fmt::format("Node '{}' not responding to pings.", node ? node->node : config.node.name));
    const auto said = config::RunFile::read(config.data_dir);
    const bool hidden = !said && said.error().code != Errc::not_found;
    return complain(hidden ? said.error().message : answer.error().message);
  });
}

int pid(const Options& options) {
  return with_directory(options, [](const config::Config& config) {
    const auto holder = DataDir::find_holder(config.data_dir);
    if (!holder) return complain(holder.error().message);
    if (*holder == 0) return complain("Node is not running!");
    print(std::to_string(*holder));
    return success;
  });
}

int version(const Options& options) {
  print(fmt::format("MeshMQ Broker {}", MESHMQ_VERSION));
  if (options.verbose) print(fmt::format("commit {}", build_commit()));
  return success;
}

int init(const Options& options) {
  const Result<std::string> next_steps = run_init(options.init);
  if (!next_steps) return complain(next_steps.error().message);
  print(*next_steps);
  return success;
}

int check_config(const Options& options) {
  Configured configured = load(options);
  config::Loaded& loaded = configured.loaded;
  for (const auto& [key, value] : configured.upgrade.pins)
    loaded.warnings.push_back(describe_pin(key, value));
  check_files(loaded);
  for (const auto& [key, by] : loaded.merged.overridden) {
    if (by.by_saved_value()) loaded.warnings.push_back(fmt::format("{}: {}", key, by.describe(key)));
  }
  for (const std::string& error : loaded.errors) complain(error);
  for (const std::string& warning : loaded.warnings) complain("warning: " + warning);
  if (!loaded.errors.empty()) return exit_failure;
  print(options.config_file.value_or("The built-in configuration") + " is ok");
  return success;
}

/// Unless `strict`, obstacles are warnings: scripts for 0.3 expect the conversion, and status 0.
int downgrade_to(Version target, bool strict, const config::Loaded& loaded) {
  const config::Config& config = loaded.config;
  const auto data = DataDir::open(config.data_dir);
  if (!data) return complain(data.error().message);
  const auto stored = read_stored_data(config);
  std::vector<std::string> obstacles =
      downgrade_obstacles(target, loaded.merged, stored.value_or(StoredData()));
  if (!stored) obstacles.push_back(stored.error().message);
  for (const std::string& line : obstacles) complain(strict ? line : "warning: " + line);
  const std::string remedy = fmt::format("Remove these before you start version {}.", format_version(target));
  if (strict && !obstacles.empty()) return complain(remedy + " Nothing was changed.");
  if (target < version_0_3) {
    if (const auto done = NodeStore::downgrade(config); !done) return complain(done.error().message);
  }
  // The earlier version would leave the record as it is, and the next upgrade would believe it.
  data->remove(ReleaseRecord::file);
  if (target == version_0_3 && !is_missing(config.data_dir + "/" + config::Saved::pinned_file))
    complain(
        "warning: version 0.3.0 does not read pinned.conf, and may grant more access: see the upgrade notes");
  if (!obstacles.empty()) complain(remedy);
  print(obstacles.empty()
            ? fmt::format("Version {}.{} can now read {}.", target[0], target[1], config.data_dir)
            : fmt::format("The session store in {} is converted.", config.data_dir));
  return success;
}

int downgrade(const Options& options) {
  const auto target = parse_version(options.downgrade_to.value_or("0.2"));
  const std::vector<Version> listed = Release::listed();
  if (!target || std::ranges::count(listed, *target) == 0) {
    return complain(fmt::format("--to: expected a released version from {} to {}",
                                format_version(listed.front()), format_version(listed.back())));
  }
  return with_config(options, [&](const Configured& configured) {
    return downgrade_to(*target, options.downgrade_to.has_value(), configured.loaded);
  });
}

int mark_as_copy(const DataDir& data, const std::string& node, const std::string& original) {
  const auto detached = MembershipFile(data, node, Logger()).detach_from(original, unpredictable());
  if (!detached) return complain(detached.error().message);
  print(fmt::format("{} will start as a copy of {}: outside its cluster, with sinks and bridges stopped.",
                    node, original));
  return success;
}

int adopt(const Options& options) {
  return with_config(options, [&](const Configured& configured) {
    const config::Config& config = configured.loaded.config;
    const auto data = DataDir::open(config.data_dir);
    if (!data) return complain(data.error().message);
    const auto owner = NodeStore::adopt(config);
    if (!owner) return complain(owner.error().message);
    if (options.copy) return mark_as_copy(*data, config.node.name, *owner);
    print(fmt::format("The data of {} will belong to {} from its next start.", *owner, config.node.name));
    return success;
  });
}

int run_restore(const Options& options) {
  const auto report = [](const Result<void>& result) {
    return result ? success : complain(result.error().message);
  };
  if (options.restore.check) return report(check_backup(options.restore));
  const config::Loaded loaded = load(options, LoadTo::locate).loaded;
  for (const std::string& error : loaded.errors) complain(error);
  return loaded.errors.empty() ? report(restore_backup(options.restore, loaded.config)) : exit_failure;
}

}  // namespace

int run(const Options& options) {
  switch (options.action) {
    case Action::foreground:
    case Action::console:
      return foreground(options);
    case Action::start:
      return start(options);
    case Action::stop:
      return stop(options);
    case Action::restart:
      return restart(options);
    case Action::ping:
      return ping(options);
    case Action::pid:
      return pid(options);
    case Action::version:
      return version(options);
    case Action::init:
      return init(options);
    case Action::downgrade:
      return downgrade(options);
    case Action::restore:
      return run_restore(options);
    case Action::adopt:
      return adopt(options);
    case Action::check_config:
      return options.from_emqx || options.from_mosquitto ? translate_config(options) : check_config(options);
  }
  return exit_failure;
}

}  // namespace meshmq::server
