#pragma once
// Authorization: the broker's single point for ACL checks.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/acl/access_policy.hpp"
#include "broker/acl/client_acl.hpp"
#include "broker/channel/channel.hpp"
#include "broker/contract/config.hpp"
#include "broker/contract/metrics.hpp"
#include "topic/control_topic.hpp"
#include "topic/system_topic.hpp"

namespace meshmq::broker {

/// A channel's client as rules see it. Borrows from the channel.
class AclIdentity {
 public:
  explicit AclIdentity(const Channel& channel)
      : AclIdentity(channel, channel.session->client_id, channel.session->username) {}
  /// For a client that may not be connected yet.
  AclIdentity(const Channel& channel, std::string_view client_id, std::string_view username);
  AclIdentity(const AclIdentity&) = delete;
  AclIdentity& operator=(const AclIdentity&) = delete;

  const AclClient& client() const { return client_; }

 private:
  const std::string address_;
  const AclClient client_;
};

/// What the policy says about something that a session holds already.
enum class Judgment : std::uint8_t {
  allowed,
  /// Allowed only because a backend's failure was ignored. An active subscription stays, but none resumes.
  tolerated,
  denied,
  /// Cannot be decided until a backend responds or the offline client logs in. Callers keep what they have.
  unknown,
};
inline bool permits(Judgment judgment) {
  return judgment == Judgment::allowed || judgment == Judgment::tolerated;
}

/// Decides synchronously. Called for every PUBLISH, filter and will; costs one comparison if the outcome does
/// not depend on the topic. Thread rule: belongs to its worker.
class Access {
 public:
  explicit Access(Metrics& metrics) : metrics_(metrics) {}

  /// Also applies to connected clients.
  void set(AccessPolicy policy);
  /// nullptr: no rules.
  void set_acl(AclSubject whom, std::string_view name, AclRulesPtr rules);
  /// See AccessPolicy::ask.
  bool asks() const { return policy_.ask; }
  /// Whether no message to this topic may be routed.
  bool is_reserved(std::string_view topic) const {
    return policy_.reserves_control && topic::is_control(topic);
  }

  // --- checks for connected clients
  bool may_publish(Channel& channel, std::string_view topic, AclFlags flags) {
    if (!channel.zone->enable_acl) return !topic::is_system(topic);
    ++metrics_.client_check_acl;
    return count(decide_publish(channel, topic, flags), is_superuser(channel));
  }
  bool may_subscribe(Channel& channel, std::string_view filter, mqtt::QoS qos) {
    if (!channel.zone->enable_acl) return true;
    ++metrics_.client_check_acl;
    return count(decide_subscribe(channel, filter, {qos}), is_superuser(channel));
  }
  // --- the same for operators, without updating metrics
  bool would_publish(Channel& channel, std::string_view topic, AclFlags flags) {
    if (!channel.zone->enable_acl) return !topic::is_system(topic);
    return decide_publish(channel, topic, flags).allowed;
  }
  bool would_subscribe(Channel& channel, std::string_view filter, AclFlags flags) {
    if (!channel.zone->enable_acl) return true;
    return decide_subscribe(channel, filter, flags).allowed;
  }
  /// By the backend data that the connection has; no backend is queried. See Judge.
  Judgment judge(Channel& channel, AclAction action, std::string_view name, AclFlags flags);
  /// Runs `visit` as if the candidate applied to the session of `channel`, which is nullptr if it is offline.
  /// `visit` must change nothing.
  void with_candidate(const AccessCandidate& candidate, Channel* channel, const std::function<void()>& visit);
  /// See ClientAcl::may_receive().
  bool may_receive(Channel& channel, std::string_view topic) {
    return !channel.auth || !channel.zone->enable_acl || acl_of(channel).may_receive(topic);
  }
  /// What the rules for SUBSCRIBE are matched against: `filter`, unless one of them names its `group`.
  std::string_view subject_of(Channel& channel, std::string_view group, std::string_view filter) {
    return channel.auth && channel.zone->enable_acl && acl_of(channel).names_group(group) ? group : filter;
  }
  /// The rules that decide what the client may receive; null if its token has expired.
  ClientAclPtr read_acl(Channel& channel);
  /// The rules that would apply to the client if it had no user name.
  ClientAclPtr nameless_acl(const Channel& channel);
  /// What decides on a topic.
  struct Source {
    std::string text;          ///< the rule and where it is from, or the key
    AnswerOriginPtr origin{};  ///< set if `text` ends with the name of a backend
    bool pending = false;      ///< a backend would have to be queried
  };
  /// Slow: evaluates the rules one by one.
  Source source_of(const Channel& channel, const AclClient& client, AclAction action, std::string_view topic,
                   AclFlags flags) const;
  /// A superuser's will may be subject to the rules.
  Source source_of_will(const Channel& channel, const AclClient& client, std::string_view topic,
                        AclFlags flags) const;
  /// Changes with the rules.
  std::uint32_t generation() const { return generation_; }
  struct Explanation {
    bool allowed = false;
    std::string why;  ///< the Source, with the backend's query
  };
  Explanation explain(Channel& channel, AclAction action, std::string_view topic, AclFlags flags, Now now);
  /// Also works for a client that is not connected yet.
  bool may_leave_will(const Channel& channel, std::string_view client_id, std::string_view username,
                      std::string_view topic, AclFlags flags);

  // --- backends that are queried per topic
  /// Whether a rule ahead of that backend already decides.
  bool decides_unasked(const CachedAuthorization& cached_auth, const AclClient& client, AclAction action,
                       std::string_view topic, AclFlags flags) const;
  void learn(CachedAuthorization& cached_auth, const AclClient& client,
             std::vector<JudgedTopic> topics) const;
  void drop_outdated_topics(CachedAuthorization& cached_auth) const {
    if (std::exchange(cached_auth.topics_generation, generation_) != generation_) cached_auth.forget_topics();
  }

 private:
  /// Clients to which the same rules apply share one ClientAcl, so that most connections need no memory for
  /// it.
  struct CommonAcl {
    AclSelection selection;
    bool nomatch_allow = false;
    ClientAclPtr acl;
  };
  static constexpr std::size_t common_max = 32;

  const ClientAcl& acl_of(Channel& channel) {
    if (!channel.acl || channel.acl_generation != generation_) renew(channel);
    return *channel.acl;
  }
  AclDecision decide_publish(Channel& channel, std::string_view topic, AclFlags flags) {
    if (channel.auth) [[unlikely]] {
      if (const auto said = overruled(channel, AclAction::publish, topic, flags)) return *said;
    }
    return acl_of(channel).decide_publish(topic, flags);
  }
  AclDecision decide_subscribe(Channel& channel, std::string_view filter, AclFlags flags) {
    const AclDecision by_rules = acl_of(channel).decide_subscribe(filter, flags);
    return overruled(channel, AclAction::subscribe, filter, flags).value_or(by_rules);
  }
  static bool is_superuser(const Channel& channel) {
    const CachedAuthorization* cached_auth = authorization_of(channel);
    return cached_auth != nullptr && cached_auth->rights.superuser;
  }
  bool count(AclDecision decision, bool superuser = false) {
    ++(decision.allowed ? metrics_.client_acl_allow : metrics_.client_acl_deny);
    static_assert(std::tuple_size_v<decltype(Metrics::client_acl_by_source)> == no_acl_source + 1);
    ++metrics_.client_acl_by_source[decision.source][static_cast<std::size_t>(decision.allowed)];
    if (!decision.matched) {
      ++(decision.allowed ? metrics_.client_acl_nomatch_allow : metrics_.client_acl_nomatch_deny);
    } else if (superuser && decision.allowed) {
      ++metrics_.client_acl_superuser;
    }
    return decision.allowed;
  }
  AclRulesPtr file_for(const Config& zone) const {
    return policy_.file_is_built_in && !zone.acl_nomatch_allow ? nullptr : policy_.file;
  }
  /// Whether rules are missing that might have decided.
  bool lacks_rules(const Channel& channel, AclAction action, std::string_view name, AclFlags flags) const;
  struct Question;
  Source find_source(const Channel& channel, const Question& question) const;
  /// No text: the layer does not decide.
  Source source_in(const AclLayer& layer, const Question& question) const;
  void renew(Channel& channel);
  using AclByName = std::map<std::string, AclRulesPtr, std::less<>>;
  static AclRulesPtr find(const AclByName& rules, std::string_view name);
  ClientAclPtr make(const Config& zone, const AclClient& client);
  ClientAclPtr make(const Config& zone, const AclClient& client, const Rights& rights, bool superuser);
  void add_rules(const AclLayer& layer, const AclClient& client, std::vector<AclRulesPtr>& to) const;
  /// A decision that takes precedence over the client's ClientAcl.
  static std::optional<AclDecision> overruled(const Channel& channel, AclAction action,
                                              std::string_view topic, AclFlags flags);
  static std::optional<AclDecision> verdict_on(CachedAuthorization& cached_auth, AclAction action,
                                               std::string_view topic, AclFlags flags);

  Metrics& metrics_;
  AccessPolicy policy_;
  AclByName by_client_id_;
  AclByName by_username_;
  std::uint32_t generation_ = 0;
  std::vector<CommonAcl> common_;
};

/// The 4 or 16 bytes of an address such as `10.0.0.1:1234`. Clients of a Unix socket are treated as
/// 127.0.0.1.
std::string address_of(std::string_view peername);

}  // namespace meshmq::broker
