#include "server/diagnostics/checklist.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/acl/client_acl.hpp"
#include "config/anonymous.hpp"
#include "config/secret_findings.hpp"
#include "front/access_rules.hpp"
#include "node/sessions/store/free_space.hpp"

namespace meshmq::server {

namespace {

/// [RFC 5737] 203.0.113.1, which no real host has.
constexpr std::string_view unlisted_address("\xCB\x00\x71\x01", 4);

bool admits_any_host(const config::Listener& listener) {
  front::AccessRules rules;
  for (const config::AccessLine& line : listener.access) {
    if (const auto rule = front::AccessRule::parse(line.rule)) rules.add(*rule);
  }
  return rules.allow(unlisted_address);
}

class Checklist {
 public:
  Checklist(const config::Config& config, const NodeFacts& facts) : config_(config), facts_(facts) {}

  Findings run() && {
    check_listeners();
    check_encryption();
    check_members();
    check_durability();
    check_disk();
    check_limits();
    return std::move(found_);
  }

 private:
  using Names = std::vector<std::string>;

  /// Adds the finding if there are names, and appends them to its message.
  void add_for(const Names& names, Finding finding) {
    if (names.empty()) return;
    finding.message += fmt::format(" ({})", fmt::join(names, ", "));
    found_.push_back(std::move(finding));
  }

  /// Tries a client and a topic that no rule names. What a backend would answer is unknown.
  bool allows_unlisted_topics(const broker::Config& zone) const {
    if (!zone.enable_acl) return true;
    if (facts_.has_acl_backends) return false;
    constexpr std::string_view name = "meshmq-doctor";
    const auto acl = broker::ClientAcl::make(
        facts_.acl, {name, name, unlisted_address, {}, zone.configured_zone()}, zone.acl_nomatch_allow);
    return acl->may_publish("meshmq-unlisted/topic") || acl->may_subscribe("meshmq-unlisted/topic");
  }

  void check_listeners() {
    Names open;
    Names plain;
    Names proxied;
    for (const config::Listener& listener : config_.listeners) {
      if (listener.kind == "unix" || config::is_loopback(listener.host)) continue;
      const std::string key = fmt::format("listener.{}.{}", listener.kind, listener.name);
      if (allows_unlisted_topics(config_.node.broker.zone(listener.zone_index))) open.push_back(key);
      // A load balancer usually terminates TLS.
      if (!listener.has_tls() && !listener.proxy_protocol) plain.push_back(key);
      if (listener.proxy_protocol && admits_any_host(listener)) proxied.push_back(key);
    }
    if (config_.listeners.empty())
      found_.push_back({"no_listener", Severity::warning,
                        "no MQTT listener is enabled, so no client can connect",
                        "Configure a listener, or enable one with `meshmq_ctl conf enable`."});
    add_for(open,
            {"open_acl", Severity::warning, "every client may use topics that no ACL rule names",
             "Allow what clients need, end the ACL with `{deny, all}.`, and keep zone.*.enable_acl on."});
    add_for(plain,
            {"plaintext_clients", Severity::warning, "clients can send passwords and messages unencrypted",
             "Move the clients to a TLS listener, then disable this one or bind it to 127.0.0.1."});
    add_for(proxied, {"open_proxy_protocol", Severity::warning,
                      "any host can send a PROXY header, and so claim any address",
                      "Set the listener's access.1 = allow <load balancer> and access.2 = deny all."});
  }

  void check_encryption() {
    const auto is_remote = [](const config::HttpListener& one) {
      return one.on && !config::is_loopback(one.host);
    };
    Names plain;
    if (is_remote(config_.management.dashboard)) plain.emplace_back("dashboard.listener.http");
    if (is_remote(config_.management.api)) plain.emplace_back("management.listener.http");
    add_for(plain, {"plaintext_management", Severity::warning, "operators can send credentials unencrypted",
                    "Bind it to 127.0.0.1, and use dashboard.listener.https."});
    const std::string& name = config_.node.name;
    if (facts_.members.size() > 1 && config_.mesh.tls_file().empty() &&
        !config::is_loopback(name.substr(name.find('@') + 1))) {
      found_.push_back(
          {"plaintext_links", Severity::warning, "traffic between nodes is unencrypted",
           "Unless the network is trusted, set cluster.proto_dist = inet_tls and node.ssl_dist_optfile."});
    }
  }

  void check_members() {
    Names absent = facts_.seeds;
    for (const std::string& member : facts_.members) std::erase(absent, member);
    add_for(absent, {"seeds_missing", Severity::warning, "seed nodes have not joined this cluster",
                     "Start them and open the inter-node port, or remove them from cluster.static.seeds."});
    if (facts_.members.size() == 1) {
      found_.push_back({"single_node", Severity::advice,
                        "sessions have no replica, because there is only one node",
                        "Add nodes, so that the loss of this one loses no messages."});
    } else if (config_.node.session_copies == 0) {
      found_.push_back({"no_replicas", Severity::serious,
                        "sessions are not replicated, so the loss of a node loses acknowledged messages",
                        "Set cluster.session_copies = 1."});
    }
    if (facts_.members.size() >= 3 && !config_.node.pauses_minority()) {
      found_.push_back(
          {"keep_serving", Severity::advice,
           "all sides of a network partition keep serving, which can duplicate messages",
           "Set cluster.partition_handling = pause_minority, and restart the nodes one by one."});
    }
  }

  void check_durability() {
    Names keys;
    if (config_.store.sync != "on") keys.emplace_back("node.store_sync");
    if (config_.node.broker.in_any_zone([](const broker::Config& zone) { return !zone.durable_sessions; }))
      keys.emplace_back("zone.*.session_store");
    if (!config_.node.forward_ack) keys.emplace_back("cluster.forward_ack");
    add_for(keys, {"not_durable", Severity::warning, "a crash or power loss can lose acknowledged messages",
                   "Return these keys to their defaults."});
    add_for(facts_.pending_keys, {"restart_pending", Severity::warning,
                                  "changed settings are not in effect yet", "Restart the node."});
  }

  void check_disk() {
    if (!facts_.free_disk_bytes) return;
    constexpr std::uint64_t megabyte = node::FreeSpace::megabyte;
    const std::uint64_t free_mb = *facts_.free_disk_bytes / megabyte;
    if (*facts_.free_disk_bytes < node::FreeSpace::needed_max) {
      found_.push_back({"low_disk_space", Severity::warning,
                        fmt::format("node.data_dir has {} MB of free space", free_mb),
                        "Free some space or enlarge the disk, so that at least 1 GB is free."});
    }
    // A node also holds the replicas of as many others as hold its own.
    const node::Config& node = config_.node;
    const std::uint64_t copies = std::min(node.session_copies + 1, facts_.members.size());
    const bool capped = node.session_store_max != 0;
    const std::uint64_t limit_mb =
        capped ? node.session_store_max / megabyte * copies : facts_.backlog_limits / megabyte;
    const std::uint64_t room_mb = free_mb + facts_.stored_bytes / megabyte * copies;
    if (limit_mb <= room_mb) return;
    found_.push_back(
        {"disk_below_limits", Severity::warning,
         fmt::format(
             "{} allow {} MB, but the disk has room for {} MB",
             capped ? "node.session_store_max and the replicas" : "the limits of queues, streams and sinks",
             limit_mb, room_mb),
         "Enlarge the disk, or set a node.session_store_max that fits. Otherwise publishers are refused "
         "before the limits are reached."});
  }

  void check_limits() {
    constexpr std::size_t descriptors_min = 10'000;
    constexpr std::size_t descriptors_of_node = 512;
    std::size_t needed = descriptors_of_node;
    for (const config::Listener& listener : config_.listeners) needed += listener.connections_max;
    if (facts_.descriptors_max < std::min(needed, descriptors_min)) {
      found_.push_back(
          {"descriptor_limit", Severity::warning,
           fmt::format("the process may open only {} files, and each client needs one",
                       facts_.descriptors_max),
           "Raise the limit (LimitNOFILE or `ulimit -n`), or lower the listeners' max_connections."});
    }
    if (config_.node.retained_max == 0) {
      found_.push_back({"unlimited_retained", Severity::advice,
                        "retained messages are unlimited, and every node holds them in memory",
                        "Set retainer.max_retained_messages."});
    }
  }

  const config::Config& config_;
  const NodeFacts& facts_;
  Findings found_;
};

bool has_public_jwt_secret(const config::Access& access) {
  return std::ranges::any_of(access.named_backends, [&](const std::string& name) {
    const auto secret = access.backends.find("auth." + name + ".secret");
    return name.starts_with("jwt") && !access.disabled_backends.contains(name) &&
           secret != access.backends.end() && secret->second.text == "emqxsecret";
  });
}

}  // namespace

Findings check_exposure(const config::Config& config) {
  Findings found = config::secret_findings(config);
  if (const auto open = config::anonymous_access(config)) found.insert(found.begin(), *open);
  if (has_public_jwt_secret(config.access)) {
    found.push_back({"public_jwt_secret", Severity::serious,
                     "auth.jwt.secret is EMQ X's publicly known default: anyone can sign tokens with it",
                     "Set it to a secret, and issue new tokens."});
  }
  return found;
}

Findings check_deployment(const config::Config& config, const NodeFacts& facts) {
  return Checklist(config, facts).run();
}

}  // namespace meshmq::server
