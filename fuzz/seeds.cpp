// First inputs of the fuzzers, the same ones every time: fuzz_seeds DIRECTORY.

#include "seeds.hpp"

#include <array>
#include <fstream>
#include <iostream>
#include <string>

#include "broker/streams/stream_signals.hpp"
#include "mqtt/encoder.hpp"
#include "mqtt/testing/packet_generator.hpp"
#include "protobuf/writer.hpp"

namespace meshmq::fuzz {

void Seeds::add(std::string_view fuzzer, std::string_view bytes) {
  const std::filesystem::path directory = directory_ / fuzzer;
  std::filesystem::create_directories(directory);
  std::ofstream(directory / ("seed-" + std::to_string(++number_)), std::ios::binary) << bytes;
}

namespace {

using namespace std::literals;
using mqtt::Role;
using mqtt::Version;

/// The fuzzer's first byte says version and reader.
void add_packets(Seeds& seeds) {
  constexpr std::array versions = {Version::v3_1, Version::v3_1_1, Version::v5};
  mqtt::testing::PacketGenerator generator(1);
  for (std::size_t v = 0; v < versions.size(); ++v) {
    for (const Role role : {Role::server, Role::client}) {
      for (const mqtt::PacketType type : mqtt::testing::types_read_by(role, versions[v])) {
        std::string bytes(1, static_cast<char>(v | (role == Role::client ? 4U : 0U)));
        mqtt::encode_packet(generator.make(type, versions[v], role), versions[v], bytes);
        if (bytes.size() < 500) seeds.add("codec", bytes);
      }
    }
  }
}

void add_streams(Seeds& seeds) {
  seeds.add("streams", "$stream/log@-1h30m/+/b/#\nt/#\nt/\nt/a/b");
  seeds.add("streams", "$stream/log@1798761600000000\n+/a/+\n\nt/a/b");
  const auto record = broker::make_stream_record(*mqtt::Message::make({.topic = "t", .expiry_s = 9}), {1, 2});
  seeds.add("streams", encode_stream_signal(broker::StreamSignal{.what = broker::StreamFetch{"t/#"}}, 0, 0));
  seeds.add("streams", encode_stream_signal(
                           broker::StreamSignal{.what = broker::StreamPage{.records = {{2, record}}}}, 0, 0));
}

void add_topics(Seeds& seeds) {
  seeds.add("topics", "a/b/c\n+/b/#\n#\n$SYS/#\na/+\n=a/b/c\n=$SYS/x\n-#\n=a\n=a/b");
  seeds.add("topics", "/\n+\n+/+\n=/\n=//\n/+/\n=/a/\n-+/+\n=/");
  seeds.add("topics", "$share/g/a/#\n$queue/t\n$share//a\n$share/g\na#\n+a\n\xE2\x82\xAC/+\n=\xE2\x82\xAC/x");
}

/// Random at first; the fuzzer finds the way from there.
void add_sessions(Seeds& seeds) {
  Random random(3);
  for (int i = 0; i < 12; ++i) {
    std::string bytes(1, static_cast<char>(random.next()));
    for (std::uint64_t n = 10 + random.below(100); n > 0; --n) {
      if (random.percent(30))
        bytes += static_cast<char>(16 + 32 * random.below(4));  // CONNECT of one of the first
      bytes += static_cast<char>(random.percent(50) ? 19 + random.below(12) : random.next());
      bytes += static_cast<char>(random.below(8));
    }
    seeds.add("session", bytes);
    seeds.add("session", '\xF0' + bytes);  // with drawn settings and long names
  }
}

void add_scram(Seeds& seeds) {
  const std::string first = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
  const auto with = [&](std::string_view text) {
    return '\1' + std::string(1, static_cast<char>(text.size())) + std::string(text);
  };
  seeds.add(
      "scram",
      with(first) + "c=biws,r=rOprNGfwEbeRWgbNEkqOserver,p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
  seeds.add("scram", with("y,a=j=2C=3Doe,n=j=2C=3Doe,r=CLIENT,ext=1") + ",p=AAAA");
  seeds.add("scram", with("p=tls-unique,,n=user,r=x") + first);
  seeds.add("scram", with("public") + "sha256$c2FsdA==$8u9/mu2yw7UEC8FmkaEXd1ipKtkeHud3cCFaMyv2CZ8=");
  seeds.add("scram", with("public") + "plain$$cHVibGlj");
}

void add_front(Seeds& seeds) {
  seeds.add("proxy_header", "PROXY TCP4 10.0.0.1 10.0.0.2 1234 1883\r\n");
  seeds.add("proxy_header", "PROXY TCP6 ::1 2001:db8::1 1234 1883\r\nmore");
  seeds.add("proxy_header", "PROXY UNKNOWN\r\n");
  const std::string v2 = "\r\n\r\n\0\r\nQUIT\n"s;
  seeds.add("proxy_header", v2 + "\x20\0\0\0"s);
  seeds.add("proxy_header", v2 + "\x21\x11\0\x0C\x0A\0\0\1\x0A\0\0\2\x04\xD2\x07\x5B"s);
  seeds.add("proxy_header", v2 + "\x21\x21\0\x24"s + std::string(32, '\1') + "\x04\xD2\x07\x5B"s);
  seeds.add("proxy_header", v2 + "\x21\x11\0\x1A\x0A\0\0\1\x0A\0\0\2\x04\xD2\x07\x5B"
                                 "\x20\0\x0B\x01\0\0\0\0\x22\0\x03"
                                 "abc"s);
  seeds.add("proxy_header", "allow 10.0.0.0/8");
  const std::string request =
      "GET /mqtt HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
      "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Protocol: mqtt\r\n"
      "Sec-WebSocket-Version: 13\r\nOrigin: http://localhost:18083\r\nX-Forwarded-For: 10.0.0.1\r\n"
      "Sec-WebSocket-Extensions: permessage-deflate; client_max_window_bits=10\r\n\r\n";
  seeds.add("websocket", "\0\1\1"s + request);
  seeds.add("websocket", "\0\0\0"s + request);
  seeds.add("websocket",
            "\1\0\x82\x83\1\2\3\4"
            "abc\x02\x81\0\0\0\0x\x89\x80\0\0\0\0\x80\x80\0\0\0\0"s);
  seeds.add("websocket",
            "\1\1\xC2\x83\1\2\3\4"
            "abc\x88\x82\0\0\0\0\x03\xE8"s);
  seeds.add("websocket", "\1\0\x82\xFE\0\x80\1\2\3\4"s + std::string(128, 'x'));
  seeds.add("websocket", "\2\1\6\7\xCA\x48\xCD\xC9\xC9\x07\0\1"s);
  seeds.add("websocket", "\3\1\6\5hello\5hello"s);
  seeds.add("websocket", "\4\x10\3abc\xC0\0\x30\x80\1"s + std::string(130, 'x'));
}

void add_protobuf(Seeds& seeds) {
  using protobuf::Writer;
  const auto pair = [](std::string_view a, std::string_view b) {
    return Writer().bytes(1, a).bytes(2, b).take();
  };
  const std::string message = Writer()
                                  .varint(3, 1)
                                  .bytes(5, "$delayed/1/a")
                                  .bytes(6, "x")
                                  .bytes(8, pair("allow_publish", "false"))
                                  .take();
  seeds.add("exhook", Writer().bytes(1, pair("message.publish", "a/+/#")).take());
  seeds.add("exhook", Writer().varint(1, 2).varint(3, 1).bytes(4, message).take());
  const std::string metric =
      Writer().bytes(1, "heat").varint(2, UINT64_MAX).varint(4, 9).float32(12, 1.5F).take();
  const std::string table = Writer().bytes(2, "c").bytes(3, "\3\4").bytes(4, "\n\2\b\1").take();
  for (const std::string& value :
       {Writer().bytes(17, table).take(), Writer().bytes(18, pair("1", metric)).take(),
        Writer().bytes(9, pair("k", "\b\1")).bytes(16, "x").take()})
    seeds.add("sparkplug", Writer().varint(1, 1).bytes(2, metric + value).take());
}

void add_jwt(Seeds& seeds) {
  seeds.add("jwt", std::string(1, '\0') + "eyJhbGciOiJIUzI1NiJ9.e30.c2ln");
  const std::string issued =
      "\1" + counted(R"({"alg":"HS256","kid":"a"})") + R"({"sub":"ann","aud":["mqtt"],)";
  seeds.add("jwt", issued + R"("exp":2e3,"nbf":"5","iat":1,"acl":{"pub":["a/%c"],"sub":["eq #"],"all":[]}})");
  seeds.add("jwt", issued + R"("acl":[{"permission":"allow","action":"publish","topic":"${username}/#"}]})");
  seeds.add("jwt", "\1" + counted(R"({"alg":"none","crit":[]})") + "{}");
  const std::string keys = "\2" + counted(std::string(64, 's')) + R"({"keys":[{"kty":)";
  // The generator of P-256.
  const std::string x = R"("x":"axfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpY"}]})";
  const std::string y = R"("y":"T-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU",)";
  seeds.add("jwt", keys + R"("EC","alg":"ES256","crv":"P-256",)" + y + x);
  seeds.add("jwt", keys + R"("OKP","alg":"EdDSA","crv":"Ed25519",)" + x);
  seeds.add("jwt", keys + R"("RSA","alg":"PS256","e":"AQAB","n":")" + std::string(85, 'x') + R"(Q"}]})");
  seeds.add("jwt", keys + R"("oct","alg":"HS512","use":"sig","k":"c2ln"}]})");
}

void add_backup_manifest(Seeds& seeds) {
  seeds.add("backup_manifest",
            "meshmq-backup 1\ntime 1700000000000\nabsent b@h\nnode a@h 0.5.0\nfile membership 70 0000000a\n"
            "file store/CURRENT 16 ffffffff\nfile sessions/store/CURRENT 16 0\nfile store/000004.log 0 0\n");
}

void add_hocon(Seeds& seeds) {
  seeds.add("hocon", "a { b = 1 c = [x@h, 15s, {d: null}] } # comment\na.c.3.e = \"\\u00e9\"\n");
  seeds.add("hocon", "a = ${b} {y = 2}\nb.x = ${?c} text\ninclude \"d = 1.5\"\ninclude required(\"self\")\n");
  seeds.add("hocon", "sql = \"\"\"~\n  SELECT *\n    FROM t~\"\"\"\n");
}

void add_rule_sql(Seeds& seeds) {
  const std::string payload = R"({"a":[1,-2.5e3,{"b":"{\"k\":null}"}],"s":"\u00e4/${v}","topic":"t/a"})";
  for (const char* statement : {
           "SELECT *, payload.a[-1].b.k AS v.w[0], payload.a[1..2] FROM \"t/#\", \"$events/#\" WHERE qos IN "
           "(0)",
           "FOREACH payload.a AS e DO CASE WHEN e > 1 THEN e div 2 ELSE -[1..3] END v INCASE NOT e = 1 FROM "
           "'t'",
           "SELECT regex_replace(payload.s, '(.)/', '\\1&') + pad(upper(topic), 9, 'both') AS v FROM \"#\"",
           "SELECT subbits(gunzip(gzip(payload)), 3, 32, 'float'), term_decode(term_encode(flags)) FROM "
           "\"#\"",
           "SELECT sprintf('~5.2f ~p', 1.5, split(topic, '/')), map_put('a.b', 1, payload) FROM \"#\"",
           "SELECT rfc3339_to_unix_ts(format_date('second', 60, '%Y-%m-%dT%H:%M:%S%:z', 9)) FROM \"#\"",
           "SELECT kv_store_put(1, map(payload)), kv_store_get(1) FROM \"#\" WHERE topic =~ '+/a' OR 1 <> 2",
       }) {
    for (const char dialect : {'0', '1'})
      seeds.add("rule_sql", std::string(1, dialect).append(statement).append(1, '\0').append(payload));
  }
}

void add_mosquitto_translations(Seeds& seeds) {
  const auto add = [&](const std::string& text) { seeds.add("translations", "\0listener 1883\n"s + text); };
  add("acl_file /a\npersistent_client_expiration 90s\nconnection b\naddress h:1883\ntopic # both 1 x/ y/\n");
  add("plugin_load u /mosquitto_password_file.so\nplugin_opt_password_file /u\nplugin_use u\nlistener 2\n"
      "listener_allow_anonymous true\nglobal_plugin /mosquitto_acl_file.so\nplugin_opt_acl_file /a\n");
  add("plugin /mosquitto_dynamic_security.so\nplugin_opt_config_file /d\n\0{\"changeIndex\":1}"s);
  add("auth_plugin /go-auth.so\nauth_opt_backends jwt, mongo\nauth_opt_jwt_mode remote\nauth_opt_jwt_host h\n"
      "auth_opt_jwt_port 80\nauth_opt_jwt_getuser_uri /u\nauth_opt_jwt_aclcheck_uri /a\n"
      "auth_opt_mongo_host h\nauth_opt_hasher bcrypt\nauth_opt_cache true\n");
  add("auth_plugin /auth-plug.so\nauth_opt_backends http\nauth_opt_http_ip h\nauth_opt_http_port 80\n"
      "auth_opt_http_getuser_uri /u\nauth_opt_http_superuser_uri /s\nauth_opt_http_aclcheck_uri /a\n");
}

void add_emqx_translations(Seeds& seeds) {
  seeds.add("translations", "\1listener.tcp.external = 1883\ninclude more.conf\n\0allow_anonymous = true\n"s);
  seeds.add("translations",
            "\2listeners.tcp.a { bind = 1884, enable = false, max_conn_rate = 5 }\n"
            "authentication = [{ mechanism = jwt, algorithm = hmac-based, secret = s, enable = false }]\n"
            "authorization.sources = [{ type = http, method = post, url = \"http://h/a\" }]\n");
}

void add_config(Seeds& seeds) {
  seeds.add("config", "node.name = meshmq@127.0.0.1\nnode.cookie = secret\nnode.workers = 2\n");
  seeds.add("config", "listener.tcp.external = 0.0.0.0:1883\nlistener.tcp.external.max_connections = 10\n");
  seeds.add("config", "# comment\nzone.external.max_inflight = 32\nmqtt.max_packet_size = 1MB\nmqtt.x = y\n");
  seeds.add("config",
            "listener.ws.a = 8083\nlistener.ws.a.mqtt_path = x\nlistener.tcp.a.access.1 = allow all\n");
  seeds.add("config",
            "zone.external.idle_timeout = 15s\nnode.net_ticktime = 1m\nlog.level = debug\nlog.to = both\n");
}

}  // namespace
}  // namespace meshmq::fuzz

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: fuzz_seeds DIRECTORY\n";
    return 2;
  }
  meshmq::fuzz::Seeds seeds(argv[1]);
  meshmq::fuzz::add_packets(seeds);
  meshmq::fuzz::add_topics(seeds);
  meshmq::fuzz::add_streams(seeds);
  meshmq::fuzz::add_sessions(seeds);
  meshmq::fuzz::add_front(seeds);
  meshmq::fuzz::add_scram(seeds);
  meshmq::fuzz::add_backup_manifest(seeds);
  meshmq::fuzz::add_hocon(seeds);
  meshmq::fuzz::add_config(seeds);
  meshmq::fuzz::add_mosquitto_translations(seeds);
  meshmq::fuzz::add_emqx_translations(seeds);
  meshmq::fuzz::add_jwt(seeds);
  meshmq::fuzz::add_protobuf(seeds);
  meshmq::fuzz::add_rule_sql(seeds);
  meshmq::fuzz::add_durable_seeds(seeds);
  meshmq::fuzz::add_wire_seeds(seeds);
  return 0;
}
