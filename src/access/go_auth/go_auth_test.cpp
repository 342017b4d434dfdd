// The hashes, the ACL file and the translation of mosquitto-go-auth.

#include <gtest/gtest.h>

#include "access/go_auth/files.hpp"
#include "access/go_auth/hashes.hpp"
#include "broker/acl/client_acl.hpp"
#include "config/translate/translation.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::access::go_auth {

namespace {

TEST(GoAuthHashes, EachHasherReadsOnlyItsOwn) {
  const std::pair<std::string, std::string> hashes[] = {
      {"pbkdf2", "PBKDF2$sha256$10$c2FsdA==$cq7NFCRIh8MW4kAZx+AgtYiI8CmGFJCATTbiC0LZMhq6hB8/zKDmHw=="},
      {"pbkdf2", "$pbkdf2-sha512$i=10,l=16$c2FsdA$Ep9vT9LaH7R5xuDVnDiLXA"},
      {"pbkdf2,utf-8", "PBKDF2$sha512$10$salt$Ep9vT9LaH7R5xuDVnDiLXA=="},
      {"bcrypt", "$2a$04$abcdefghijklmnopqrstuuyvPXIbu7xe6/CED2DzX8z6Si09MlzlW"},
      {"argon2id", sasl::hash_password({.memory_kib = 8}, "pw", "sixteen bytes ok")}};
  for (const auto& [hasher, unused] : hashes) {
    for (const auto& [maker, hash] : hashes) {
      const auto fits = hash_answer(hasher, hash).password.fits;
      EXPECT_EQ(fits && fits("pw"), hasher == maker) << hasher << ' ' << hash;
      EXPECT_FALSE(fits && fits("other"));
    }
  }
  for (const char* hash : {"", "pw", "PBKDF2$sha512$10$c2FsdA==$$", "PBKDF2$sha512$0$c2FsdA==$AAAA"})
    EXPECT_EQ(hash_answer("pbkdf2", hash).decision, node::AuthAnswer::Decision::deny) << hash;
}

TEST(GoAuthFiles, ReadingAndSubscribingAreSeparateRights) {
  Files files;
  ASSERT_TRUE(files.read_passwords("ann:x\nbob:x\n"));
  ASSERT_TRUE(
      files.read_acl("topic subscribe all/#\nuser ann\ntopic read #\ntopic deny secret\npattern write "
                     "d-%c\nuser gone\ntopic #\n"));
  const auto acl_of = [&](const char* user) {
    const auto rules =
        node::AuthAnswer::with_rules(files.rules_of({.client_id = "1", .username = user})).rules;
    return broker::ClientAcl::make({&rules, 1}, {}, false);
  };
  EXPECT_TRUE(acl_of("ann")->may_subscribe("+"));
  EXPECT_FALSE(acl_of("ann")->may_subscribe("#"));
  EXPECT_TRUE(acl_of("ann")->may_receive("$SYS/x"));
  EXPECT_FALSE(acl_of("ann")->may_receive("secret"));
  EXPECT_TRUE(acl_of("bob")->may_subscribe("all/1"));
  EXPECT_FALSE(acl_of("bob")->may_receive("all/1"));
  EXPECT_TRUE(acl_of("bob")->may_publish("d-1"));
  EXPECT_FALSE(acl_of("gone")->may_publish("x"));
  EXPECT_TRUE(files.read_acl("\ntopic dny x").error().message.starts_with("line 2"));
}

constexpr const char* files_plugin =
    "auth_plugin /go-auth.so\nauth_opt_backends files\nauth_opt_files_password_path /p\n";

config::Translation translated(const std::string& text) {
  return config::translate_mosquitto("m.conf", [&](const std::string&) { return text; });
}

TEST(PluginTranslation, RefusesByNameWhatItCannotEnforce) {
  const std::pair<const char*, const char*> cases[] = {
      {"auth_opt_backends files, jwt", "'jwt'"},
      {"auth_opt_check_prefix true", "check_prefix"},
      {"auth_opt_backends http", "http_aclcheck_uri"},
      {"auth_opt_files_register usr", "'usr'"},
      {"acl_file /a", "acl_file"},
      {"mount_point m/", "mount_point"},
      {"plugin /auth-plug.so", "auth-plug"},
      {"plugin /mosquitto_dynamic_security.so\nplugin_opt_config_file /d", "one plugin"}};
  for (const auto& [line, name] : cases) {
    const config::Translation got = translated(std::string("listener 1883\n") + files_plugin + line);
    ASSERT_EQ(got.dangers.size(), 1U) << line;
    EXPECT_NE(got.dangers[0].find(name), std::string::npos) << got.dangers[0];
    EXPECT_NE(got.text.find("access.0 = deny all"), std::string::npos);
  }
}

TEST(PluginTranslation, AppliesOnlyToItsListeners) {
  for (const std::string& text :
       {std::string("per_listener_settings true\nlistener 1\n") + files_plugin +
            "auth_opt_files_acl_path /a\nlistener 2\n",
        std::string("plugin_load d /mosquitto_dynamic_security.so\nplugin_opt_config_file /d\nlistener "
                    "1\nplugin_use d\nlistener 2\n")}) {
    const config::Translation got = translated(text);
    EXPECT_TRUE(got.dangers.empty() && got.errors.empty());
    for (const char* line :
         {"external.acl_nomatch = deny", "external2.auth_order = mnesia,-", "external2.acl_order = mnesia,-"})
      EXPECT_NE(got.text.find(line), std::string::npos) << got.text;
  }
}

}  // namespace

}  // namespace meshmq::access::go_auth
