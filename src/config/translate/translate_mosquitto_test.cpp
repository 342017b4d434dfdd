#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "config/load.hpp"
#include "config/source/source.hpp"
#include "config/translate/translation.hpp"

namespace meshmq::config {
namespace {

using Lines = std::vector<std::string>;

class MosquittoTest : public testing::Test {
 protected:
  Translation translate(const std::string& text, bool ipv6 = false) {
    files["m.conf"] = text;
    return translate_mosquitto("m.conf", read, {.ipv6 = ipv6});
  }
  /// As a node reads it, without what the translation says of every configuration.
  std::map<std::string, std::string> settings(const std::string& text, bool ipv6 = false) {
    const Translation got = translate(text, ipv6);
    EXPECT_EQ(got.errors, Lines());
    Layers layers;
    layers.file = parse_file(got.text, "t");
    EXPECT_EQ(load(merge(layers), {}).errors, Lines()) << got.text;
    std::map<std::string, std::string> result;
    for (const Setting& setting : layers.file.settings) result[setting.key] = setting.value;
    for (const char* key : {"mqtt.max_packet_size", "retainer.max_payload_size", "mqtt.check_property_text",
                            "broker.sys_interval", "broker.sys_heartbeat", "broker.sys_mosquitto_topics"})
      result.erase(key);
    for (const char* zone : {"external", "external2", "external3"}) {
      for (const char* key : {"mqueue_store_qos0", "session_expiry_interval", "retry_interval"})
        result.erase("zone." + std::string(zone) + "." + key);
    }
    return result;
  }
  using Settings = std::map<std::string, std::string>;

  std::map<std::string, std::string> files;
  ReadText read = [this](const std::string& path) -> Result<std::string> {
    const auto file = files.find(path);
    if (file == files.end()) return fail(Errc::io, "cannot read " + path);
    return file->second;
  };
};

TEST_F(MosquittoTest, ReadsFlagsByTheirFirstWord) {
  for (const char* no : {"false", "0", "false # passwords only", "0 1"}) {
    EXPECT_EQ(settings(std::string("listener 1883\nallow_anonymous ") + no + "\n")["allow_anonymous"],
              "false")
        << no;
  }
  for (const char* yes : {"true", "1", "true   # for the sensors"}) {
    EXPECT_EQ(settings(std::string("listener 1883 # all\nallow_anonymous ") + yes + "\n"),
              (Settings{{"listener.tcp.external", "1883"},
                        {"listener.tcp.external.zone", "external"},
                        {"allow_anonymous", "true"},
                        {"acl_file", "/dev/null"}}))
        << yes;
  }
  const Translation got = translate("listener 1883\nallow_anonymous yes\n");
  EXPECT_EQ(got.errors, Lines({"m.conf:2: allow_anonymous yes: expected true or false"}));
  EXPECT_NE(got.text.find("\nallow_anonymous = false\n"), std::string::npos) << "what is misread shuts";
}

TEST_F(MosquittoTest, WithoutListenerThisMachineIsServed) {
  const Settings local = {{"listener.tcp.external", "127.0.0.1:1883"},
                          {"listener.tcp.external.zone", "external"},
                          {"listener.tcp.external2", "[::1]:1883"},
                          {"listener.tcp.external2.zone", "external"},
                          {"allow_anonymous", "true"},
                          {"acl_file", "/dev/null"}};
  EXPECT_EQ(settings("persistence true\n", true), local);
  EXPECT_EQ(settings("max_connections 5\n", true), local) << "there it counts as little";
  EXPECT_EQ(settings("allow_anonymous false\n")["allow_anonymous"], "false");
  files["m.conf"] = "listener 1883 localhost\n";
  const Translation named = translate_mosquitto("m.conf", read, {.ipv6 = true, .localhost_ipv6 = false});
  EXPECT_EQ(named.text.find("[::1]"), std::string::npos) << "where localhost has one address, that is served";
}

TEST_F(MosquittoTest, SysTopicsAreOnUnlessTheirIntervalIsZero) {
  for (const char* line : {"broker.sys_mosquitto_topics = on\n", "broker.sys_interval = 10s\n"}) {
    EXPECT_NE(translate("listener 1883\n").text.find(line), std::string::npos) << line;
    EXPECT_EQ(translate("listener 1883\nsys_interval 0\n").text.find(line), std::string::npos) << line;
  }
}

TEST_F(MosquittoTest, TheListenerOfPortHasWhatStandsBeforeOthers) {
  EXPECT_EQ(settings("bind_address 127.0.0.1\nport 1884\nallow_anonymous true\n")["listener.tcp.external"],
            "127.0.0.1:1884");
  EXPECT_EQ(settings("port 1883\nbind_address ::1\n")["listener.tcp.external"], "[::1]:1883");
  const auto two = settings("max_connections 5\nlistener 9001\nprotocol websockets\nallow_anonymous true\n");
  EXPECT_EQ(two.at("listener.ws.external"), "9001");
  EXPECT_EQ(two.at("listener.tcp.external2"), "1883");
  EXPECT_EQ(two.at("listener.tcp.external2.max_connections"), "5");
  EXPECT_FALSE(settings("tls_version tlsv1.2\nlistener 1884\n").contains("listener.tcp.external2"));
  EXPECT_EQ(settings("cafile /ca\ncertfile /c\nkeyfile /k\nport 8883\n")["listener.ssl.external"], "8883");
}

TEST_F(MosquittoTest, ListenersWithSettingsOfTheirOwnHaveZones) {
  const std::string text =
      "per_listener_settings true\n"
      "listener 1883\nallow_anonymous false\npassword_file /p\n"
      "listener 1884 127.0.0.1\nallow_anonymous true\nacl_file /a\n"
      "listener 1885\n";
  EXPECT_EQ(settings(text), (Settings{{"acl_file", "/a"},
                                      {"acl_nomatch", "deny"},
                                      {"acl_filter_delivery", "on"},
                                      {"acl_deny_will_action", "ignore"},
                                      {"listener.tcp.external", "1883"},
                                      {"listener.tcp.external.zone", "external"},
                                      {"listener.tcp.external2", "127.0.0.1:1884"},
                                      {"listener.tcp.external2.zone", "external2"},
                                      {"listener.tcp.external3", "1885"},
                                      {"listener.tcp.external3.zone", "external"},
                                      {"listener.tcp.external3.access.0", "deny all"},
                                      {"zone.external.enable_acl", "off"},
                                      {"zone.external.allow_anonymous", "false"},
                                      {"zone.external2.bypass_auth_plugins", "true"},
                                      {"zone.external2.allow_anonymous", "true"}}));
  EXPECT_EQ(translate(text).dangers, Lines()) << "all as it was there";
  const Translation two = translate(
      "per_listener_settings true\nlistener 1883\npassword_file /p\nlistener 1884\npassword_file /q\n");
  EXPECT_EQ(two.dangers, Lines({"m.conf:5: password_file /q: `listener 1884` denies all clients (access.0): "
                                "MeshMQ uses one user database for all listeners"}));
  const auto one = settings("listener 1883\nallow_anonymous false\nlistener 1884\nallow_anonymous true\n");
  EXPECT_EQ(one.at("allow_anonymous"), "true") << "without per_listener_settings the last holds for all";
  EXPECT_EQ(one.at("listener.tcp.external2.zone"), "external");
}

TEST_F(MosquittoTest, CertificatesCountAsThere) {
  const auto got = settings(
      "listener 8883\ncertfile /c\nkeyfile /k\ncapath /cas\nrequire_certificate 1\n"
      "use_identity_as_username true\nciphers ECDHE-RSA-AES256-GCM-SHA384\ntls_version tlsv1.2\n"
      "allow_anonymous true\n");
  EXPECT_EQ(got.at("listener.ssl.external.cacertfile"), "/cas");
  EXPECT_EQ(got.at("listener.ssl.external.verify"), "verify_peer");
  EXPECT_EQ(got.at("listener.ssl.external.fail_if_no_peer_cert"), "true");
  EXPECT_EQ(got.at("listener.ssl.external.peer_cert_as_username"), "cn");
  EXPECT_EQ(got.at("listener.ssl.external.tls_versions"), "tlsv1.3,tlsv1.2");
  EXPECT_TRUE(got.at("listener.ssl.external.ciphers").ends_with(":ECDHE-RSA-AES256-GCM-SHA384"));
  EXPECT_EQ(got.at("zone.external.bypass_auth_plugins"), "true") << "the certificate is enough";
  EXPECT_EQ(got.at("zone.external.require_cert_auth"), "on");
}

TEST_F(MosquittoTest, AnIdentityWithoutTlsOpensNoListener) {
  const std::string plain = "per_listener_settings true\nlistener 1883\nuse_identity_as_username true\n";
  for (const char* rest :
       {"require_certificate true\nallow_anonymous true\n", "listener 1884\npassword_file /p\n"})
    EXPECT_EQ(settings(plain + rest)["listener.tcp.external.access.0"], "deny all") << rest;
  EXPECT_FALSE(settings(plain + "allow_anonymous true\n").contains("listener.tcp.external.access.0"));
}

TEST_F(MosquittoTest, PreSharedKeysAreNoPlainTcp) {
  const auto got = settings("psk_file /keys\nlistener 8883\npsk_hint hint\nallow_anonymous true\n");
  EXPECT_EQ(got.at("listener.ssl.external"), "8883");
  EXPECT_EQ(got.at("listener.ssl.external.psk_file"), "/keys");
  EXPECT_EQ(
      translate("listener 8883\npsk_hint hint\n").dangers,
      Lines({"m.conf:2: psk_hint hint: `listener 8883` denies all clients (access.0): psk_file is not set"}));
}

TEST_F(MosquittoTest, AddressesSocketsAndWebSockets) {
  EXPECT_EQ(settings("listener 1883\n", true)["listener.tcp.external"], "[::]:1883");
  EXPECT_EQ(settings("listener 1883\nsocket_domain ipv4\n", true)["listener.tcp.external"], "1883");
  EXPECT_EQ(settings("listener 1883\nsocket_domain ipv6\n", true)["listener.tcp.external.access.1"],
            "deny 0.0.0.0/0");
  EXPECT_EQ(settings("listener 0 /run/m.sock\n")["listener.unix.external"], "/run/m.sock");
  const auto ws =
      settings("listener 9001\nprotocol websockets\nmount_point haus/küche/\nmax_connections -1\n");
  EXPECT_EQ(ws.at("listener.ws.external.mqtt_path"), "/[...]");
  EXPECT_EQ(ws.at("listener.ws.external.fail_if_no_subprotocol"), "false");
  EXPECT_EQ(ws.at("listener.ws.external.mountpoint"), "haus/küche/");
  EXPECT_FALSE(ws.contains("listener.ws.external.max_connections"));
}

TEST_F(MosquittoTest, LimitsAreThoseThatClientsKnow) {
  const std::string all = translate("listener 1883\n").text;
  for (const char* line :
       {"mqtt.max_packet_size = 268435455\n", "retainer.max_payload_size = 268435455\n",
        "zone.external.session_expiry_interval = 36500d\n", "zone.external.mqueue_store_qos0 = false\n"})
    EXPECT_NE(all.find(line), std::string::npos) << line;
  const std::string few = translate(
                              "listener 1883\nmessage_size_limit 1000\npersistent_client_expiration 2w\n"
                              "max_inflight_messages 0\nmax_queued_messages 0\nsys_interval 0\nmax_qos 1\n")
                              .text;
  for (const char* line : {"mqtt.max_packet_size = 2024\n", "zone.external.session_expiry_interval = 336h\n",
                           "zone.external.max_session_expiry_interval = 336h\n",
                           "zone.external.max_inflight = 65535\n", "zone.external.max_mqueue_len = 0\n",
                           "broker.sys_interval = 36500d\n", "zone.external.max_qos_allowed = 1\n"})
    EXPECT_NE(few.find(line), std::string::npos) << line;
}

TEST_F(MosquittoTest, WhatDecidesThereAndIsNotHereShuts) {
  const Translation plugin =
      translate("listener 1883\nallow_anonymous true\npassword_file /p\nplugin /lib/dynsec.so\n");
  ASSERT_EQ(plugin.dangers.size(), 1U);
  EXPECT_TRUE(
      plugin.dangers[0].starts_with("m.conf:4: plugin /lib/dynsec.so: `listener 1883` denies all clients"));
  EXPECT_NE(plugin.text.find("listener.tcp.external.access.0 = deny all\n"), std::string::npos);
  EXPECT_EQ(translate("listener 1883\nclientid_prefixes a-\nallow_anonymous 1\n").dangers.size(), 1U);
  const Translation device = translate("listener 1883\nbind_interface eth1\n");
  EXPECT_EQ(device.dangers.size(), 1U);
  EXPECT_NE(device.text.find("access.0 = deny all\n"), std::string::npos);
  const Translation bridge = translate(
      "listener 1883\nconnection cloud\naddress 10.0.0.9\ntopic # both\nallow_anonymous false\nacl_file "
      "/a\n");
  EXPECT_TRUE(bridge.dangers.empty());
  EXPECT_NE(bridge.text.find("\nacl_file = /a\n"), std::string::npos) << "a bridge does not end the rest";
}

TEST_F(MosquittoTest, APasswordFileRefusesUnknownUsernames) {
  const std::string open = "listener 1883\nallow_anonymous true\n";
  const std::string users = open + "password_file /p\n";
  EXPECT_FALSE(settings(open).contains("zone.external.strict_anonymous"));
  EXPECT_EQ(
      translate(users).notes,
      Lines({"m.conf:3: password_file /p: run `meshmq_ctl data import /p` on the running node to import its "
             "users"}));
  for (const std::string& text : {users, users + "acl_file /a\n"}) {
    EXPECT_EQ(translate(text).dangers, Lines());
    EXPECT_EQ(settings(text)["allow_anonymous"], "true");
    EXPECT_EQ(settings(text)["zone.external.strict_anonymous"], "on");
  }
}

TEST_F(MosquittoTest, WhatItDoesNotKnowIsNamed) {
  const Translation got = translate("lisener 1883\nmax_queued_messages\nhttp_dir /srv\n");
  EXPECT_EQ(got.errors, Lines({"m.conf:2: max_queued_messages: has no value"}));
  EXPECT_EQ(got.dangers, Lines({"m.conf:1: lisener 1883: is not a known mosquitto option; all listeners deny "
                                "access until the line is removed"}));
}

TEST_F(MosquittoTest, WhatCannotBeReadShutsAll) {
  const std::string open = "listener 1883\nallow_anonymous true\n";
  for (const std::string& text :
       {open + "only_friends true\n", open + "max_connections\n", std::string("lisener 1\n")}) {
    const std::string got = translate(text).text;
    EXPECT_NE(got.find("listener.tcp.external.access.0 = deny all\n"), std::string::npos) << got;
  }
  files.clear();
  const Translation none = translate_mosquitto("m.conf", read);
  EXPECT_EQ(none.errors.size(), 1U);
  EXPECT_NE(none.text.find("listener.tcp.external2.access.0 = deny all\n"), std::string::npos) << none.text;
}

TEST_F(MosquittoTest, WordsOfItsVersion21Count) {
  const auto mixed = settings(
      "allow_anonymous true\npassword_file /p\nlistener 1883\nlistener_allow_anonymous false\nlistener "
      "1884\n");
  EXPECT_EQ(mixed.at("zone.external.allow_anonymous"), "false");
  EXPECT_EQ(mixed.at("zone.external2.allow_anonymous"), "true");
  EXPECT_EQ(settings("listener 1883\nenable_proxy_protocol 2\n")["listener.tcp.external.proxy_protocol"],
            "on");
  for (const char* lockout :
       {"plugin_load a /lib/a.so\nlistener 1883\nplugin_use a\n", "listener 80\nprotocol http_api\n"})
    EXPECT_EQ(translate(std::string(lockout) + "allow_anonymous true\n").dangers.size(), 1U) << lockout;
}

TEST_F(MosquittoTest, PatternsAreStrictInFilesOfVersion21) {
  const std::string text = "listener 1883\nacl_file /a\n";
  EXPECT_FALSE(settings(text).contains("acl_strict_patterns"));
  EXPECT_TRUE(translate(text).notes.at(0).ends_with("set acl_strict_patterns = on"));
  for (const char* line : {"listener_allow_anonymous true\n", "plugin /lib/mosquitto_persist_sqlite.so\n"})
    EXPECT_EQ(settings(text + line)["acl_strict_patterns"], "on") << line;
}

TEST_F(MosquittoTest, TheLogStaysHere) {
  EXPECT_EQ(settings("log_dest file /var/log/mosquitto/mosquitto.log\nlog_dest stdout\nlog_type error\n"
                     "log_type information\n")["log.to"],
            "both");
  EXPECT_EQ(settings("log_type none\nlog_dest stderr\n")["log.level"], "error");
}

}  // namespace
}  // namespace meshmq::config
