#include "server/upgrade/release_record.hpp"

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <functional>
#include <sstream>

#include "config/disabled_groups.hpp"
#include "server/upgrade/advice.hpp"
#include "server/upgrade/stored_data.hpp"

namespace meshmq::server {

namespace {

std::string read_pipe_to_end(int fd) {
  std::string text;
  std::array<char, 4096> buffer{};
  for (ssize_t count = 0; (count = ::read(fd, buffer.data(), buffer.size())) != 0;) {
    if (count < 0 && errno != EINTR) break;
    if (count > 0) text.append(buffer.data(), static_cast<std::size_t>(count));
  }
  return text;
}

/// RocksDB's threads never end and do not survive a fork, so a process that may still daemonize must not
/// start them.
Result<std::string> in_child_process(const std::function<std::string()>& work) {
  std::array<int, 2> ends{};
  if (::pipe(ends.data()) != 0) return fail(Errc::io, std::strerror(errno));
  const pid_t child = ::fork();
  // The NUL marks the end. The exit status cannot, because it is lost if SIGCHLD is ignored.
  if (child == 0) ::_exit(::dprintf(ends[1], "%s%c", work().c_str(), 0) < 0 ? 1 : 0);
  const std::string why = child < 0 ? std::strerror(errno) : "the process that reads the store has failed";
  ::close(ends[1]);
  std::string text = read_pipe_to_end(ends[0]);
  ::close(ends[0]);
  if (child > 0) ::waitpid(child, nullptr, 0);
  if (!text.ends_with('\0')) return fail(Errc::io, why);
  text.pop_back();
  return text;
}

std::string current_manifest(const std::string& data_dir) {
  std::string name;
  std::ifstream(data_dir + "/store/CURRENT") >> name;
  return name;
}

/// Releases before 0.4 leave the record as it is, so after a rollback only their version message shows them.
std::optional<Version> last_writer(const ReleaseRecord& record, const StoredData& stored) {
  if (!record.version) return stored.version;
  // A message that was there at the last examination says nothing about who has run since.
  const auto published = stored.version_hash == record.version_hash ? std::nullopt : stored.version;
  if (record.version == parse_version(MESHMQ_VERSION)) return published;
  return published && published < version_0_4 ? published : record.version;
}

/// A line with the version and the hash of its message, and then the pins; empty if the store cannot be read.
std::string examine_store(const config::Request& request, const config::Config& config,
                          const ReleaseRecord& record) {
  const auto readable = read_stored_data(config);
  const StoredData stored = readable.value_or(StoredData());
  const auto version = last_writer(record, stored);
  if (!version) return readable ? fmt::format("unknown {}\n", stored.version_hash) : "";
  const config::Layers layers = config::read_layers(request);
  return fmt::format(
      "{} {}\n{}", format_version(*version), stored.version_hash,
      config::format_pins(pins_for({*version, stored.definitions, layers.emqx5.settings, layers.file.warnings,
                                    config::opens_disabled_listener(config::merge(layers))})));
}

void log_upgrade(const Upgrade& upgrade, Logger log) {
  if (upgrade.has_other_data && !upgrade.from) {
    log.warning(
        "The release that wrote the data directory is unknown, so nothing is pinned. If it was 0.2.0 or "
        "earlier, set the keys that the upgrade notes list");
  }
  if (upgrade.from)
    log.log(LogLevel::notice, "The data directory was written by version {}", format_version(*upgrade.from));
  for (const auto& [key, value] : upgrade.pins) log.warning("{}", describe_pin(key, value));
}

}  // namespace

ReleaseRecord ReleaseRecord::read(const std::string& data_dir) {
  ReleaseRecord record;
  const auto source = config::read_file(data_dir + "/" + file);
  if (!source) return record;
  for (const config::Setting& line : source->settings) {
    if (line.key == "version") record.version = parse_version(line.value);
    if (line.key == "upgraded_from") record.upgraded_from = parse_version(line.value);
    if (line.key == "manifest") record.manifest = line.value;
    if (line.key == "version_hash") record.version_hash = line.value;
  }
  return record;
}

void ReleaseRecord::write(const DataDir& data, Logger log) const {
  std::string text;
  if (version) text += config::format_line("version", format_version(*version));
  if (upgraded_from) text += config::format_line("upgraded_from", format_version(*upgraded_from));
  if (!manifest.empty()) text += config::format_line("manifest", manifest);
  if (!version_hash.empty()) text += config::format_line("version_hash", version_hash);
  if (const auto saved = data.replace(file, text, 0644); !saved)
    log.warning("Cannot record the release: {}", saved.error().message);
}

Result<Upgrade> plan_upgrade(const config::Request& request, const config::Config& config) {
  const ReleaseRecord record = ReleaseRecord::read(config.data_dir);
  const bool is_current =
      record.version == parse_version(MESHMQ_VERSION) && record.manifest == current_manifest(config.data_dir);
  if (is_current || is_missing(config.data_dir + "/store")) return Upgrade();
  const auto found = in_child_process([&] { return examine_store(request, config, record); });
  if (!found)
    return fail(Errc::io, fmt::format("cannot find out which release wrote {}: {}", config.data_dir,
                                      found.error().message));
  const std::size_t line_end = found->find('\n');
  std::string version;
  std::string hash;
  std::istringstream(found->substr(0, line_end)) >> version >> hash;
  return config::parse_pins(found->substr(line_end + 1)).map([&](const config::Values& pins) {
    return Upgrade{.has_other_data = true,
                   .is_unreadable = found->empty(),
                   .from = parse_version(version),
                   .version_hash = hash,
                   .pins = pins};
  });
}

Result<void> record_upgrade(const DataDir& data, const Upgrade& upgrade, const config::Values& all_pins,
                            Logger log) {
  if (!upgrade.pins.empty()) {
    if (auto saved = data.replace(config::Saved::pinned_file, config::format_pins(all_pins), 0644); !saved)
      return saved;
  }
  log_upgrade(upgrade, log);
  ReleaseRecord record = ReleaseRecord::read(data.path());
  const auto current = parse_version(MESHMQ_VERSION);
  // A store that is unreadable, for example by its permissions, is examined again at the next start.
  if ((record.version == current && !upgrade.has_other_data) || upgrade.is_unreadable) return {};
  if (upgrade.from && upgrade.from < (record.upgraded_from ? record.upgraded_from : current))
    record.upgraded_from = upgrade.from;
  record.version = current;
  record.manifest = current_manifest(data.path());
  record.version_hash = upgrade.version_hash;
  record.write(data, log);
  return {};
}

void record_opened_store(const DataDir& data, Logger log) {
  ReleaseRecord record = ReleaseRecord::read(data.path());
  record.manifest = current_manifest(data.path());
  record.write(data, log);
}

std::string describe_pin(const std::string& key, const std::string& value) {
  const Advice* row = find_advice(key);
  return fmt::format("{} = {} is pinned to keep the behavior of an earlier release{}", key, value,
                     row == nullptr ? "" : fmt::format("; without it, {}", row->otherwise));
}

}  // namespace meshmq::server
