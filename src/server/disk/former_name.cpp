#include "server/disk/former_name.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "cluster/contract/membership.hpp"

namespace meshmq::server {

namespace {

bool is_ip_address(const std::string& text) {
  in6_addr address{};
  return ::inet_pton(AF_INET, text.c_str(), &address) == 1 ||
         ::inet_pton(AF_INET6, text.c_str(), &address) == 1;
}

bool is_address_with_dashes(std::string label) {
  std::string ipv6 = label;
  std::replace(label.begin(), label.end(), '-', '.');
  std::replace(ipv6.begin(), ipv6.end(), '-', ':');
  return is_ip_address(label) || is_ip_address(ipv6);
}

/// What stands around the address in a node's name; nothing if there is none. Kubernetes has names such as
/// `meshmq@10-1-2-3.space.pod.cluster.local`.
std::optional<std::string> without_address(const std::string& name) {
  const std::size_t at = name.find('@');
  if (at == std::string::npos) return std::nullopt;
  const std::string host = name.substr(at + 1);
  if (is_ip_address(host)) return name.substr(0, at);
  const std::size_t label = host.find('.');
  if (label == std::string::npos) return std::nullopt;
  if (!is_address_with_dashes(host.substr(0, label))) return std::nullopt;
  return name.substr(0, at) + host.substr(label);
}

}  // namespace

bool only_address_differs(const std::string& name, const std::string& former) {
  const auto rest = without_address(name);
  return rest && rest == without_address(former);
}

std::string renamed_membership(const std::string& image, const std::string& former, const std::string& name,
                               WallMillis now) {
  const auto before = cluster::Membership::restore(image, former);
  if (!before) return {};
  cluster::Membership result(name, before->id());
  cluster::Stamp when{static_cast<std::uint64_t>(now) << 16, name};
  if (!before->alone()) {
    (void)result.merge(before->records());
    for (const auto& [node, record] : before->records())
      when.time = std::max(when.time, record.stamp.time + 1);
  }
  result.join(name, std::move(when));
  result.set_renamed(former);
  for (const auto& [node, bits] : before->features()) result.set_features(node, bits);
  result.set_stays_out(before->stays_out());
  if (before->was_removed()) result.set_was_removed();
  return result.image();
}

}  // namespace meshmq::server
