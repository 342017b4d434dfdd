#include "rest/server/credentials.hpp"

#include <algorithm>

#include "base/hash.hpp"
#include "front/peer_address.hpp"
#include "sasl/base64.hpp"

namespace meshmq::rest {

namespace {

/// Without port and last dot, in small letters.
std::string host_name(std::string_view host) {
  const std::size_t colon = host.rfind(':');
  const bool has_port = colon != std::string_view::npos && host.find(']', colon) == std::string_view::npos;
  std::string name(has_port ? host.substr(0, colon) : host);
  for (char& c : name) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  if (name.ends_with('.')) name.pop_back();
  return name;
}

bool is_loopback(std::string_view address) {
  using namespace std::string_view_literals;
  constexpr auto mapped = "\0\0\0\0\0\0\0\0\0\0\xff\xff\x7f"sv;
  constexpr auto ipv6 = "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\1"sv;
  const std::string raw = front::parse_address(address).value_or(std::string());
  return raw.size() == 4 ? raw.front() == '\x7f' : raw.starts_with(mapped) || raw == ipv6;
}

/// Names are hashed into buckets, so that one address cannot fill the table with invented ones.
std::string throttle_key(const std::string& address, LoginAccount account) {
  constexpr std::size_t buckets = LoginGuard::addresses_max / 8;
  return address + (account.kind == LoginAccount::Kind::user ? " user " : " key ") +
         std::to_string(hash_bytes(account.name) % buckets);
}

}  // namespace

std::optional<Credential> basic_credential(std::string_view header) {
  constexpr std::string_view scheme = "basic ";
  if (header.size() < scheme.size()) return std::nullopt;
  const bool basic = std::equal(scheme.begin(), scheme.end(), header.begin(), [](char wanted, char given) {
    return wanted == (given >= 'A' && given <= 'Z' ? static_cast<char>(given - 'A' + 'a') : given);
  });
  if (!basic) return std::nullopt;
  const auto text = sasl::from_base64(header.substr(scheme.size()));
  const std::size_t colon = text ? text->find(':') : std::string::npos;
  if (colon == std::string::npos) return std::nullopt;
  return Credential{text->substr(0, colon), text->substr(colon + 1)};
}

std::string_view bearer_token(std::string_view header) {
  constexpr std::string_view scheme = "Bearer ";
  return header.starts_with(scheme) ? header.substr(scheme.size()) : std::string_view();
}

bool has_foreign_origin(const http::Request& request) {
  if (request.header("sec-fetch-site") == "cross-site") return true;
  const std::string_view origin = request.header("origin");
  if (origin.empty()) return false;
  const std::size_t scheme = origin.find("://");
  if (scheme == std::string_view::npos) return true;
  return origin.substr(scheme + 3) != request.header("host");
}

bool comes_from_here(const http::Request& request) {
  for (const char* header : {"forwarded", "x-forwarded-for", "x-real-ip", "via"}) {
    if (!request.header(header).empty()) return false;
  }
  const std::string host = host_name(request.header("host"));
  return is_loopback(request.peer) && (host.empty() || host == "localhost" || is_loopback(host));
}

bool may_mean_this_node(std::string_view host, std::span<const std::string> names) {
  const std::string name = host_name(host);
  if (name.find('.') == std::string::npos || name.ends_with(".localhost") || front::parse_address(name))
    return true;
  return std::any_of(names.begin(), names.end(), [&](const std::string& known) {
    if (known == "*") return true;
    const std::string wanted = host_name(known);
    return wanted.starts_with("*.") ? name.ends_with(wanted.substr(1)) : name == wanted;
  });
}

Duration LoginGuard::wait(std::string_view address, Now now) const {
  const auto found = failures_.find(address);
  if (found == failures_.end() || found->second.until <= now.mono) return Duration(0);
  return found->second.until - now.mono;
}

void LoginGuard::failed(const std::string& address, Now now) {
  if (failures_.size() >= addresses_max) {
    std::erase_if(failures_, [&](const auto& entry) { return entry.second.last + memory <= now.mono; });
    // The table is full, as in a distributed attack: new addresses are not tracked.
    if (failures_.size() >= addresses_max && failures_.find(address) == failures_.end()) return;
  }
  Failures& failures = failures_[address];
  if (failures.last + memory <= now.mono) failures.count = 0;
  failures.last = now.mono;
  ++failures.count;
  if (failures.count < free_attempts) return;
  const unsigned doublings = std::min(failures.count - free_attempts, 6U);
  failures.until = now.mono + std::min<Duration>(wait_min * (1U << doublings), wait_max);
}

void LoginGuard::succeeded(std::string_view address) {
  if (const auto found = failures_.find(address); found != failures_.end()) failures_.erase(found);
}

Duration LoginThrottle::wait(const std::string& address, LoginAccount account, Now now) const {
  return std::max(by_address_.wait(address, now), by_account_.wait(throttle_key(address, account), now));
}

void LoginThrottle::failed(const std::string& address, LoginAccount account, Now now) {
  by_address_.failed(address, now);
  by_account_.failed(throttle_key(address, account), now);
}

void LoginThrottle::succeeded(const std::string& address, LoginAccount account) {
  by_address_.succeeded(address);
  by_account_.succeeded(throttle_key(address, account));
}

}  // namespace meshmq::rest
