#pragma once
// The keys `auth.<backend>.*` of one backend.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/time.hpp"
#include "config/contract/access_options.hpp"
#include "tls/options.hpp"

namespace meshmq::access {

/// Values as config/schema/backend_schema.cpp has checked them, defaults included. `last` is a key without
/// `auth.<backend>.`; a key without value reads as empty, 0 or false.
class BackendSettings {
 public:
  BackendSettings(const config::Access& options, std::string_view backend)
      : name_(backend), prefix_("auth." + name_ + "."), named_(options.named_backends.contains(backend)) {
    for (const auto& [name, value] : options.backends) {
      if (name.starts_with(prefix_)) values_.emplace(name.substr(prefix_.size()), value);
    }
  }

  /// `http` or `http_2`
  const std::string& name() const { return name_; }
  /// Whether any key is set.
  bool named() const { return named_; }
  bool has(std::string_view last) const { return values_.contains(last); }
  std::string text(std::string_view last) const { return value(last).text; }
  std::int64_t number(std::string_view last) const { return value(last).number; }
  bool flag(std::string_view last) const { return number(last) != 0; }
  Duration duration(std::string_view last) const { return Duration(number(last)); }
  /// The texts of all keys below `last`, by the rest of their names.
  std::map<std::string, std::string> below(std::string_view last) const {
    const std::string front = std::string(last) + ".";
    std::map<std::string, std::string> found;
    for (const auto& [name, one] : values_) {
      if (name.starts_with(front)) found.emplace(name.substr(front.size()), one.text);
    }
    return found;
  }

  std::string key(std::string_view last) const { return prefix_ + std::string(last); }
  /// An error that names the key.
  tl::unexpected<Error> wrong(std::string_view last, std::string_view what) const {
    return fail(Errc::invalid_argument, key(last) + ": " + std::string(what));
  }

  /// The keys `ssl.cacertfile`, `ssl.certfile`, `ssl.keyfile` and `ssl.verify`.
  tls::Options tls() const {
    tls::Options options = tls::client_options(key("ssl"), text("ssl.cacertfile"));
    options.certificate.certfile = text("ssl.certfile");
    options.certificate.keyfile = text("ssl.keyfile");
    options.verify_peer = text("ssl.verify") != "false" && text("ssl.verify") != "verify_none";
    return options;
  }
  /// The name for which the certificate of `host` must be; empty: any.
  std::string tls_name(const std::string& host) const {
    const std::string name = text("ssl.server_name_indication");
    if (name == "disable") return {};
    return name.empty() ? host : name;
  }
  /// The same for any host; not set: the host's own name.
  std::optional<std::string> other_tls_name() const {
    return has("ssl.server_name_indication") ? std::optional(tls_name({})) : std::nullopt;
  }
  /// `server` and how safe the way to it is, for AuthTraits::server.
  std::string describe_server(const std::string& server, bool with_tls) const {
    if (!with_tls) return server + ", no TLS";
    if (!tls().verify_peer) return server + ", TLS not verified";
    return server + (tls_name(server).empty() ? ", TLS verified without host name check" : ", TLS verified");
  }

 private:
  config::Value value(std::string_view last) const {
    const auto found = values_.find(last);
    return found == values_.end() ? config::Value() : found->second;
  }

  std::string name_;
  std::string prefix_;
  bool named_;
  std::map<std::string, config::Value, std::less<>> values_;
};

}  // namespace meshmq::access
