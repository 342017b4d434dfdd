// The keys that all databases have.

#include <algorithm>

#include "access/database_backend.hpp"
#include "base/text.hpp"
#include "db/load_driver.hpp"
#include "sasl/foreign_hash.hpp"

namespace meshmq::access {

namespace {

/// `host`, `host:port`, `[::1]:port`, `::1`, or a port of this machine.
std::optional<db::Server> parse_server(std::string text, std::uint16_t port) {
  if (text.find_first_of("/@?= ") != std::string::npos) return std::nullopt;
  if (text.find_first_not_of("0123456789") == std::string::npos) text.insert(0, "127.0.0.1:");
  const auto colons = std::count(text.begin(), text.end(), ':');
  if (colons > 1 && !text.starts_with('[')) return db::Server{text, port};
  if (colons == 0 || text.ends_with(']')) text += ":" + std::to_string(port);
  const auto address = config::parse_value(config::Type::address, text, {}, {});
  if (!address || address->number == 0) return std::nullopt;
  return db::Server{address->text, static_cast<std::uint16_t>(address->number)};
}

/// `ssl.<last>`, or one of its older spellings.
std::string tls_setting(const BackendSettings& settings, const std::string& last) {
  const std::string older = last == "cacertfile" ? "cafile" : last;
  for (const std::string& key : {"ssl." + last, "ssl_opts." + last, "ssl." + older, older}) {
    if (settings.has(key)) return settings.text(key);
  }
  return {};
}

Result<db::TlsOptions> read_tls(const BackendSettings& settings) {
  db::TlsOptions tls{.on = settings.text("ssl") == "on" || settings.text("ssl") == "true",
                     .verify = settings.tls().verify_peer,
                     .cacertfile = tls_setting(settings, "cacertfile"),
                     .certfile = tls_setting(settings, "certfile"),
                     .keyfile = tls_setting(settings, "keyfile"),
                     .server_name = settings.text("ssl.server_name_indication"),
                     .versions = tls_setting(settings, "tls_versions")};
  if (tls.versions.empty()) tls.versions = "tlsv1.3,tlsv1.2";
  if (tls.on && tls.verify && tls.cacertfile.empty()) {
    if (!tls.checks_name())
      return settings.wrong("ssl.cacertfile",
                            "required when the host name is not verified; otherwise any publicly trusted "
                            "certificate would be accepted");
    tls.cacertfile = db::system_authorities();
  }
  return tls;
}

}  // namespace

Result<db::Options> read_database_options(const BackendSettings& settings, std::string name,
                                          std::uint16_t port) {
  db::Options options;
  const std::string_view key = settings.has("servers") ? "servers" : "server";
  const std::vector<std::string> listed = split_list(settings.text(key));
  for (const std::string& text : listed) {
    if (auto server = parse_server(text, port)) options.servers.push_back(std::move(*server));
  }
  if (listed.empty() || options.servers.size() != listed.size())
    return settings.wrong(key, "expected a comma-separated list of host or host:port");
  auto tls = read_tls(settings);
  if (!tls) return db::error_of(tls);
  options.tls = std::move(*tls);
  options.name = std::move(name);
  options.type = settings.text("type");
  options.username = settings.text("username");
  options.password = settings.text("password");
  options.database = settings.text("database");
  options.pool = static_cast<std::size_t>(settings.number("pool"));
  options.timeout = settings.duration(timeout_key(settings));
  return options;
}

std::string_view timeout_key(const BackendSettings& settings) {
  return settings.has("timeout") ? "timeout" : "query_timeout";
}

Result<std::string> read_go_auth_hasher(const BackendSettings& settings, std::string_view last) {
  std::string name = settings.has(last) ? settings.text(last) : "pbkdf2";
  if (name == "pbkdf2" || name == "pbkdf2,utf-8" || name == "bcrypt" || name == "argon2id") return name;
  return settings.wrong(last, "expected a hasher of go-auth: pbkdf2, `pbkdf2,utf-8`, bcrypt or argon2id");
}

Result<std::string> read_password_scheme(const BackendSettings& settings, std::string_view last) {
  const auto checked = sasl::check_foreign_scheme(settings.text(last));
  if (!checked) return settings.wrong(last, "expected " + checked.error().message);
  return settings.text(last);
}

}  // namespace meshmq::access
