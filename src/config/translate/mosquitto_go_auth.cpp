// The options `auth_opt_*` of mosquitto-go-auth.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text.hpp"
#include "config/translate/mosquitto_plugin.hpp"

namespace meshmq::config {

namespace {

/// Options that only create hashes or tune the plugin's own log, cache and connections.
bool is_tuning(std::string_view word) {
  constexpr std::string_view parts[] = {"hasher",
                                        "log_",
                                        "cache",
                                        "jitter_seconds",
                                        "connect_tries",
                                        "max_life_time",
                                        "allow_native_passwords",
                                        "exhaust_backend_first"};
  return std::ranges::any_of(
      parts, [&](std::string_view part) { return word.find(part) != std::string_view::npos; });
}

class GoAuthTranslator {
 public:
  explicit GoAuthTranslator(const MosquittoOptions& options) : options_(options) {}

  PluginSettings run() {
    const std::vector<std::string> names = split_list(needed("backends"));
    for (const std::string& name : names) add_backend(name, names.size() == 1);
    if (result_.backends.empty() && result_.obstacle.empty()) refuse("no backend checks users");
    for (const std::string word : {"check_prefix", "use_clientid_as_username"}) {
      if (value(word) == "true") refuse("auth_opt_" + word + " is not supported");
    }
    add_cache();
    if (result_.allows_all_topics)
      note("a backend without an ACL query or file allows every topic, so no ACL is checked");
    if (value("auth_plugin_deny_special_chars") == "false")
      note("a user name or client ID with + or # gets no rights, despite auth_plugin_deny_special_chars");
    for (const auto& [word, line] : options_.all()) {
      if (!used_.contains(word) && !is_tuning(word)) note("auth_opt_" + word + " has no effect");
    }
    return std::move(result_);
  }

 private:
  void add_backend(const std::string& name, bool is_alone) {
    prefix_ = name == "postgres" ? "pg_" : name + "_";
    backend_ = name == "postgres" ? "pgsql" : name;
    checks_ = split_list(value(prefix_ + "register", "user, acl, superuser"));
    for (const std::string& check : checks_) {
      if (check != "user" && check != "acl" && check != "superuser")
        refuse(fmt::format("auth_opt_{}register has the unknown check '{}'", prefix_, check));
    }
    if (value("disable_superuser") == "true") std::erase(checks_, "superuser");
    const std::size_t before = result_.settings.size();
    if (name == "http") {
      add_http();
    } else if (name == "jwt") {
      add_jwt();
    } else if (name == "mongo") {
      add_mongo();
    } else if (name == "files") {
      add_files(is_alone);
    } else if (name == "postgres" || name == "mysql") {
      add_sql(name);
    } else {
      refuse(fmt::format("the go-auth backend '{}' is not supported", name));
    }
    if (result_.settings.size() != before) result_.backends.push_back(backend_);
  }

  void add_http() {
    const bool tls = value(prefix_ + "with_tls") == "true";
    std::string origin = fmt::format("{}://{}", tls ? "https" : "http", needed(prefix_ + "host"));
    // Only jwt_host may include a port.
    if (prefix_ == "http_" || value("jwt_host").find(':') == std::string::npos)
      origin += ":" + needed(prefix_ + "port");
    add_request("user", "auth_req", origin, needed(prefix_ + "getuser_uri"));
    add_request("superuser", "super_req", origin, value(prefix_ + "superuser_uri"));
    add_request("acl", "acl_req", origin, needed(prefix_ + "aclcheck_uri"));
    const std::string mode = value(prefix_ + "response_mode", "status");
    // go-auth would take a typo for `status`, and accept every client that is refused in the body.
    if (mode != "status" && mode != "json" && mode != "text")
      refuse("auth_opt_" + prefix_ + "response_mode must be status, json or text");
    set("response_format", "go_auth_" + mode);
    constexpr std::uint64_t timeout_max = 300;
    const std::uint64_t timeout = seconds(of_http("timeout"), 5);
    set("timeout", fmt::format("{}s", timeout == 0 ? timeout_max : std::min(timeout, timeout_max)));
    if (value(prefix_ + "verify_peer") != "true" && tls) {
      set("ssl.verify", "false");
      note("the certificate of the HTTP service is not verified, because auth_opt_" + prefix_ +
           "verify_peer is not true");
    }
    if (has_check("acl")) note(subscription_check_note);
  }

  void add_request(std::string_view check, const std::string& key, const std::string& origin,
                   const std::string& uri) {
    if (!has_check(check) || uri.empty()) return;
    const bool is_form = value(prefix_ + "params_mode") == "form";
    const std::string method = value(of_http("method"));
    set(key + ".url", origin + uri);
    if (is_form && method == "GET")
      refuse("auth_opt_" + prefix_ + "params_mode form cannot be used with GET");
    if (is_form && prefix_ == "jwt_" && method == "PUT") set(key + ".method", "put");
    if (is_form) return;
    if (method == "GET" || method == "PUT") set(key + ".method", method == "GET" ? "get" : "put");
    set(key + ".headers.content_type", "application/json");
    set(key + ".headers.user_agent", value(prefix_ + "user_agent"));
  }

  /// The other modes take the user name from the token, which no backend here does.
  void add_jwt() {
    if (value("jwt_mode") != "remote")
      return refuse(fmt::format(
          "the go-auth backend 'jwt' is not supported with auth_opt_jwt_mode '{}', only with remote",
          value("jwt_mode")));
    if (value("jwt_parse_token") == "true") return refuse("auth_opt_jwt_parse_token is not supported");
    backend_ = std::ranges::count(split_list(value("backends")), "http") != 0 ? "http_2" : "http";
    set("request_format", "go_auth_jwt");
    add_http();
  }

  void add_mongo() {
    if (value("mongo_disable_superuser") == "true") std::erase(checks_, "superuser");
    if (checks_.empty()) return;
    const std::string database = value("mongo_dbname", "mosquitto");
    const std::string users = value("mongo_users", "users");
    set("server", value("mongo_host", "localhost") + ":" + value("mongo_port", "27017"));
    set("database", database);
    if (!value("mongo_username").empty() && !value("mongo_password").empty()) {
      set("username", value("mongo_username"));
      set("password", value("mongo_password"));
      set("auth_source", value("mongo_authsource", database));
    }
    if (value("mongo_use_tls") == "true") set("ssl", "on");
    set("result_format", "go_auth");
    set("exact_names", "off");
    set("auth_query.collection", users);
    set("auth_query.password_hash", hasher("mongo"));
    set("super_query.collection", users);
    set("super_query.super_field", "superuser");
    set("acl_query.collection", value("mongo_acls", "acls"));
    if (has_check("user")) set("auth_query.selector", "username=%u");
    if (has_check("superuser")) set("super_query.selector", "username=%u");
    if (has_check("acl")) set("acl_query.selector", "username=%u");
  }

  void add_files(bool is_alone) {
    // In early versions these options had no prefix.
    const std::string passwords = value("files_password_path", value("password_path"));
    const std::string rules = value("files_acl_path", value("acl_path"));
    if (has_check("user") && !passwords.empty()) {
      set("password_file", passwords);
      set("password_hash", hasher("files"));
    }
    if (!has_check("acl")) return;
    if (!has_check("user") && !passwords.empty() && !rules.empty())
      refuse(
          "auth_opt_files_password_path limits the users of the ACL file, which needs `user` in "
          "auth_opt_files_register");
    set("acl_file", rules);
    if (rules.empty() && is_alone) result_.allows_all_topics = true;
  }

  void add_sql(const std::string& name) {
    const std::string host = value(prefix_ + "host", "localhost");
    if (host.starts_with('/') || value(prefix_ + "protocol", "tcp") != "tcp")
      refuse("a Unix socket of " + name + " is not supported");
    const std::size_t before = result_.settings.size();
    if (has_check("user")) set("auth_query", needed(prefix_ + "userquery"));
    if (has_check("superuser")) set("super_query", value(prefix_ + "superquery"));
    if (has_check("acl")) set("acl_query", value(prefix_ + "aclquery"));
    if (has_check("acl") && value(prefix_ + "aclquery").empty()) result_.allows_all_topics = true;
    if (result_.settings.size() == before) return;
    const bool is_bare_ipv6 = host.find(':') != std::string::npos && !host.starts_with('[');
    set("server", (is_bare_ipv6 ? "[" + host + "]" : host) + ":" +
                      value(prefix_ + "port", name == "mysql" ? "3306" : "5432"));
    set("database", needed(prefix_ + "dbname"));
    set("username", needed(prefix_ + "user"));
    set("password", value(prefix_ + "password"));
    set("result_format", "go_auth");
    set("password_hash", hasher(name));
    set("exact_names", "off");
    add_tls(value(prefix_ + "sslmode", name == "mysql" ? "false" : "verify-full"));
  }

  void add_tls(const std::string& mode) {
    if (mode == "disable" || mode == "false") return;
    const std::string authorities = value(prefix_ + "sslrootcert");
    set("ssl", "on");
    set("ssl.cacertfile", authorities);
    set("ssl.certfile", value(prefix_ + "sslcert"));
    set("ssl.keyfile", value(prefix_ + "sslkey"));
    if (mode == "preferred") note("auth_opt_mysql_sslmode preferred requires TLS here");
    if (mode == "skip-verify" || mode == "preferred" || (mode == "require" && authorities.empty()))
      set("ssl.verify", "false");
    if ((mode == "verify-ca" || mode == "require") && !authorities.empty())
      set("ssl.server_name_indication", "disable");
  }

  /// A backend's own hasher replaces all the general options.
  std::string hasher(const std::string& name) {
    std::string key = name + "_hasher";
    if (value(key).empty()) key = prefix_ + "hasher";
    if (value(key).empty()) key = "hasher";
    if (value(key) == "bcrypt" || value(key) == "argon2id") return value(key);
    return value(key + "_salt_encoding") == "utf-8" ? "pbkdf2,utf-8" : "pbkdf2";
  }

  void add_cache() {
    const bool on = value("cache") == "true";
    result_.settings.emplace_back("auth.cache.ttl",
                                  fmt::format("{}s", on ? seconds("auth_cache_seconds", 30) : 0));
    if (on)
      result_.settings.emplace_back("acl_cache_ttl", fmt::format("{}s", seconds("acl_cache_seconds", 30)));
    if (!on) result_.settings.emplace_back("enable_acl_cache", "off");
    if (on && value("cache_type") == "redis")
      note("each node caches results in its own memory, not in Redis");
  }

  std::string of_http(const std::string& word) const {
    return (prefix_ == "jwt_" ? "jwt_http_" : "http_") + word;
  }
  bool has_check(std::string_view check) const { return std::ranges::count(checks_, check) > 0; }
  std::string value(const std::string& word, const std::string& otherwise = {}) {
    used_.insert(word);
    return options_.value(word).empty() ? otherwise : options_.value(word);
  }
  std::string needed(const std::string& word) {
    if (value(word).empty()) refuse("auth_opt_" + word + " is not set");
    return value(word);
  }
  std::uint64_t seconds(const std::string& word, std::uint64_t otherwise) {
    return mosquitto_number(value(word)).value_or(otherwise);
  }
  void set(const std::string& key, const std::string& text) {
    if (!text.empty()) result_.settings.emplace_back(fmt::format("auth.{}.{}", backend_, key), text);
  }
  void note(std::string text) { result_.notes.push_back(std::move(text)); }
  void refuse(const std::string& why) { result_.obstacle += (result_.obstacle.empty() ? "" : "; ") + why; }

  const MosquittoOptions& options_;
  PluginSettings result_{.is_go_auth = true};
  std::set<std::string> used_;
  // --- of the current backend
  std::string prefix_;
  std::string backend_;
  std::vector<std::string> checks_;
};

}  // namespace

PluginSettings translate_go_auth(const MosquittoOptions& options) {
  return GoAuthTranslator(options).run();
}

}  // namespace meshmq::config
