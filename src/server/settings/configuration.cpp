#include "server/settings/configuration.hpp"

#include <fmt/format.h>
#include <linux/magic.h>
#include <sched.h>
#include <sys/vfs.h>

#include <algorithm>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "access/backends.hpp"
#include "access/client_attributes.hpp"
#include "base/bytes.hpp"
#include "base/hash.hpp"
#include "broker/acl/client_acl.hpp"
#include "config/source/source.hpp"
#include "net/tls/dist_tls.hpp"
#include "rule/sql/statement.hpp"
#include "sasl/digest.hpp"
#include "server/hooks/hook_targets.hpp"
#include "server/settings/acl_source.hpp"
#include "server/settings/bootstrap_files.hpp"
#include "server/settings/cgroup.hpp"
#include "server/settings/component_settings.hpp"
#include "server/settings/listener_setup.hpp"
#include "server/sso/oidc_settings.hpp"

namespace meshmq::server {

/// The store of the rules' kv_store functions, which all workers of a node share.
class LockedKvStore final : public rule::KvStore {
 public:
  json::Value get(std::string_view key) const override {
    const std::lock_guard lock(mutex_);
    return KvStore::get(key);
  }
  bool put(std::string_view key, const json::Value& value, std::size_t bytes) override {
    const std::lock_guard lock(mutex_);
    return KvStore::put(key, value, bytes);
  }
  void erase(std::string_view key) override {
    const std::lock_guard lock(mutex_);
    KvStore::erase(key);
  }

 private:
  /// One operation of the base class may call another.
  mutable std::recursive_mutex mutex_;
};

namespace {

void check_hook_servers(config::Loaded& loaded, const broker::AclRules& rules) {
  const config::Config& config = loaded.config;
  for (const config::HookServer& server : config.hooks.servers) {
    if (auto target = hook_target(server, config.node.broker); !target)
      loaded.errors.push_back(std::move(target.error().message));
  }
  if (std::string warning = unreachable_hook(config, rules); !warning.empty())
    loaded.warnings.push_back(std::move(warning));
}

std::uint16_t usable_cores() {
  cpu_set_t set;
  CPU_ZERO(&set);
  const int count = ::sched_getaffinity(0, sizeof set, &set) == 0 ? CPU_COUNT(&set) : 1;
  const std::int64_t usable = std::min<std::int64_t>(count, read_cpu_quota().value_or(count));
  return static_cast<std::uint16_t>(std::clamp<std::int64_t>(usable, 1, 1024));
}

node::CookieMask mask_of(const std::string& cookie) {
  const std::string bytes = sasl::hmac(sasl::Digest::sha256, cookie, "client key seed");
  ByteReader r(bytes);
  return {.id = r.u64(), .bits = r.u64()};
}

/// Events describe all clients, whatever their mountpoints and ACL rules.
void warn_of_open_events(config::Loaded& loaded, const broker::AclRulesPtr& rules) {
  constexpr std::string_view prefix = "rule_engine.events.";
  for (const auto& [key, setting] : loaded.merged.settings) {
    if (!key.starts_with(prefix) || std::ranges::count(loaded.config.rules.rules, key, &rule::Rule::id) == 0)
      continue;
    const std::string name = "$events/" + key.substr(prefix.size());
    const auto is_open = [&](const broker::Config& zone) {
      if (!zone.mountpoint.empty()) return false;
      if (!zone.enable_acl) return true;
      if (loaded.config.access.acl_file.empty()) return zone.acl_nomatch_allow;
      const auto acl = broker::ClientAcl::make({&rules, 1}, {}, zone.acl_nomatch_allow);
      return acl->may_subscribe(name) || acl->may_publish(name);
    };
    if (!loaded.config.node.broker.in_any_zone(is_open)) continue;
    loaded.warnings.push_back(
        fmt::format("{}: the ACL file lets any client without a mountpoint read or forge {}. Allow its "
                    "readers, then add {{deny, all, pubsub, [\"$events/#\"]}}.",
                    key, name));
  }
}

void check_single_sign_on(config::Loaded& loaded) {
  if (!loaded.config.management.oidc.on) return;
  const auto settings = OidcSettings::read(loaded.config.management.oidc);
  if (!settings) return loaded.errors.push_back(settings.error().message);
  if (const auto read = settings->check_certificates(); !read) loaded.errors.push_back(read.error().message);
  if (!is_private_channel(settings->dashboard))
    loaded.warnings.emplace_back(
        "dashboard.sso.oidc.dashboard_addr: without HTTPS, login tokens can be read on the network");
}

/// Makes a handshake in memory, as a node with the same options would. Returns why it fails, or nothing.
std::optional<std::string> try_link_to_self(net::DistTls& tls, const std::string& host) {
  using Status = erldist::SecureChannel::Status;
  const auto client = tls.connect(host);
  const auto server = tls.accept();
  std::string to_client;
  std::string plain;
  do {
    std::string to_server;
    if (client->receive(std::exchange(to_client, {}), plain, to_server) == Status::failed)
      return client->error();
    if (server->receive(to_server, plain, to_client) == Status::failed) return server->error();
  } while (!to_client.empty());
  return std::nullopt;
}

Findings check_link_files(config::Loaded& loaded) {
  const std::string file = loaded.config.mesh.tls_file();
  if (file.empty()) return {};
  auto tls = net::DistTls::open(file, loaded.warnings);
  if (!tls) {
    loaded.errors.push_back(std::move(tls.error().message));
    return {};
  }
  const std::string& node = loaded.config.node.name;
  const auto failure = try_link_to_self(**tls, node.substr(node.find('@') + 1));
  if (!failure) return {};
  const Finding finding{"link_certificate", Severity::serious,
                        "nodes with the same TLS options cannot open new links to this node: " + *failure,
                        "Install the certificate and the key that the cluster's CA issued for this host."};
  loaded.warnings.push_back(finding.log_line());
  return {finding};
}

bool is_anonymous_pipe(const std::string& path) {
  struct statfs file_system {};
  return ::statfs(path.c_str(), &file_system) == 0 && file_system.f_type == PIPEFS_MAGIC;
}

void check_named_files(config::Loaded& loaded) {
  for (const config::Listener& listener : loaded.config.listeners) {
    if (auto setup = prepare_listener(listener, loaded.warnings); !setup)
      loaded.errors.push_back(std::move(setup.error().message));
  }
  const config::Management& management = loaded.config.management;
  for (const config::HttpListener* listener : {&management.dashboard_tls, &management.api_tls}) {
    if (!listener->on) continue;
    if (auto tls = net::TlsListener::open(listener->tls, loaded.warnings); !tls)
      loaded.errors.push_back(std::move(tls.error().message));
  }
  for (std::string& error : access::backend_errors(loaded.config.access))
    loaded.errors.push_back(std::move(error));
  if (auto files = read_bootstrap_files(loaded.config, loaded.warnings); !files)
    loaded.errors.push_back(std::move(files.error().message));
  if (auto conditions = access::make_preconditions(loaded.config); !conditions)
    loaded.errors.push_back(std::move(conditions.error().message));
  const std::string acl_file = effective_acl(loaded.config.access);
  const access::AclFile acl = read_acl(acl_file);
  loaded.errors.insert(loaded.errors.end(), acl.errors.begin(), acl.errors.end());
  if (!acl.errors.empty()) return;
  if (acl.rules->empty() && acl_file != "none" && loaded.config.access.acl_requires_rules)
    loaded.errors.emplace_back("acl_file has no rules, which acl_require_rules = on refuses");
  warn_of_open_events(loaded, acl.rules);
  check_hook_servers(loaded, *acl.rules);
  if (std::string warning = unreachable_nomatch(acl_file, *acl.rules, loaded.config.node.broker);
      !warning.empty())
    loaded.warnings.push_back(std::move(warning));
}

}  // namespace

config::Request request_of(const Options& options, std::vector<std::string>& errors) {
  config::Request request{
      .file = options.config_file, .environment = config::environment(), .arguments = options.settings};
  // The file is read more than once. A pipe would be empty by then, and the defaults allow anonymous access.
  if (request.file && is_anonymous_pipe(*request.file))
    errors.push_back(
        fmt::format("--config {}: it is a pipe; save the configuration in a file", *request.file));
  if (auto saved = config::read_saved(request)) {
    request.saved = std::move(*saved);
  } else {
    errors.push_back(std::move(saved.error().message));
  }
  return request;
}

void complete(config::Config& config) {
  node::Config& node = config.node;
  if (node.workers == 0) node.workers = usable_cores();
  node.broker.worker_count = node.workers;
  // While the cookie is being changed, the other nodes still use the seed of the previous one.
  const config::Mesh& mesh = config.mesh;
  node.net_ticktime = mesh.net_ticktime;
  node.client_key_seed = hash_bytes(mesh.previous_cookie.empty() ? mesh.cookie : mesh.previous_cookie);
  node.cookie_masks = {mask_of(mesh.cookie)};
  if (!mesh.previous_cookie.empty()) node.cookie_masks.push_back(mask_of(mesh.previous_cookie));
  // Its contents outlive a reload of the configuration.
  static const auto store = std::make_shared<LockedKvStore>();
  node.rules.store = store;
  for (auto& [name, value] : config::environment()) {
    if (name.starts_with("EMQXVAR_")) node.rules.variables[name] = std::move(value);
  }
}

std::string with_origin(const std::string& error, const config::Merged& merged,
                        const config::Config& config) {
  const auto mentions = [&](const std::string& text) { return error.find(text) != std::string::npos; };
  std::string cause;
  for (const ListenAddress& address : listen_addresses(config)) {
    if (mentions(fmt::format("{}:{}:", address.host, address.port)) ||
        mentions(fmt::format("[{}]:{}:", address.host, address.port)))
      cause = address.key;
  }
  for (const auto& [key, setting] : merged.settings) {
    const bool names_file = key.ends_with("file") || key.starts_with("listener.unix.");
    if (mentions(key + ":") || (cause.empty() && names_file && mentions(setting.value + ":"))) cause = key;
  }
  const auto setting = merged.settings.find(cause);
  if (setting == merged.settings.end()) return error;
  const std::string& origin = setting->second.origin;
  if (origin == "--set" || config::is_default_origin(origin) || mentions(origin)) return error;
  return fmt::format("{} ({} is set by {})", error, cause, origin);
}

Findings check_files(config::Loaded& loaded) {
  Findings found = check_link_files(loaded);
  check_named_files(loaded);
  check_single_sign_on(loaded);
  for (std::string& error : loaded.errors) error = with_origin(error, loaded.merged, loaded.config);
  return found;
}

}  // namespace meshmq::server
