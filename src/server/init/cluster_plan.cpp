#include "server/init/cluster_plan.hpp"

#include <arpa/inet.h>
#include <re2/re2.h>
#include <strings.h>

#include <algorithm>
#include <cstring>
#include <functional>

#include "base/json.hpp"
#include "base/printable.hpp"
#include "config/anonymous.hpp"
#include "json/json.hpp"

namespace meshmq::server {

namespace {

bool is_same_host(const std::string& a, const std::string& b) {
  in6_addr first{};
  in6_addr second{};
  if (::inet_pton(AF_INET6, a.c_str(), &first) == 1 && ::inet_pton(AF_INET6, b.c_str(), &second) == 1)
    return std::memcmp(&first, &second, sizeof first) == 0;
  return ::strcasecmp(a.c_str(), b.c_str()) == 0;
}

}  // namespace

HostKind kind_of_host(const std::string& host) {
  // The last label needs a letter, so that a mistyped address does not pass for a name.
  static const RE2 name(R"((?:[[:alnum:]][\w-]*\.)*(?:\d[\d-]*)?[[:alpha:]][\w-]*)");
  constexpr std::size_t name_bytes_max = 240;
  if (host == "0.0.0.0" || host == "::") return HostKind::invalid;
  in6_addr address{};
  if (::inet_pton(AF_INET, host.c_str(), &address) == 1) return HostKind::ipv4;
  if (::inet_pton(AF_INET6, host.c_str(), &address) == 1) return HostKind::ipv6;
  return host.size() <= name_bytes_max && RE2::FullMatch(host, name) ? HostKind::name : HostKind::invalid;
}

bool is_wildcard_name(const std::string& name) {
  return name.starts_with("*.") && name.find('.', 2) != std::string::npos &&
         kind_of_host(name.substr(2)) == HostKind::name;
}

bool ClusterPlan::has(HostKind kind) const {
  return std::ranges::count(hosts, kind, kind_of_host) != 0;
}

Result<void> ClusterPlan::check() const {
  if (hosts.empty()) return fail(Errc::invalid_argument, "at least one host is needed");
  for (const auto* list : {&hosts, &names}) {
    for (const std::string& host : *list) {
      if (kind_of_host(host) == HostKind::invalid && !(list == &names && is_wildcard_name(host)))
        return fail(Errc::invalid_argument,
                    "'" + printable(host) + "' is not the name or IP address of a host");
      if (std::ranges::count_if(*list, std::bind_front(is_same_host, host)) > 1)
        return fail(Errc::invalid_argument, host + " would appear twice");
    }
  }
  if (has(HostKind::ipv4) && has(HostKind::ipv6))
    return fail(Errc::invalid_argument, "the nodes of a cluster cannot mix IPv4 and IPv6 addresses");
  if (std::ranges::any_of(hosts, config::is_loopback) && !std::ranges::all_of(hosts, config::is_loopback))
    return fail(Errc::invalid_argument, "other hosts cannot reach a node with a loopback address");
  if (root.find_first_of("\"'#\\\n") != std::string::npos)
    return fail(Errc::invalid_argument, "the path " + printable(root) + " must not contain quotes, # or \\");
  return {};
}

std::string ClusterPlan::to_json() const {
  return Json::object({{"names", Json::strings(names)}, {"in_place", in_place}, {"root", root}}).text() +
         "\n";
}

Result<ClusterPlan> ClusterPlan::from_json(const std::string& text) {
  const json::Value saved = json::parse_json(text).value_or(json::Value());
  if (!saved["root"].is_text()) return fail(Errc::malformed, "init.json is damaged");
  ClusterPlan plan{.in_place = saved["in_place"].boolean(), .root = std::string(saved["root"].text())};
  for (const json::Value& name : saved["names"].items()) plan.names.emplace_back(name.text());
  return plan;
}

}  // namespace meshmq::server
