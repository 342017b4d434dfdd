#pragma once
// Credentials and origin of API requests, and rate limiting of failed logins.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "http/message.hpp"

namespace meshmq::rest {

struct Credential {
  std::string id;
  std::string secret;
};

/// Parses `Authorization: Basic ...`; nullopt for any other header.
std::optional<Credential> basic_credential(std::string_view header);
/// Of the header `Authorization: Bearer ...`; empty for any other.
std::string_view bearer_token(std::string_view header);
/// Whether the request is cross-origin ([RFC 6454] Origin).
bool has_foreign_origin(const http::Request& request);
/// Whether the request comes from a local program, and not through a local proxy.
bool comes_from_here(const http::Request& request);
/// Validates the Host header (perhaps with a port) against DNS rebinding, where an attacker points a domain
/// at this node so that a victim's browser calls the API. IP addresses, localhost and names without dots are
/// always accepted. `names` are the node's own, and may include `*.example.com` and `*`.
bool may_mean_this_node(std::string_view host, std::span<const std::string> names);

/// Throttles password guessing: after `free_attempts` failures an address backs off exponentially, up to
/// `wait_max`. Thread rule: one owner.
class LoginGuard {
 public:
  static constexpr unsigned free_attempts = 5;
  static constexpr Duration wait_min = std::chrono::seconds(1);
  static constexpr Duration wait_max = std::chrono::minutes(1);
  /// After so long without a failure an address is forgotten.
  static constexpr Duration memory = std::chrono::minutes(10);
  static constexpr std::size_t addresses_max = 4096;

  /// How long this address has to wait; 0: it may try.
  Duration wait(std::string_view address, Now now) const;
  void failed(const std::string& address, Now now);
  void succeeded(std::string_view address);

 private:
  struct Failures {
    unsigned count = 0;
    TimePoint last{};
    TimePoint until{};
  };
  std::map<std::string, Failures, std::less<>> failures_;
};

/// Whose password or secret a request presents. A user and an API key may have the same name.
struct LoginAccount {
  enum class Kind : std::uint8_t { user, api_key };
  Kind kind;
  std::string_view name;
};

/// Counts failures by address, and by address and account. Any success clears the first count, so that one
/// misconfigured program cannot lock out everybody behind a proxy; only the account's own clears the second.
class LoginThrottle {
 public:
  Duration wait(const std::string& address, LoginAccount account, Now now) const;
  void failed(const std::string& address, LoginAccount account, Now now);
  void succeeded(const std::string& address, LoginAccount account);

 private:
  LoginGuard by_address_;
  LoginGuard by_account_;
};

}  // namespace meshmq::rest
