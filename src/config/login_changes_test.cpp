#include "config/login_changes.hpp"

#include <gtest/gtest.h>

#include "config/schema/schema.hpp"

namespace meshmq::config {
namespace {

using LoginChanges = std::vector<node::LoginChange>;

LoginChanges login_changes_of(const std::string& key, const std::string& value, const Merged& before = {}) {
  EXPECT_NE(find_key(key), nullptr) << key;
  Merged after = before;
  after.settings[key] = {key, value, "test"};
  return login_changes({key}, before, after);
}

TEST(LoginChangesTest, NoLimitCacheOrAclKeyOfAnyBackendRepeatsLogins) {
  std::size_t found = 0;
  for (const Key& row : keys()) {
    for (const char* word : {"timeout", "pool", "interval", "reconnect", "cache", "socket_options",
                             "topology", "acl_req", "acl_query", "acl_cmd", "acl_file", "publish"}) {
      if (!row.affects_access() || row.key.find(word) == std::string_view::npos) continue;
      ++found;
      EXPECT_EQ(login_changes_of(instance_of(row.key, "x"), "other"), LoginChanges()) << row.key;
    }
  }
  EXPECT_GT(found, 40U);
}

TEST(LoginChangesTest, OtherKeysNameTheirBackend) {
  for (const std::string key :
       {"auth.http.auth_req.url", "auth.http_2.auth_req.headers.tenant", "auth.http.super_req.method",
        "auth.pgsql.server", "auth.mysql.auth_query", "auth.redis.auth_cmd", "auth.ldap.device_dn",
        "auth.mongo.auth_query.selector", "auth.jwt.acl_claim_name", "auth.files.password_file",
        "auth.http.on_error", "auth.http.precondition", "auth.dynsec.enable"}) {
    const node::LoginChange expected{std::string(name_in("auth.*", key))};
    EXPECT_EQ(login_changes_of(key, "other"), LoginChanges{expected}) << key;
  }
  EXPECT_EQ(login_changes_of("exhook.hook_priority", "1"), LoginChanges());
  EXPECT_EQ(login_changes_of("exhook.request_failed_action", "ignore"), LoginChanges());
  EXPECT_EQ(login_changes_of("exhook.v1_anonymous_result", "on"), LoginChanges());
  EXPECT_EQ(login_changes_of("auth.jwt_2.secret", "new"), (LoginChanges{{"jwt_2", true}}));
}

TEST(LoginChangesTest, OrdersAndHookServersChangeTheWholeChain) {
  for (const char* key : {"auth_order", "zone.a.auth_order", "exhook.server.a.url", "exhook.server.a.enable"})
    EXPECT_EQ(login_changes_of(key, "other"), LoginChanges(1)) << key;
}

TEST(LoginChangesTest, SettingADefaultIsNoChange) {
  EXPECT_EQ(login_changes_of("auth.http.enable", "true"), LoginChanges());
  EXPECT_EQ(login_changes_of("auth.http.auth_req.method", "post"), LoginChanges());
  const std::string action = "exhook.server.a.request_failed_action";
  EXPECT_EQ(login_changes_of(action, "deny"), LoginChanges());
  Merged lenient;
  lenient.settings["exhook.request_failed_action"].value = "ignore";
  EXPECT_EQ(login_changes_of(action, "ignore", lenient), LoginChanges());
  EXPECT_EQ(login_changes_of(action, "deny", lenient), LoginChanges(1));
}

}  // namespace
}  // namespace meshmq::config
