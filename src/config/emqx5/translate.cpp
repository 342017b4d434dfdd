#include "config/emqx5/translate.hpp"

#include "config/emqx5/sections.hpp"

namespace meshmq::config::emqx5 {

namespace {

void refuse_enabled(Translator& t, const Place& list, std::string_view why) {
  for (const Place& one : list.items()) {
    if (t.flag(one["enable"], true)) t.refuse(one, why);
  }
  t.accept(list);
}

void report_missing_features(Translator& t) {
  refuse_enabled(t, t.root["plugins.states"], "plugins are not supported, and this one may control access");
  refuse_enabled(t, t.root["schema_validation.validations"], "schema validation is not supported");
  refuse_enabled(t, t.root["message_transformation.transformations"], "transformations are not supported");
  refuse_enabled(t, t.root["cluster.links"], "cluster linking is not supported; use an MQTT bridge");
  for (const Place& gateway : t.root["gateway"].items()) {
    if (t.flag(gateway["enable"], true))
      t.omit(gateway, "gateways are not supported, so this one does not run");
    t.accept(gateway);
  }
  const std::pair<std::string_view, std::string_view> switched[] = {
      {"psk_authentication", "not applied; set psk_file on a TLS listener to accept pre-shared keys"},
      {"file_transfer", "file transfer is not supported"},
      {"prometheus.push_gateway", "metrics are not pushed; let Prometheus scrape the nodes"}};
  for (const auto& [name, consequence] : switched) {
    if (t.flag(t.root[name]["enable"], false)) t.omit(t.root[name], consequence);
    t.accept(t.root[name]);
  }
}

}  // namespace

std::string own_name(const std::string& name) {
  if (name == "default") return std::string(default_name);
  return name == default_name ? "emqx_" + name : name;
}

Translated translate(const Deployment& deployment, const Host& host) {
  Translator t(deployment, host);
  translate_cluster(t);
  translate_mqtt(t);
  translate_access(t);
  translate_listeners(t);
  write_auth_orders(t);
  t.result().disabled = translate_disabled(deployment, host);
  translate_services(t);
  translate_rules(t);
  translate_exhook(t);
  report_missing_features(t);
  t.ignore(
      t.root,
      "rpc sysmon force_gc force_shutdown overload_protection conn_congestion stats limiter crl_cache trace "
      "telemetry opentelemetry statsd license plugins durable_storage schema_registry topic_metrics "
      "authentication_settings");
  return t.finish();
}

}  // namespace meshmq::config::emqx5
