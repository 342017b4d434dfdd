#include "config/translate/translation.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "config/load.hpp"
#include "config/source/source.hpp"

namespace meshmq::config {
namespace {

class TranslationTest : public testing::Test {
 protected:
  Translation emqx(const std::string& text) {
    files["etc/emqx.conf"] = text;
    return without_title(translate_emqx("etc/emqx.conf", read));
  }

  std::map<std::string, std::string> files;
  ReadText read = [this](const std::string& path) -> Result<std::string> {
    const auto file = files.find(path);
    if (file == files.end()) return fail(Errc::io, "cannot read " + path);
    return file->second;
  };

 private:
  static Translation without_title(Translation translation) {
    translation.text.erase(0, translation.text.find("\n\n") + 2);
    return translation;
  }
};

using Lines = std::vector<std::string>;

Lines errors_of(const std::string& text) {
  Layers layers;
  layers.file = parse_file(text, "t");
  return load(merge(layers), {}).errors;
}

/// What EMQ X 4.3 does where its file is silent.
const std::string silence = "allow_anonymous = false\nacl_nomatch = deny\nmqtt.strict_mode = false\n";

TEST_F(TranslationTest, KeysOfEmqxStayAndTheirValuesToo) {
  const auto got =
      emqx("node.name = emqx@10.0.0.1\n\n# why\ncluster.autoclean = 5m\nnode.name = emqx@10.0.0.2\n");
  EXPECT_EQ(got.text, "cluster.autoclean = 5m\nnode.name = emqx@10.0.0.2\n" + silence);
  EXPECT_EQ(got.notes, Lines());
  EXPECT_EQ(got.errors, Lines());
}

TEST_F(TranslationTest, GuestsStayOutWhereSomethingCannotBeRead) {
  const auto got = emqx("include gone.conf\nallow_anonymous = true\nzone.a.allow_anonymous = true\n");
  EXPECT_EQ(got.errors.size(), 1U);
  EXPECT_EQ(got.text.find("allow_anonymous = true"), std::string::npos) << got.text;
}

TEST_F(TranslationTest, WhatEmqxHasAloneIsNamed) {
  const auto got = emqx(
      "node.process_limit = 2048000\n"
      "stomp.default_user.password = secret\n"
      "listener.tcp.external.reuseaddr = true\n"
      "node.dist_use_interface = 10.0.0.1\n"
      "cluster.autoclean = soon\n"
      "cluster.autocleen = 5m\n");
  EXPECT_EQ(got.text, silence);
  EXPECT_EQ(got.dangers,
            Lines({"etc/emqx.conf:4: node.dist_use_interface = 10.0.0.1 is not supported, so the clients "
                   "that it blocks would be accepted: block them by other means, such as a firewall"}));
  ASSERT_EQ(got.notes.size(), 4U);
  EXPECT_EQ(got.notes[0],
            "etc/emqx.conf:2: stomp.default_user.password = *** belongs to the plugin emqx_stomp, which "
            "is not supported");
  EXPECT_TRUE(got.notes[1].starts_with("etc/emqx.conf:5: cluster.autoclean = soon is omitted: expected "));
  EXPECT_EQ(got.notes[2], "etc/emqx.conf:6: cluster.autocleen = 5m is not a known EMQ X 4.3 key");
  EXPECT_EQ(got.notes[3], "etc/emqx.conf:1: node.process_limit = 2048000 does not apply to MeshMQ")
      << "what is harmless comes last";
}

TEST_F(TranslationTest, FilesThatEmqxIncludesAreBesideIt) {
  files["etc/listeners.conf"] = "listener.tcp.external = 0.0.0.0:1883\nnonsense\n";
  const auto got =
      emqx("include {{ platform_etc_dir }}/listeners.conf\nnode.name = emqx@h\ninclude gone.conf\n");
  EXPECT_EQ(got.text, "listener.tcp.external = 0.0.0.0:1883\nnode.name = emqx@h\n" + silence);
  EXPECT_EQ(got.errors, Lines({"etc/listeners.conf:2: expected `key = value`, not 'nonsense'",
                               "cannot read etc/gone.conf"}));
  files["etc/emqx.conf"] = "include emqx.conf\n";
  EXPECT_EQ(translate_emqx("etc/emqx.conf", read).errors.size(), 1U) << "an end to circles";
}

TEST_F(TranslationTest, FilesOfPluginsCountIfTheseAreLoaded) {
  files["data/loaded_plugins"] =
      "{emqx_dashboard, true}.\n{emqx_retainer,false}.\n{emqx_recon, true}.\nemqx_lua_hook.\n";
  files["etc/plugins/emqx_dashboard.conf"] = "dashboard.listener.http = 18080\n";
  files["etc/plugins/emqx_retainer.conf"] = "retainer.max_payload_size = 2MB\n";
  files["etc/plugins/emqx_lua_hook.conf"] = "lua_hook.url = http://h\n";
  const std::string conf = "plugins.etc_dir = etc/plugins/\n";
  const auto got = emqx(conf + "plugins.loaded_file = data/loaded_plugins\n");
  EXPECT_EQ(got.text, "dashboard.listener.http = 18080\n" + silence);
  ASSERT_EQ(got.notes.size(), 3U);
  EXPECT_EQ(got.notes[0],
            "etc/plugins/emqx_lua_hook.conf:1: lua_hook.url = http://h belongs to the plugin emqx_lua_hook, "
            "which is not supported");
  EXPECT_EQ(got.errors, Lines());
  EXPECT_EQ(got.dangers, Lines());
  const auto by_default = emqx(conf);
  EXPECT_EQ(by_default.text, "dashboard.listener.http = 18080\nretainer.max_payload_size = 2MB\n" + silence);
  EXPECT_EQ(
      by_default.notes[0],
      "etc/emqx.conf: cannot read etc/plugins/emqx_management.conf, which may contain further settings");
}

TEST_F(TranslationTest, PluginsThatDecidedInEmqxLeaveTheDoorShut) {
  const std::string conf =
      "allow_anonymous = true\nlistener.tcp.external = 1883\nlistener.tcp.internal = 127.0.0.1:11883\n"
      "listener.tcp.internal.zone = internal\nzone.external.allow_anonymous = true\n"
      "zone.internal.allow_anonymous = true\nzone.internal.bypass_auth_plugins = true\n"
      "plugins.loaded_file = data/loaded_plugins\n";
  for (const char* plugin :
       {"emqx_auth_http", "emqx_auth_jwt", "emqx_auth_pgsql", "emqx_auth_mysql", "emqx_auth_redis",
        "emqx_auth_mongo", "emqx_auth_ldap", "emqx_exhook", "our_own"}) {
    files["data/loaded_plugins"] = fmt::format("{{{}, true}}.\n", plugin);
    const auto got = emqx(conf);
    EXPECT_EQ(got.text,
              "listener.tcp.external = 1883\nlistener.tcp.internal = 127.0.0.1:11883\n"
              "listener.tcp.internal.zone = internal\nzone.external.allow_anonymous = false\n"
              "zone.internal.allow_anonymous = true\nzone.internal.bypass_auth_plugins = true\n"
              "allow_anonymous = false\nacl_nomatch = deny\nmqtt.strict_mode = false\n");
    ASSERT_EQ(got.dangers.size(), 1U);
    EXPECT_NE(got.dangers[0].find(plugin), std::string::npos) << got.dangers[0];
  }
  files["data/loaded_plugins"] =
      "{emqx_management, true}.\n{emqx_auth_mnesia, true}.\n{emqx_auth_http, false}.\n";
  EXPECT_EQ(emqx(conf).dangers, Lines());
  files.erase("data/loaded_plugins");
  EXPECT_EQ(emqx(conf).dangers.size(), 1U) << "who knows what was loaded?";
}

TEST_F(TranslationTest, BackendsComeAlongInTheirOrderAndWithTheirDefaults) {
  std::string taken;
  for (const auto& [name, text] : {std::pair("redis", "auth.redis.ssl = on\n"),
                                   {"jwt", "auth.jwt.secret = s\nauth.jwt.verify_claims.sub = %u\n"},
                                   {"mnesia", ""},
                                   {"http", "auth.http.auth_req.url = https://localhost/\n"},
                                   {"ldap", "auth.ldap.ssl = true\nauth.ldap.ssl.verify = verify_peer\n"},
                                   {"mongo", "auth.mongo.acl_query.selector.1 = username=$all\n"},
                                   {"mysql", "auth.mysql.ssl.cafile = ca.pem\n"},
                                   {"pgsql", "auth.pgsql.pool = 2\n"}}) {
    files[fmt::format("etc/plugins/emqx_auth_{}.conf", name)] = text;
    files["data/loaded_plugins"] += fmt::format("{{emqx_auth_{}, true}}.\n", name);
    taken += text;
  }
  const auto got = emqx("plugins.loaded_file = data/loaded_plugins\nacl_order = file postgres\n");
  EXPECT_EQ(got.text, "acl_order = pgsql,redis,jwt,mnesia,http,ldap,mongo,mysql\n" + taken +
                          "auth_order = redis,jwt,mnesia,http,ldap,mongo,mysql,pgsql\n"
                          "allow_anonymous = false\nacl_nomatch = deny\nmqtt.strict_mode = false\n"
                          "auth.http.ssl.verify = false\nauth.redis.ssl.verify = false\n"
                          "auth.jwt.verify_claims = off\n");
  EXPECT_EQ(got.dangers, Lines());
  EXPECT_EQ(errors_of(got.text), Lines());
}

TEST_F(TranslationTest, AWrongValueOfABackendIsNotDropped) {
  const auto got = emqx("auth.redis.ssl = yes\n");
  EXPECT_EQ(got.dangers.size(), 1U);
  EXPECT_EQ(errors_of(got.text).size(), 1U);
}

TEST_F(TranslationTest, WhatKeptSomebodyOutOfEmqxDoesSoHere) {
  const auto got = emqx(
      "allow_anonymous = false_quick_deny\n"
      "acl_nomatch = never\n"
      "listener.ssl.external = 8883\n"
      "listener.ssl.external.verify = verify_pier\n"
      "listener.ssl.external.fail_if_no_peer_cert = on\n"
      "listener.ssl.external.peer_cert_as_username = email\n"
      "listener.tcp.external = 1883\n"
      "listener.tcp.external.access.1 = allow 10.0.0.0/99\n"
      "listener.tcp.internal = 127.0.0.1:11883 or so\n"
      "listener.wss.external = 8084\n"
      "listener.wss.external.zone = other\n"
      "listener.wss.external.psk_ciphers = PSK-AES128-CBC-SHA\n"
      "zone.other.mountpoint = a/+/\n"
      "zone.other.bypass_auth_plugins = maybe\n");
  EXPECT_EQ(got.text,
            "allow_anonymous = false_quick_deny\n"
            "acl_nomatch = deny\n"
            "listener.ssl.external = 8883\n"
            "listener.ssl.external.verify = verify_peer\n"
            "listener.ssl.external.fail_if_no_peer_cert = true\n"
            "listener.tcp.external = 1883\n"
            "listener.tcp.external.access.1 = deny all\n"
            "listener.tcp.internal = 127.0.0.1:0\n"
            "listener.wss.external = 8084\n"
            "listener.wss.external.zone = other\n"
            "listener.wss.external.psk_ciphers = PSK-AES128-CBC-SHA\n"
            "zone.other.bypass_auth_plugins = false\n"
            "listener.ssl.external.access.0 = deny all\n"
            "listener.wss.external.access.0 = deny all\n"
            "mqtt.strict_mode = false\n");
  EXPECT_EQ(got.dangers.size(), 9U);
  EXPECT_EQ(errors_of(got.text), Lines());
}

TEST_F(TranslationTest, KeysOfEmqxGoWithTheirListeners) {
  files["etc/psk.txt"] = "device:key\n";
  const auto got = emqx(
      "allow_anonymous = true\nacl_nomatch = allow\nmqtt.strict_mode = true\nlistener.ssl.external = 8883\n"
      "listener.ssl.external.psk_ciphers = PSK-AES128-CBC-SHA\npsk.file.path = etc/psk.txt\n");
  EXPECT_EQ(got.dangers, Lines());
  EXPECT_EQ(
      got.text,
      "allow_anonymous = true\nacl_nomatch = allow\nmqtt.strict_mode = true\nlistener.ssl.external = 8883\n"
      "listener.ssl.external.psk_ciphers = PSK-AES128-CBC-SHA\nlistener.ssl.external.psk_file = " +
          std::filesystem::absolute("etc/psk.txt").string() + "\nlistener.ssl.external.psk_keys = text\n");
}

TEST_F(TranslationTest, FilesAreFoundBesideACopyOfEtc) {
  files["etc/acl.conf"] = "{allow, all}.\n";
  files["etc/certs/key.pem"] = "key";
  const auto got = emqx(
      "acl_file = /etc/emqx/acl.conf\nlistener.ssl.external.keyfile = {{ platform_etc_dir }}/certs/key.pem\n"
      "listener.ssl.external.certfile = etc/certs/cert.pem\n");
  const std::string here = std::filesystem::absolute("etc").string();
  EXPECT_EQ(got.text, "acl_file = " + here + "/acl.conf\nlistener.ssl.external.keyfile = " + here +
                          "/certs/key.pem\nlistener.ssl.external.certfile = etc/certs/cert.pem\n" + silence);
}

TEST_F(TranslationTest, AFileOfEmqx5IsOneLine) {
  for (const char* text :
       {"node {\n  name = \"emqx@127.0.0.1\"\n}\n", "## 5\nlisteners.tcp.default.bind = 1883\n",
        "authentication = [\n {mechanism = password_based}\n]\n"}) {
    files["etc/emqx.conf"] = text;
    const auto got = translate_emqx("etc/emqx.conf", read);
    EXPECT_EQ(got.errors.size(), 1U);
    EXPECT_EQ(got.notes, Lines());
    EXPECT_EQ(got.text, "allow_anonymous = false\n");
  }
}

TEST_F(TranslationTest, AByteOrderMarkIsNoPartOfAKey) {
  EXPECT_EQ(emqx("\xEF\xBB\xBF"
                 "allow_anonymous = true\n")
                .text,
            "allow_anonymous = true\nacl_nomatch = deny\nmqtt.strict_mode = false\n");
}

}  // namespace
}  // namespace meshmq::config
