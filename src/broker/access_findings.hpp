#pragma once
// What connected clients and stored sessions hold that the access policy no longer allows.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "broker/acl/access_policy.hpp"
#include "broker/contract/ports/admission.hpp"
#include "broker/contract/ports/peer.hpp"

namespace meshmq::broker {

struct Config;

/// The login of a connected client.
struct Login {
  std::string client_id{};
  std::string username{};
  std::string backend{};  ///< that accepted it; empty: a built-in account, or none
  LoginProof proof{};
};
struct DeniedLogin {
  LoginProof proof{};    ///< a later connection of the client may have another
  std::string_view why;  ///< a literal
};

struct AccessFindings {
  static constexpr std::size_t examples_max = 20;

  std::size_t clients = 0;
  std::size_t subscriptions = 0;
  /// Subscriptions that cannot be judged until a backend responds or their client logs in again.
  std::size_t unchecked = 0;
  std::size_t resumed = 0;
  std::size_t suspended = 0;       ///< all that are suspended afterwards, also outside the review's scope
  std::size_t pending_logins = 0;  ///< clients that are being authenticated again
  bool is_provisional = false;     ///< some clients are still waiting for their new rights
  std::vector<std::string> examples{};
  std::shared_ptr<std::vector<Login>> logins{};  ///< see ReviewMode::list_logins

  bool any() const { return clients + subscriptions > 0; }
  void add(const AccessFindings& other) {
    clients += other.clients;
    subscriptions += other.subscriptions;
    unchecked += other.unchecked;
    resumed += other.resumed;
    suspended += other.suspended;
    pending_logins += other.pending_logins;
    is_provisional = is_provisional || other.is_provisional;
    for (const std::string& example : other.examples) {
      if (examples.size() < examples_max) examples.push_back(example);
    }
  }
};

/// The sessions that some changes may affect.
struct ReviewScope {
  /// Beyond this many names or sessions, a pass over all sessions is cheaper than their list.
  static constexpr std::size_t listed_max = 4096;

  bool all = true;
  std::set<std::string> client_ids{};
  std::set<std::string> usernames{};

  bool empty() const { return !all && client_ids.empty() && usernames.empty(); }
  /// An empty user name stands for the anonymous clients.
  void add(AclSubject whom, const std::string& name) {
    if (name.empty() || client_ids.size() + usernames.size() >= listed_max) *this = {};
    if (!all) (whom == AclSubject::client_id ? client_ids : usernames).insert(name);
  }
};

/// What a listener requires of new clients.
struct ListenerPolicy {
  std::uint16_t zone = 0;
  bool requires_certificate = false;
};

/// What a review does about the clients and subscriptions that the policy denies. In the modes report,
/// suspend and remove, suspended subscriptions that are allowed again resume.
enum class ReviewMode : std::uint8_t {
  list_logins,  ///< only lists the logins, which the control thread judges before the next pass
  preview,      ///< counts them under a candidate policy, and changes nothing
  report,       ///< counts them
  suspend,      ///< auth.revocation = enforce
  remove,       ///< `auth revoke`
};

struct ReviewOptions {
  ReviewMode mode = ReviewMode::report;
  std::shared_ptr<const AccessCandidate> candidate{};  ///< the policy of a preview
  std::shared_ptr<const Config> candidate_zones{};     ///< its settings for logins; nullptr: the current ones
  ReviewScope scope{};
  bool skips_idle_workers = false;  ///< those without connections and suspended subscriptions
  /// Rights depend on more than the tables and the file in their default order.
  bool has_acl_backends = false;
  std::map<std::string, DeniedLogin, std::less<>> denied_logins{};  ///< by client ID
  /// Backends may now decide otherwise on the logins up to this time.
  std::optional<TimePoint> logins_changed_at{};
  std::map<std::uint16_t, ListenerPolicy> listeners{};  ///< by current or former port
  /// Why the current files of its listener reject a credential, as a literal; empty if they do not.
  std::function<std::string_view(const TlsCredential&)> tls_denial{};

  bool enforces() const { return mode == ReviewMode::suspend || mode == ReviewMode::remove; }
};

}  // namespace meshmq::broker
