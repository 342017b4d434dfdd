#include "cluster/contract/link_error.hpp"

namespace meshmq::cluster {

std::string_view to_string(LinkError error) {
  switch (error) {
    case LinkError::unknown_host:
      return "unknown host";
    case LinkError::unreachable:
      return "unreachable";
    case LinkError::not_registered:
      return "no such node registered there";
    case LinkError::tls_failed:
      return "TLS failed";
    case LinkError::cookie_refused:
      return "cookie refused";
    case LinkError::duplicate_name:
      return "duplicate node name";
    case LinkError::not_allowed:
      return "not allowed";
    case LinkError::version_mismatch:
      return "no common protocol version";
    case LinkError::timed_out:
      return "timed out";
    case LinkError::closed:
      return "connection closed";
    case LinkError::malformed:
      return "malformed data";
  }
  return "unknown";
}

std::string explain(const LinkFailure& failure) {
  std::string text(to_string(failure.error));
  return failure.detail.empty() ? text : text + " (" + failure.detail + ")";
}

bool Obstacle::may_be_stopped() const {
  // The name and the address of a pod that was scaled away are gone, or another pod's by now.
  if (was_stopped && !messages_only && !is_rejection(failure.error)) return true;
  return !messages_only && (failure.error == LinkError::unreachable ||
                            failure.error == LinkError::not_registered || failure.error == LinkError::closed);
}

std::string explain(const Obstacle& obstacle) {
  return (obstacle.messages_only ? "message forwarding fails: " : "") + explain(obstacle.failure);
}

}  // namespace meshmq::cluster
