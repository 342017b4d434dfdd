#include "config/source/emqx_settings.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "config/load.hpp"

namespace meshmq::config {
namespace {

Loaded load_with(const Variables& variables) {
  Request request;
  request.environment = variables;
  return load(request);
}

bool anonymous_comes_in(const Loaded& loaded) {
  return loaded.config.node.broker.allow_anonymous;
}

TEST(EmqxEnvironmentTest, KeysOfAComposeFileCount) {
  const Loaded loaded = load_with({{"EMQX_NODE__NAME", "emqx@10.0.0.1"},
                                   {"EMQX_NODE_COOKIE", "secret"},
                                   {"EMQX_ALLOW_ANONYMOUS", "false"},
                                   {"EMQX_CLUSTER__DISCOVERY", "static"},
                                   {"EMQX_CLUSTER__STATIC__SEEDS", "emqx@10.0.0.1,emqx@10.0.0.2"},
                                   {"EMQX_LISTENER__TCP__EXTERNAL", "1884"}});
  EXPECT_EQ(loaded.errors, std::vector<std::string>());
  EXPECT_EQ(loaded.warnings, std::vector<std::string>());
  EXPECT_EQ(loaded.config.node.name, "emqx@10.0.0.1");
  EXPECT_EQ(loaded.config.mesh.cookie, "secret");
  EXPECT_FALSE(anonymous_comes_in(loaded));
  ASSERT_EQ(loaded.config.listeners.size(), 1U);
  EXPECT_EQ(loaded.config.listeners[0].port, 1884);
}

TEST(EmqxEnvironmentTest, AppliesVariablesOfEmqx5) {
  const Loaded loaded =
      load_with({{"EMQX_HOST", "127.0.0.2"},
                 {"EMQX_CLUSTER__DISCOVERY_STRATEGY", "static"},
                 {"EMQX_CLUSTER__STATIC__SEEDS", R"(["a@127.0.0.2", b@127.0.0.3])"},
                 {"EMQX_CLUSTER__AUTOHEAL", "false"},
                 {"EMQX_DASHBOARD__DEFAULT_PASSWORD", R"("secret")"},
                 {"EMQX_AUTHORIZATION__NO_MATCH", "deny"},
                 {"EMQX_LISTENERS__SSL__DEFAULT__ENABLE", "false"},
                 {"EMQX_LISTENERS__WSS__DEFAULT", "marked_for_deletion"},
                 {"EMQX_LISTENERS__SSL__DEFAULT__BIND", "8883"},
                 {"EMQX_LISTENERS__TCP__DEFAULT__ACCESS_RULES", R"(["allow 10.0.0.0/8", "deny all"])"}});
  EXPECT_EQ(loaded.errors, std::vector<std::string>());
  EXPECT_EQ(loaded.warnings, std::vector<std::string>());
  EXPECT_EQ(loaded.merged.unsupported, std::vector<std::string>());
  EXPECT_EQ(loaded.config.node.name, "emqx@127.0.0.2");
  EXPECT_EQ(loaded.config.discovery.seeds, "a@127.0.0.2,b@127.0.0.3");
  EXPECT_FALSE(loaded.config.node.autoheal);
  EXPECT_EQ(loaded.config.management.default_password, "secret");
  EXPECT_FALSE(loaded.config.node.broker.acl_nomatch_allow);
  ASSERT_EQ(loaded.config.listeners.size(), 2U);
  ASSERT_EQ(loaded.config.listeners[0].access.size(), 2U);
  EXPECT_EQ(loaded.config.listeners[0].access[1].rule, "deny all");
}

TEST(EmqxEnvironmentTest, VariablesOfEmqx4ApplyUnlessTheyOpenWhatEmqx5Closes) {
  const Loaded stale = load_with({{"EMQX_AUTHENTICATION", "[{mechanism = jwt, secret = s}]"},
                                  {"EMQX_ALLOW_ANONYMOUS", "true"},
                                  {"EMQX_ZONE__EXTERNAL__ALLOW_ANONYMOUS", "true"}});
  EXPECT_FALSE(anonymous_comes_in(stale));
  const Loaded stray = load_with({{"EMQX_DASHBOARD__DEFAULT_PASSWORD", "secret"},
                                  {"EMQX_ALLOW_ANONYMOUS", "false"},
                                  {"EMQX_ACL_NOMATCH", "deny"},
                                  {"EMQX_LOG__LEVEL", "info"}});
  EXPECT_FALSE(anonymous_comes_in(stray));
  EXPECT_EQ(stray.config.access.acl_file.find("{allow, all}"), std::string::npos);
  EXPECT_EQ(stray.config.log.level, LogLevel::info);
  EXPECT_EQ(stray.config.listeners.size(), 1U);
}

TEST(EmqxEnvironmentTest, ReportsRestrictionsOfEmqx5ThatItCannotApply) {
  for (const auto& variable : Variables{{"EMQX_LISTENERS__TCP__DEFAULT__ONLY_FROM", "x"},
                                        {"EMQX_AUTHENTICATION__1__BACKEND", "http"},
                                        {"EMQX_AUTHORIZATION__SOURCES__1__TYPE", "ldap"}}) {
    const std::vector<std::string> lines = load_with({variable}).merged.unsupported;
    ASSERT_EQ(lines.size(), 1U) << variable.first;
    EXPECT_TRUE(lines[0].starts_with("environment " + variable.first + ": ")) << lines[0];
  }
  const Loaded kubernetes =
      load_with({{"EMQX_LISTENERS_SERVICE_HOST", "127.0.0.2"}, {"EMQX_DASHBOARD_PORT", "tcp://127.0.0.2:1"}});
  EXPECT_EQ(kubernetes.merged.unsupported, std::vector<std::string>());
  EXPECT_EQ(kubernetes.errors, std::vector<std::string>());
}

TEST(EmqxEnvironmentTest, OwnVariablesCountMore) {
  const Loaded loaded = load_with({{"MESHMQ_NODE__NAME", "ours@10.0.0.1"},
                                   {"EMQX_NAME", "theirs"},
                                   {"EMQX_HOST", "10.0.0.2"},
                                   {"MESHMQ_NODE__COOKIE", "c"}});
  EXPECT_EQ(loaded.config.node.name, "ours@10.0.0.1");
  EXPECT_EQ(load_with({{"EMQX_NAME", "theirs"}, {"EMQX_HOST", "10.0.0.2"}, {"MESHMQ_NODE__COOKIE", "c"}})
                .config.node.name,
            "theirs@10.0.0.2");
}

TEST(EmqxEnvironmentTest, WhatHasNoEffectIsOneLine) {
  const Loaded loaded = load_with({{"EMQX_RPC__MODE", "async"},
                                   {"EMQX_NODE__PROCESS_LIMIT", "2097152"},
                                   {"EMQX_LOADED_PLUGINS", "emqx_management,emqx_recon"},
                                   {"EMQX_COAP__PORT", "5683"}});
  EXPECT_EQ(loaded.errors, std::vector<std::string>());
  EXPECT_EQ(
      loaded.warnings,
      std::vector<std::string>(
          {"environment: ignored variables: EMQX_COAP__PORT, EMQX_RPC__MODE, EMQX_NODE__PROCESS_LIMIT"}));
  EXPECT_TRUE(anonymous_comes_in(loaded));
}

TEST(EmqxEnvironmentTest, PluginsThatDecidedLeaveTheDoorShut) {
  for (const auto& variable : Variables{{"EMQX_LOADED_PLUGINS", "emqx_management,emqx_auth_http"},
                                        {"EMQX_AUTH__JWT__FROM", "username"}}) {
    const Loaded loaded = load_with({{"EMQX_ALLOW_ANONYMOUS", "true"}, variable});
    EXPECT_FALSE(anonymous_comes_in(loaded)) << variable.first;
    ASSERT_FALSE(loaded.warnings.empty());
    EXPECT_NE(loaded.warnings[0].find("allow_anonymous = false"), std::string::npos) << loaded.warnings[0];
    EXPECT_TRUE(anonymous_comes_in(load_with({variable, {"MESHMQ_ALLOW_ANONYMOUS", "true"}})))
        << "who says it to MeshMQ means it";
  }
}

TEST(EmqxEnvironmentTest, ADatabaseHasTheQueriesOfTheImageUnlessTheFileSetsItUp) {
  Layers layers;
  layers.environment = read_environment(Variables{{"EMQX_LOADED_PLUGINS", "emqx_auth_pgsql"},
                                                  {"EMQX_AUTH__PGSQL__PASSWORD_HASH", "md5"},
                                                  {"EMQX_AUTH__PGSQL__ACL_QUERY", ""}});
  const Merged merged = merge(layers);
  EXPECT_EQ(merged.warnings, std::vector<std::string>());
  EXPECT_EQ(merged.settings.at("auth.pgsql.password_hash").value, "md5");
  EXPECT_TRUE(merged.settings.contains("auth.pgsql.super_query"));
  EXPECT_FALSE(merged.settings.contains("auth.pgsql.acl_query"));
  EXPECT_FALSE(merged.settings.contains("auth.mysql.super_query"));
  layers.file = parse_file("auth.pgsql.auth_query = select 1", "meshmq.conf");
  EXPECT_FALSE(merge(layers).settings.contains("auth.pgsql.super_query"));
}

TEST(EmqxEnvironmentTest, AValueThatIsNotUnderstoodShuts) {
  const Loaded loaded = load_with({{"EMQX_ALLOW_ANONYMOUS", "no"},
                                   {"EMQX_LISTENER__TCP__EXTERNAL", "1883"},
                                   {"EMQX_LISTENER__TCP__EXTERNAL__ACCESS__1", "permit 10.0.0.0/8"}});
  EXPECT_EQ(loaded.errors, std::vector<std::string>());
  EXPECT_EQ(loaded.warnings.size(), 2U);
  EXPECT_FALSE(anonymous_comes_in(loaded));
  ASSERT_EQ(loaded.config.listeners.size(), 1U);
  ASSERT_EQ(loaded.config.listeners[0].access.size(), 1U);
  EXPECT_EQ(loaded.config.listeners[0].access[0].rule, "deny all");
}

}  // namespace
}  // namespace meshmq::config
