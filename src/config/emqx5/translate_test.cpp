#include "config/emqx5/translate.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "config/load.hpp"

namespace meshmq::config::emqx5 {
namespace {

using Texts = std::vector<std::string>;

class Emqx5Test : public testing::Test {
 protected:
  /// Translates `text` as /opt/emqx/etc/emqx.conf, and expects that a node accepts the result.
  void run(const std::string& text, bool loads = true) {
    if (!text.empty()) files["/opt/emqx/etc/emqx.conf"] = text;
    const auto found = find_deployment(std::nullopt, host);
    ASSERT_TRUE(found) << found.error().message;
    ASSERT_TRUE(found->has_value());
    result = translate(**found, host);
    Layers layers;
    layers.file.settings = result.settings;
    layers.emqx5 = {.found = true, .settings = result.settings, .defaults = result.defaults};
    merged = merge(layers);
    if (loads) {
      EXPECT_EQ(load(merged, {}).errors, Texts());
      EXPECT_EQ(result.errors, Texts());
      EXPECT_EQ(result.unsupported, Texts());
    }
  }

  void expect_values(const std::map<std::string, std::string>& expected) const {
    for (const auto& [key, value] : expected) {
      const auto setting = merged.settings.find(key);
      EXPECT_EQ(setting == merged.settings.end() ? "" : setting->second.value, value) << key;
    }
  }

  std::map<std::string, std::string> files;
  Host host{.read = [this](const std::string& path) -> Result<std::string> {
              if (!files.contains(path)) return fail(Errc::not_found, "cannot read " + path);
              return files.at(path);
            },
            .exists =
                [this](const std::string& path) {
                  return std::ranges::any_of(
                      files, [&](const auto& file) { return (file.first + "/").starts_with(path + "/"); });
                },
            .name = [] { return "pod-0"; },
            .address = [] { return "10.0.0.7"; }};
  Translated result;
  Merged merged;
};

TEST_F(Emqx5Test, RecognizesItsFilesAndNoOthers) {
  for (const char* text : {"node {\n name = a\n}", "listeners.tcp.default.bind = 1883",
                           "mqtt = {max_inflight = 1}", "node.name = \"emqx@h\"", "{\"mqtt\": {}}"})
    EXPECT_TRUE(is_configuration(text)) << text;
  for (const char* text : {"", "allow_anonymous = false", "mqtt.max_inflight = 1", "acl_file = {allow, all}.",
                           "listener.tcp.a = 1\nlisteners.tcp.b = 2"})
    EXPECT_FALSE(is_configuration(text)) << text;
  host.variables = {
      {"EMQX_LISTENERS_PORT", "tcp://h:1"}, {"EMQX_ALLOW_ANONYMOUS", "false"}, {"EMQX_HOST", "h"}};
  EXPECT_FALSE(find_deployment(std::nullopt, host)->has_value());
}

TEST_F(Emqx5Test, BackendsOfOneKindGetNumbersOnlyIfTheyDiffer) {
  run(R"(
    authentication = [{mechanism = password_based, backend = redis, server = a, cmd = "HMGET u password"}]
    authorization.sources = [{type = redis, server = b, cmd = "HGETALL u"}]
    listeners.tcp.a {bind = 1, authentication = [{mechanism = jwt, secret = k, verify_claims.aud = a}]}
    listeners.tcp.b {bind = 2, authentication = [{mechanism = jwt, secret = k}]}
    listeners.tcp.c {bind = 3, authentication = [{mechanism = jwt, secret = k}]})");
  expect_values({{"auth.redis.server", "a"},
                 {"auth.redis_2.server", "b"},
                 {"acl_order", "redis_2"},
                 {"auth.jwt.verify_claims.aud", "a"},
                 {"auth.jwt_2.verify_claims.aud", ""},
                 {"auth_order", "redis, -mnesia, -jwt, -http, -pgsql, -mysql, -mongo, -jwt_2"},
                 {"zone.tcp_c.auth_order", "jwt_2, -mnesia, -jwt, -http, -pgsql, -mysql, -redis, -mongo"}});
}

TEST_F(Emqx5Test, ConnectorsAndActionsRunWithTheDefaultsOfItsSchema) {
  files["/token"] = "from-file";
  run(R"(connectors {
      mysql.c {server = h, database = d}
      matrix.c {server = h, database = d, username = u}
      mqtt.c {server = "h:1", connect_timeout = 3s, static_clientids = []}
      kafka_producer.c {bootstrap_hosts = h, ssl {enable = true, server_name_indication = auto}}
      influxdb.c.parameters {bucket = b, org = o, token = "file:///token"}
      mongodb.c {database = d, srv_record = false, use_legacy_protocol = auto, topology.max_overflow = 0,
                 parameters {mongo_type = rs, servers = "a,b", replica_set_name = r, w_mode = unsafe}}
    }
    actions {
      mysql.a {connector = c, parameters.undefined_vars_as_null = false}
      matrix.a {connector = c, parameters {}}
      mongodb.a {connector = c, parameters {}}
      mqtt.a {connector = c, local_topic = t, parameters {topic = u, payload = "", local.topic = t}}
    })");
  EXPECT_EQ(result.omitted, Texts());
  expect_values({{"resource.mysql:c.username", "root"},
                 {"resource.mqtt:c.connect_timeout", "3s"},
                 {"resource.influxdb:c.token", "from-file"},
                 {"resource.mongodb:c.replica_set", "r"},
                 {"action.mongodb:a.collection", "mqtt"}});
  EXPECT_TRUE(std::ranges::any_of(
      result.warnings, [](const std::string& line) { return line.find("payload: is empty") != line.npos; }));
}

TEST_F(Emqx5Test, LayersOverrideEachOtherInTheOrderOfEmqx) {
  files["/opt/emqx/etc/base.hocon"] = "mqtt {max_inflight = 1, max_awaiting_rel = 1, max_subscriptions = 1}";
  files["/data/configs/cluster.hocon"] =
      "mqtt {max_awaiting_rel = 2, max_subscriptions = 2, max_mqueue_len = 2}";
  host.variables = {{"EMQX_MQTT__MAX_MQUEUE_LEN", "4"}};
  run("node.data_dir = \"/data\"\nmqtt {max_subscriptions = 3, max_mqueue_len = 3}");
  expect_values({{"zone.external.max_inflight", "1"},
                 {"zone.external.max_awaiting_rel", "2"},
                 {"zone.external.max_subscriptions", "3"},
                 {"zone.external.max_mqueue_len", "4"},
                 {"node.data_dir", ""}});
  EXPECT_EQ(merged.settings.at("zone.external.max_subscriptions").origin, "/opt/emqx/etc/emqx.conf:2");
  files["/data/configs/cluster-override.conf"] = "mqtt.max_mqueue_len = 5";
  run("");
  expect_values({{"zone.external.max_inflight", ""}, {"zone.external.max_mqueue_len", "5"}});
}

TEST_F(Emqx5Test, NodesAreNamedAsInTheImage) {
  const auto name_with = [this](Variables variables) {
    host.variables = std::move(variables);
    host.variables.emplace_back("EMQX_CLUSTER__DNS__NAME", "h.ns.svc");
    host.variables.emplace_back("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    run("node {name = \"emqx@127.0.0.1\"}", false);
    return merged.settings.at("node.name").value;
  };
  const std::string strategy = "EMQX_CLUSTER__DISCOVERY_STRATEGY";
  EXPECT_EQ(name_with({}), "emqx@127.0.0.1");
  EXPECT_EQ(name_with({{"EMQX_HOST", "a.b"}, {"EMQX_NAME", "n"}}), "n@a.b");
  EXPECT_EQ(name_with({{"EMQX_HOST", "a.b"}, {"EMQX_NODE_NAME", "x@y.z"}}), "x@y.z");
  EXPECT_EQ(name_with({{strategy, "dns"}}), "emqx@10.0.0.7");
  EXPECT_EQ(name_with({{strategy, "dns"}, {"EMQX_CLUSTER__DNS__RECORD_TYPE", "srv"}}), "emqx@pod-0.h.ns.svc");
  EXPECT_EQ(name_with({{strategy, "k8s"}, {"EMQX_CLUSTER__K8S__ADDRESS_TYPE", "dns"}}),
            "emqx@10-0-0-7.default.pod.cluster.local");
  EXPECT_EQ(name_with({{strategy, "k8s"}, {"EMQX_CLUSTER__K8S__ADDRESS_TYPE", "hostname"}}),
            "emqx@pod-0.emqx.default.svc.cluster.local");
  expect_values({{"cluster.k8s.suffix", "svc.cluster.local"}});
}

TEST_F(Emqx5Test, ValuesAreSpelledAsMeshmqDoes) {
  run(R"(mqtt {max_subscriptions = infinity, retry_interval = 30000, server_keepalive = disabled
               upgrade_qos = true
               keepalive_multiplier = 2.5, mqueue_priorities {"a/b" = 3}, idle_timeout = infinity
               session_expiry_interval = 0s, shared_subscription_strategy = local}
         listeners.tcp.default {bind = ":::1884", max_conn_rate = "600/m", bytes_rate = "1MB/10s"
                                mountpoint = "100%u/${username}/"}
         listeners.tcp.external.bind = 1885
         rewrite = [{action = publish, source_topic = "x/#", re = "^x/(.+)$", dest_topic = "z/$1"}]
         auto_subscribe.topics = [{topic = "c/${clientid}", qos = 1}]
         flapping_detect {enable = true, max_count = 3})");
  expect_values({{"zone.tcp_default.max_subscriptions", "0"},
                 {"zone.external.retry_interval", "30000ms"},
                 {"zone.external.server_keepalive", ""},
                 {"zone.external.upgrade_qos", "on"},
                 {"zone.external.keepalive_backoff", "1.25"},
                 {"zone.external.mqueue_priorities", "a/b=3"},
                 {"listener.tcp.external", "[::]:1884"},
                 {"listener.tcp.emqx_external", "0.0.0.0:1885"},
                 {"listener.tcp.external.max_conn_rate", "10"},
                 {"listener.tcp.external.zone", "tcp_default"},
                 {"listener.tcp.external.mountpoint", "100${%}u/${username}/"},
                 {"zone.tcp_default.rate_limit.conn_bytes_in", "1MB,10s"},
                 {"zone.tcp_default.enable_flapping_detect", "on"},
                 {"flapping_detect_policy", "3, 1m, 5m"},
                 {"module.rewrite.pub.rule.1", "x/# ^x/(.+)$ z/$1"},
                 {"module.subscription.1.topic", "c/${clientid}"}});
}

TEST_F(Emqx5Test, TlsListenersOpenOnlyWithACertificateOfTheOperator) {
  const std::string text =
      R"(listeners.ssl.default.ssl_options {certfile = "etc/certs/cert.pem", verify = verify_peer}
                              mqtt.peer_cert_as_username = cn)";
  run(text);
  expect_values({{"listener.ssl.external", ""}, {"listener.ssl.external.verify", ""}});
  for (const char* name : {"cert.pem", "key.pem", "cacert.pem"})
    files[std::string("/opt/emqx/etc/certs/") + name] = "x";
  run(text);
  expect_values({{"listener.ssl.external", "0.0.0.0:8883"},
                 {"listener.ssl.external.cacertfile", "/opt/emqx/etc/certs/cacert.pem"},
                 {"listener.ssl.external.peer_cert_as_username", "cn"},
                 {"listener.wss.external.keyfile", "/opt/emqx/etc/certs/key.pem"},
                 {"listener.tcp.external.peer_cert_as_username", ""}});
}

TEST_F(Emqx5Test, Backends) {
  files["/run/secret"] = "from-file\r\n";
  host.variables = {{"EMQX_AUTHENTICATION__1__SECRET", "file:///run/secret"}};
  run(R"(authentication = [
           {mechanism = jwt, verify_claims {"a.b" = "${username}"}}
           {mechanism = password_based, backend = redis, server = "h:1"
            cmd = "HMGET u:${username} password_hash"
            password_hash_algorithm {name = pbkdf2, mac_fun = sha512, iterations = 10}}
           {mechanism = password_based, backend = mysql, enable = false}
           {mechanism = password_based, backend = mongodb, server = "h:2", database = d, collection = users
            filter {name = "${username}"}, password_hash_algorithm {name = md5, salt_position = suffix}}]
         authorization.sources = [{type = redis, server = "h:1"
                                   cmd = "HGETALL a:${username}", pool_size = 16}])");
  expect_values({{"auth_order", "jwt, redis, mongo, -mnesia, -http, -pgsql, -mysql"},
                 {"allow_anonymous", "false"},
                 {"auth.jwt.secret", "from-file"},
                 {"auth.jwt.verify_claims.a%2Eb", "${username}"},
                 {"auth.redis.password_hash", "pbkdf2,sha512,10,64"},
                 {"auth.redis.on_error", "ignore"},
                 {"auth.redis.pool", "16"},
                 {"auth.mongo.on_error", ""},
                 {"auth.mongo.auth_query.selector", "name=${username}"},
                 {"auth.mongo.auth_query.password_hash", "md5,salt"},
                 {"acl_file", "none"}});
  files.erase("/run/secret");
  run("", false);
  EXPECT_EQ(
      result.errors,
      Texts{"environment EMQX_AUTHENTICATION__1__SECRET: authentication.1.secret: cannot read /run/secret"});
}

TEST_F(Emqx5Test, TwoCopiesOfACertificateAreNoConflict) {
  const std::string text = R"(
    authentication {mechanism = password_based, backend = http, url = "https://h", ssl.cacertfile = "/a"}
    authorization.sources = [{type = http, url = "https://h", ssl.cacertfile = "/b"}])";
  files = {{"/a", "one"}, {"/b", "one"}};
  run(text);
  expect_values({{"acl_order", "http"}});
  files["/b"] = "another";
  run(text);
  expect_values({{"acl_order", "http_2"}, {"auth.http_2.ssl.cacertfile", "/b"}});
}

TEST_F(Emqx5Test, TheChainOfAListenerAppliesToItAlone) {
  run("listeners.ws.default.authentication {mechanism = jwt, secret = s}");
  expect_values({{"zone.ws_default.allow_anonymous", "false"},
                 {"zone.ws_default.auth_order", "jwt, -mnesia, -http, -pgsql, -mysql, -redis, -mongo"},
                 {"auth_order", "-mnesia, -jwt, -http, -pgsql, -mysql, -redis, -mongo"},
                 {"allow_anonymous", ""}});
}

TEST_F(Emqx5Test, WhatMayRestrictAccessAndIsNotAppliedIsNamedWithItsLine) {
  const std::string built_in = "{mechanism = password_based, backend = built_in_database}";
  const std::string sql = "server = h, database = d, query = q";
  const Texts texts = {"listeners.tcp.default.only_from = x",
                       "listeners.tcp.default.enable = no",
                       "listeners.udp.a.bind = 1",
                       "listeners.ssl.default.ssl_options.enable_crl_check = true",
                       "zones.default.mqtt.new_limit = 1",
                       "mqtt.clientid_override = \"cn\"",
                       "authentcation = [" + built_in + "]",
                       "allow_anonymous = false",
                       "authentication = [{mechanism = password_based, backend = ldap}]",
                       "authentication = [{mechanism = jwt, secret = s, only_if = x}]",
                       "authorization.sources = [{type = http}]",
                       "authorization.sources = x",
                       "plugins.states = [{name_vsn = a}]",
                       "authentication = " + built_in + ", listeners.tcp.a.authentication = " + built_in,
                       "authorization.sources = [{type = mysql, " + sql + "}, {type = mysql, " + sql + "}]"};
  for (const std::string& text : texts) {
    run("node {}\n" + text, false);
    ASSERT_FALSE(result.unsupported.empty()) << text;
    EXPECT_TRUE(result.unsupported[0].starts_with("/opt/emqx/etc/emqx.conf:2: ")) << result.unsupported[0];
  }
}

TEST_F(Emqx5Test, ARuleThatNeedsJqIsNamedAndTheOthersRun) {
  run(R"(rule_engine.rules {
           a {sql = "SELECT jq('.', payload) FROM \"t\"", actions = [{function = console}]}
           b {sql = "SELECT * FROM \"t\"", actions = [{function = console}]}
         })");
  const auto names_it = [](const std::string& line) {
    return line.starts_with("!!!! /opt/emqx/etc/emqx.conf:2: rule_engine.rules.a");
  };
  EXPECT_EQ(std::ranges::count_if(result.warnings, names_it), 1);
  expect_values({{"rule.a.sql", ""}, {"rule.b.sql", R"(SELECT * FROM "t")"}});
  EXPECT_EQ(merged.settings.at("rule.b.sql").origin, "/opt/emqx/etc/emqx.conf:3");
}

}  // namespace
}  // namespace meshmq::config::emqx5
