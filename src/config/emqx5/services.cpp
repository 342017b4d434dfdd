// The dashboard, logging, monitoring, retained and delayed messages, rewriting and automatic subscriptions.

#include <fmt/format.h>

#include "config/emqx5/sections.hpp"

namespace meshmq::config::emqx5 {

namespace {

/// Returns false if the listener is disabled.
bool translate_http_listener(Translator& t, const Place& listener, const std::string& key) {
  const Place bind = listener["bind"];
  std::string address = t.text(bind);
  if (!t.flag(listener["enable"], true) || address == "0") {
    t.accept(listener);
    t.set(key, "", bind);
    return false;
  }
  if (t.flag(listener["inet6"], false) && address.find(':') == std::string::npos && !address.empty())
    address.insert(0, "[::]:");
  if (!address.empty()) t.set(key, bind_address(address), bind);
  t.copy(listener["max_connections"], key + ".max_clients");
  if (t.flag(listener["proxy_header"], false))
    t.refuse(listener["proxy_header"], "the dashboard does not support the PROXY protocol");
  t.ignore(listener, "num_acceptors backlog=1024 send_timeout=10s ipv6_v6only=false");
  return true;
}

void translate_https(Translator& t, const Place& listener) {
  // Before 5.1 the options were not in a block of their own.
  const Place options = listener["ssl_options"].or_else(listener);
  const std::string prefix = "dashboard.listener.https";
  if (t.text(listener["bind"], "0") == "0" || !t.flag(listener["enable"], true)) return t.accept(listener);
  if (translate_server_tls(t, options, prefix + ".")) {
    translate_http_listener(t, listener, prefix);
  } else {
    t.warn(listener, "not opened with EMQX's example certificate; set ssl_options.certfile and keyfile");
  }
}

void translate_dashboard(Translator& t, const Place& dashboard) {
  if (translate_http_listener(t, dashboard["listeners.http"], "dashboard.listener.http") &&
      !t.deployment.layers.empty())
    t.imply("dashboard.listener.http", "0.0.0.0:18083");
  translate_https(t, dashboard["listeners.https"]);
  t.copy_each(dashboard, "dashboard.",
              "default_username>default_user.login default_password>default_user.password "
              "token_expired_time>token_lifetime");
  // EMQX answers to any host name. That is safe from DNS rebinding once no password is publicly known.
  if (t.text(dashboard["default_password"], "public") != "public") {
    t.imply("dashboard.hosts", "*");
    t.imply("management.default_application.secret_file", "api-secret");
  }
  t.accept(dashboard["bootstrap_users_file"]);
  t.copy(t.root["api_key.bootstrap_file"].or_else(dashboard["bootstrap_users_file"]),
         "management.bootstrap_apps_file");
  translate_sso(t, dashboard["sso"]);
  t.ignore(dashboard, "sample_interval=10s cors=false swagger_support=true i18n_lang=en");
}

void translate_log(Translator& t, const Place& log) {
  const Place console = log["console"].or_else(log["console_handler"]);
  const Place files = log["file"].or_else(log["file_handlers"]);
  const Place file = files["default"].or_else(files);
  const bool to_console = t.flag(console["enable"], true);
  const bool to_file = file.is(hocon::Kind::object) && t.flag(file["enable"], false);
  const Place first = to_console ? console : file;
  t.copy(first["level"].or_else(file["level"]), "log.level");
  t.copy(first["formatter"], "log.formatter");
  if (to_file) t.set("log.to", to_console ? "both" : "file", file["enable"]);
  for (const Place& handler : {console, file}) {
    t.ignore(handler,
             "level=warning formatter=text time_offset=system timestamp_format=auto payload_encode=text "
             "rotation_count=10 rotation_size=50MB path=${EMQX_LOG_DIR}/emqx.log");
  }
  t.ignore_rest(log);
}

void translate_monitoring(Translator& t) {
  const Place topics = t.root["sys_topics"];
  for (const auto& [theirs, ours] : {std::pair("sys_msg_interval", "broker.sys_interval"),
                                     std::pair("sys_heartbeat_interval", "broker.sys_heartbeat")}) {
    if (t.text(topics[theirs]) == "disabled")
      t.warn(topics[theirs], "these $SYS messages cannot be disabled");
    t.copy(topics[theirs], ours);
  }
  const Place events = topics["sys_event_messages"];
  const bool connected = t.flag(events["client_connected"], true);
  if (t.flag(events["client_disconnected"], true) != connected) {
    t.warn(events[connected ? "client_disconnected" : "client_connected"],
           "these $SYS messages can only be disabled together");
  } else if (!connected) {
    t.set("module.presence", "off", events);
  }
  t.ignore(events, "client_subscribed=false client_unsubscribed=false");
  if (const Place actions = t.root["alarm.actions"]; actions && t.text(actions).empty())
    t.set("alarm.actions", "none", actions);
  if (const Place check = t.root["sysmon.os.mem_check_interval"]; t.text(check) == "disabled")
    t.warn(check, "the memory check cannot be disabled");
  t.copy_each(t.root["alarm"], "alarm.", "actions size_limit validity_period");
  t.copy_each(
      t.root["sysmon.os"], "os_mon.",
      "cpu_check_interval cpu_high_watermark cpu_low_watermark mem_check_interval sysmem_high_watermark");
  t.copy_each(t.root["slow_subs"], "slow_subs.", "enable threshold expire_interval top_k_num stats_type");
  t.copy(t.root["prometheus.enable_basic_auth"], "prometheus.auth");
  t.imply("prometheus.emqx_names", "on");
  t.imply("management.hide_v4_from_exporter", "on");
  t.ignore_rest(t.root["prometheus"]);
}

void translate_retainer(Translator& t, const Place& retainer) {
  if (!t.flag(retainer["enable"], true))
    t.warn(retainer["enable"], "retained messages are stored; mqtt.retain_available = false refuses them");
  t.copy_limit(retainer["max_payload_size"], "retainer.max_payload_size", "256MB");
  t.copy_each(retainer, "retainer.",
              "stop_publish_clear_msg msg_expiry_interval>expiry_interval "
              "backend.max_retained_messages>max_retained_messages");
  // They are always kept on disk too.
  t.accept(retainer["backend.storage_type"]);
  t.accept(retainer["backend.index_specs"]);
  t.ignore(retainer,
           "backend.type=built_in_database backend.enable=true msg_clear_interval=0s delivery_rate=1000/s "
           "max_publish_rate=1000/s");
  t.ignore_rest(retainer);
}

void translate_topic_features(Translator& t) {
  t.copy(t.root["delayed.enable"], "module.delayed");
  t.copy(t.root["delayed.max_delayed_messages"], "module.delayed.max_delayed_messages", "0");
  std::size_t number = 0;
  for (const Place& rule : t.root["rewrite"].items()) {
    const std::string action = t.text(rule["action"], "all");
    const std::string line =
        fmt::format("{} {} {}", t.text(rule["source_topic"]), t.text(rule["re"]), t.text(rule["dest_topic"]));
    // One key for each direction keeps the order of the list.
    ++number;
    if (action != "subscribe") t.set(fmt::format("module.rewrite.pub.rule.{}", number), line, rule);
    if (action != "publish") t.set(fmt::format("module.rewrite.sub.rule.{}", number), line, rule);
  }
}

void translate_auto_subscriptions(Translator& t) {
  std::size_t number = 0;
  for (const Place& topic : t.root["auto_subscribe.topics"].items()) {
    const std::string prefix = fmt::format("module.subscription.{}.", ++number);
    const std::string filter = replace_all(t.text(topic["topic"]), "${host}", "${peerhost}");
    t.set(prefix + "topic", replace_all(filter, "${port}", "${peerport}"), topic);
    t.copy_each(topic, prefix, "qos nl rap rh");
    t.imply(prefix + "check_acl", "off");
  }
}

}  // namespace

void translate_services(Translator& t) {
  translate_dashboard(t, t.root["dashboard"]);
  translate_log(t, t.root["log"]);
  translate_monitoring(t);
  translate_retainer(t, t.root["retainer"]);
  translate_topic_features(t);
  translate_auto_subscriptions(t);
}

}  // namespace meshmq::config::emqx5
