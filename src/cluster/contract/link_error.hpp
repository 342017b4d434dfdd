#pragma once
// Why a link between nodes failed. Each cause has its own message; there is no catch-all `node_down`.

#include <cstdint>
#include <string>
#include <string_view>

namespace meshmq::cluster {

enum class LinkError : std::uint8_t {
  unknown_host,      ///< the host after the @ does not resolve
  unreachable,       ///< no route, or the connection was refused: no such host or no EPMD there
  not_registered,    ///< EPMD responds, but does not know the name
  tls_failed,        ///< certificates, versions or ciphers do not match, or one side has no TLS
  cookie_refused,    ///< the challenge failed, on either side
  duplicate_name,    ///< a live node with our name is connected to the peer
  not_allowed,       ///< missing protocol flags
  version_mismatch,  ///< no common protocol version
  timed_out,         ///< no response, during the handshake or later
  closed,            ///< the peer closed an established link
  malformed,         ///< the peer sent invalid bytes
};

std::string_view to_string(LinkError error);
/// The peer is running and has rejected the link; waiting does not help.
constexpr bool is_rejection(LinkError error) {
  return error == LinkError::tls_failed || error == LinkError::cookie_refused ||
         error == LinkError::not_allowed || error == LinkError::version_mismatch;
}

/// Why a connection attempt failed. The detail names the address.
struct LinkFailure {
  LinkError error = LinkError::unreachable;
  std::string detail{};

  friend bool operator==(const LinkFailure&, const LinkFailure&) = default;
};
/// Describes the failure for operators.
std::string explain(const LinkFailure& failure);

/// A member that this node cannot reach, or cannot forward messages to.
struct Obstacle {
  std::string node;
  bool messages_only = false;  ///< the control link works
  LinkFailure failure{};
  bool was_stopped = false;  ///< gracefully, according to the membership

  /// Whether a node that was simply stopped would look the same.
  bool may_be_stopped() const;
  friend bool operator==(const Obstacle&, const Obstacle&) = default;
};
/// Describes the obstacle, without the node's name.
std::string explain(const Obstacle& obstacle);

}  // namespace meshmq::cluster
