#include "rest/monitor/emqx_samples.hpp"

#include <fmt/format.h>
#include <re2/re2.h>
#include <algorithm>
#include <map>
#include <utility>
#include "admin/monitor/metric_help.hpp"

namespace meshmq::rest {

namespace {

/// Our names, and the second ones that they have in EMQX.
constexpr std::pair<std::string_view, std::string_view> emqx_aliases[] = {
    {"packets.connect.received", "packets_connect"},
    {"session.takeovered", "session_takenover"},
    {"client.check_acl", "client_authorize"},
    {"client.auth.anonymous", "authentication_success_anonymous"},
    {"client.auth.failure", "authentication_failure"},
    {"client.acl.allow", "authorization_allow"},
    {"client.acl.deny", "authorization_deny"},
    {"client.acl.superuser", "authorization_superuser"},
    {"client.acl.cache_hit", "authorization_cache_hit"},
    {"client.acl.cache_miss", "authorization_cache_miss"},
    {"connections.count", "live_connections_count"},
    {"connections.max", "live_connections_max"},
};

struct EmqxSamples {
  std::vector<EmqxSample> all;

  template <class Number>
  void add(const char* type, std::string_view name, const std::string& help, Number value,
           const std::string& labels = {}) {
    all.push_back({prometheus_name("emqx_", name), type, help, static_cast<double>(value), labels});
    for (const auto& [ours, alias] : emqx_aliases) {
      if (ours == name) add(type, alias, help, value, labels);
    }
  }
};

void add_access_sums(EmqxSamples& samples, const admin::Counters& counters) {
  const auto client = [&](const std::string& name) { return counter_value(counters, "client." + name); };
  samples.add("counter", "authentication_success", "Clients that were accepted, including anonymous ones",
              client("auth.success") + client("auth.anonymous"));
  samples.add("counter", "authorization_nomatch", "ACL checks that no rule matched",
              client("acl.nomatch.allow") + client("acl.nomatch.deny"));
  samples.add("counter", "authorization_matched_allow", "ACL checks that a rule or a backend allowed",
              client("acl.allow") - client("acl.nomatch.allow") - client("acl.superuser"));
  samples.add("counter", "authorization_matched_deny", "ACL checks that a rule or a backend denied",
              client("acl.deny") - client("acl.nomatch.deny"));
}

void add_listener_samples(EmqxSamples& samples, const Exposed& exposed) {
  static const RE2 listener_id("mqtt:([^:]+):(.+)");
  static const RE2 certificate_key(R"(listener\.([^.]+)\.([^.]+)\.certfile)");
  std::string type;
  std::string name;
  const auto labels = [&] {
    return fmt::format("{},{}", prometheus_label("listener_type", type),
                       prometheus_label("listener_name", name));
  };
  for (const admin::ListenerInfo& listener : exposed.listeners) {
    if (!RE2::FullMatch(listener.id, listener_id, &type, &name)) continue;
    for (const auto& [reason, count] : listener.shutdown_counts)
      samples.add("counter", "client_disconnected_reason", "Connections that were closed, by reason", count,
                  fmt::format("{},{}", labels(), prometheus_label("reason", reason)));
  }
  for (const admin::CertificateExpiry& file : exposed.certificates) {
    if (RE2::FullMatch(file.setting, certificate_key, &type, &name))
      samples.add("gauge", "cert_expiry_at", "When a listener's certificate expires, as Unix time", file.at_s,
                  labels());
  }
}

}  // namespace

void EmqxSample::label_with_node(std::string_view node) {
  labels = fmt::format("{}{}{}", prometheus_label("node", node), labels.empty() ? "" : ",", labels);
}

std::uint64_t counter_value(const admin::Counters& counters, std::string_view name) {
  const auto found = std::ranges::find(counters, name, &admin::Counters::value_type::first);
  return found == counters.end() ? 0 : found->second;
}

std::vector<EmqxSample> emqx_samples(const Exposed& exposed) {
  EmqxSamples samples;
  for (const auto& [name, value] : exposed.counters)
    samples.add("counter", name, admin::counter_help(name), value);
  for (const auto& [name, value] : exposed.sizes) samples.add("gauge", name, admin::gauge_help(name), value);
  add_access_sums(samples, exposed.counters);
  add_listener_samples(samples, exposed);
  samples.add("gauge", "vm_cpu_use", "CPU usage of the machine, in percent", exposed.cpu_use);
  samples.add("gauge", "vm_cpu_idle", "Idle CPU time of the machine, in percent", 100 - exposed.cpu_use);
  samples.add("gauge", "vm_total_memory", "Total memory of the machine, in bytes",
              exposed.system.memory_bytes);
  samples.add("gauge", "vm_used_memory", "Resident memory of the process, in bytes",
              exposed.runtime.resident_bytes);
  samples.add("gauge", "cluster_nodes_running", "Cluster members that are running",
              exposed.cluster.running_nodes.size());
  samples.add("gauge", "cluster_nodes_stopped", "Cluster members that are stopped or unreachable",
              exposed.cluster.stopped_nodes.size());
  return std::move(samples.all);
}

std::string exposition(const std::vector<EmqxSample>& samples) {
  struct Family {
    const EmqxSample* first;
    std::map<std::string_view, double> values{};
  };
  std::map<std::string_view, Family> families;
  for (const EmqxSample& sample : samples)
    families.try_emplace(sample.name, Family{&sample}).first->second.values[sample.labels] += sample.value;
  std::string page;
  for (const auto& [name, family] : families) {
    page += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, family.first->help, family.first->type);
    for (const auto& [labels, value] : family.values)
      page += labels.empty() ? fmt::format("{} {}\n", name, value)
                             : fmt::format("{}{{{}}} {}\n", name, labels, value);
  }
  return page;
}

}  // namespace meshmq::rest
