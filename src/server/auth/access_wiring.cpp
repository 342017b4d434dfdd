#include "server/auth/access_wiring.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "base/hash.hpp"
#include "net/io/clock.hpp"
#include "node/tables/shared_settings.hpp"
#include "server/auth/group_probe.hpp"
#include "server/control/await_orders.hpp"
#include "server/settings/listener_setup.hpp"
#include "server/upgrade/downgrade.hpp"

namespace meshmq::server {

namespace {

/// Version 0.3 skips a cluster-wide setting that it cannot read, and would serve clients without it.
std::string policy_unknown_to_0_3(const node::SharedSettings& shared) {
  config::Merged policy;
  for (const auto& [key, value] : shared.all()) {
    if (is_access_key(key)) policy.settings[key] = {key, value, "the cluster's access policy"};
  }
  const std::vector<std::string> obstacles = downgrade_obstacles(version_0_3, policy, {});
  return obstacles.empty() ? std::string() : obstacles.front() + "; upgrade the joining node first";
}

/// Stores hashes of the file's path and content. True: the last call had the same path, and other content.
bool record_loaded_acl(const std::filesystem::path& data_dir, std::string_view path,
                       std::string_view content) {
  const std::filesystem::path record = data_dir / "acl-file.hash";
  std::uint64_t former_path = 0;
  std::uint64_t former_content = 0;
  std::ifstream(record) >> former_path >> former_content;
  std::ofstream(record) << hash_bytes(path) << ' ' << hash_bytes(content) << '\n';
  return former_path == hash_bytes(path) && former_content != hash_bytes(content);
}

}  // namespace

AccessWiring::AccessWiring(const Parts& parts) : parts_(parts) {
  node::Control& control = parts_.context.control;
  control.refuse_older_nodes([&control] { return policy_unknown_to_0_3(control.shared_settings()); });
  reviews_.describe_listeners = std::bind_front(&AccessWiring::describe_listeners, this);
  parts_.hooks.attach(parts_.context);
  parts_.hooks.on_loaded = [this] {
    if (backends_.replace_hooks(parts_.hooks.make_backend())) gate_.acl_sources_changed();
    update_gate();
  };
}

Result<void> AccessWiring::start() {
  gate_.begin_change(net::read_clock());
  if (auto applied = apply_changed(); !applied) return applied;
  if (auto started = parts_.hooks.configure(parts_.conf.current(), {}); !started) return started;
  update_gate();
  return {};
}

void AccessWiring::reconfigure(const RuntimeConfig::Applied& applied) {
  for (const std::string& key : applied.keys) {
    // The preconditions of backends can refer to listeners, so they are compiled again.
    if (is_access_key(key) || key.starts_with("listener.")) changed_.insert(key);
    if (key.find("acl_order") != std::string::npos || key == "acl_strict_patterns")
      gate_.acl_sources_changed();
  }
  login_changes_.insert(login_changes_.end(), applied.logins.begin(), applied.logins.end());
  parts_.shell.event([&](node::Control& control) {
    if (!changed_.empty()) gate_.begin_change(net::read_clock());
    control.reconfigure(applied.config.node);
  });
  if (changed_.empty()) return;
  apply_or_close();
  update_gate();
}

Result<void> AccessWiring::apply_changed() {
  const config::Config& config = parts_.conf.current();
  const auto affects_acl = backends_.configure(config, changed_);
  if (!affects_acl) return tl::unexpected(affects_acl.error());
  if (*affects_acl) gate_.acl_sources_changed();
  for (const config::Listener& listener : config.listeners) {
    const bool is_shared = std::ranges::count(config.listeners, listener.port, &config::Listener::port) != 1;
    listener_of_port_[listener.port] = is_shared ? "" : listener_id(listener);
  }
  reviews_.configured(std::exchange(login_changes_, {}), net::read_clock());
  if (std::ranges::none_of(changed_, [](const std::string& key) { return key.starts_with("exhook."); }))
    return {};
  await_orders(parts_.workers);
  return parts_.hooks.configure(config, changed_);
}

void AccessWiring::describe_listeners(broker::ReviewOptions& options) const {
  std::vector<std::shared_ptr<net::TlsListener>> with_tls;
  for (const config::Listener& listener : parts_.conf.current().listeners) {
    const bool requires_certificate =
        listener.has_tls() && listener.tls.verify_peer && listener.tls.fail_if_no_peer_cert;
    for (const auto& [port, id] : listener_of_port_) {
      if (id == listener_id(listener))
        options.listeners[port] = {listener.zone_index, port != 0 && requires_certificate};
    }
    if (auto tls = parts_.tls_of(listener_id(listener))) with_tls.push_back(std::move(tls));
  }
  options.tls_denial = [with_tls](const broker::TlsCredential& credential) {
    for (const auto& tls : with_tls) {
      if (const std::string_view why = tls->denial(credential); !why.empty()) return why;
    }
    return std::string_view();
  };
}

Result<void> AccessWiring::apply_acl_file() {
  const config::Access& options = parts_.conf.current().access;
  parts_.acl.configure(options);
  const bool has_new_copy =
      changed_.contains(config::Saved::acl_copy_key) && acl_file_or_copy(options) != options.acl_file;
  if (!has_new_copy && !changed_.contains("acl_file") && !changed_.contains("enable_acl_file") &&
      !changed_.contains("acl_strict_patterns"))
    return {};
  return parts_.acl.load().map([](std::size_t) {});
}

/// The settings were checked, so this fails only if a file or a resource has just gone.
void AccessWiring::apply_or_close() {
  gate_.begin_change(net::read_clock());
  const auto applied = apply_acl_file().and_then([this] { return apply_changed(); });
  failure_ = applied ? "" : "the access settings are not applied: " + applied.error().message;
  if (applied) changed_.clear();
  // The rules must reach the workers before the clients that have waited.
  access_.write_rows(net::read_clock());
}

void AccessWiring::take_cluster_settings() {
  node::SharedSettings& settings = parts_.context.control.shared_settings();
  arrived_.merge(settings.take_changed());
  if (gate_.awaits_cluster(net::read_clock())) return update_gate();
  // A group without `enable` waits for a restart, which the other members may have had since it was set.
  const bool catches_up = gate_.has_joined() || !parts_.context.control.ready();
  gate_.adopt_cluster();
  admin::ConfigValues values;
  for (const std::string& key : std::exchange(arrived_, {})) values.emplace_back(key, settings.value(key));
  const admin::Audit::Acting acting(parts_.context.audit, {});
  parts_.conf.cluster_changed(values,
                              catches_up ? RuntimeConfig::NewGroups::start : RuntimeConfig::NewGroups::wait);
  update_gate();
  gate_.schedule_retry(net::read_clock());
}

std::string AccessWiring::refusal() const {
  return failure_.empty() ? parts_.conf.unapplied_access() : failure_;
}

std::string AccessWiring::not_ready_reason() const {
  return gate_.awaits_cluster(net::read_clock()) ? "waiting for the cluster's access policy" : refusal();
}

void AccessWiring::update_gate() {
  parts_.shell.event([this](node::Control&) {
    gate_.update({refusal(), parts_.hooks.is_loading()}, net::read_clock());
  });
}

void AccessWiring::follow_join() {
  if (gate_.has_joined() && !gate_.awaits_cluster(net::read_clock())) take_cluster_settings();
}

void AccessWiring::tick(Now now) {
  follow_join();
  if ((parts_.conf.has_unapplied() || !failure_.empty()) && gate_.is_retry_due(now)) {
    if (!failure_.empty()) apply_or_close();
    take_cluster_settings();
    parts_.shell.event([this](node::Control&) { gate_.retried(); });
  }
  if (!parts_.context.control.ready() || !access_.chain().is_open()) return;
  publish_acl_copy(now);
}

void AccessWiring::review(broker::ReviewOptions options, node::AccessReviews::Done done) {
  parts_.shell.event(
      [&](node::Control&) { reviews_.request(std::move(options), std::move(done), net::read_clock()); });
}

Result<broker::ReviewOptions> AccessWiring::preview_of(const admin::ConfigValues& values) const {
  if (const auto changes = parts_.conf.try_for_cluster(values); admin::any_refused(changes))
    return fail(Errc::invalid_argument, admin::describe_refusals(changes));
  const auto config = parts_.conf.preview(values);
  if (!config) return tl::unexpected(config.error());
  broker::AccessCandidate candidate;
  const std::string source = effective_acl(config->access);
  if (values.empty() || source != effective_acl(parts_.conf.current().access)) {
    const access::AclFile file = read_acl(source, config->access);
    if (!file.errors.empty()) return fail(Errc::invalid_argument, file.errors.front());
    candidate = {.file = file.rules, .file_is_built_in = source.empty()};
  }
  return broker::ReviewOptions{
      .mode = broker::ReviewMode::preview,
      .candidate = std::make_shared<const broker::AccessCandidate>(std::move(candidate)),
      .candidate_zones = std::make_shared<const broker::Config>(config->node.broker)};
}

/// The copy follows a file whose content has changed since this node last loaded it. A node that merely has
/// another version of the file does not replace the copy.
void AccessWiring::publish_acl_copy(Now now) {
  node::SharedSettings& settings = parts_.context.control.shared_settings();
  if (settings.value("acl_file").empty() || !access_.members_without_live_access().empty()) return;
  const auto loaded = parts_.acl.take_copy();
  if (!loaded || loaded->path != settings.value("acl_file")) return;
  const bool is_edited =
      record_loaded_acl(parts_.conf.current().data_dir, loaded->path, loaded->value) || loaded->is_edited;
  const std::string_view known = settings.value(config::Saved::acl_copy_key);
  if (loaded->value == known || (!known.empty() && !is_edited)) return;
  parts_.shell.event([&](node::Control&) {
    settings.put(config::Saved::acl_copy_key, loaded->value, {"node", "acl_file", parts_.context.name}, now);
  });
}

void AccessWiring::test(const admin::GroupTest& request,
                        std::function<void(const Result<std::string>&)> done) {
  const auto config = parts_.conf.preview(request.changes);
  config ? probe_group(parts_.io, *config, request, done) : done(tl::unexpected(config.error()));
}

}  // namespace meshmq::server
