#pragma once
// The backend responses that a connection caches.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "broker/acl/rights.hpp"
#include "broker/contract/admission.hpp"

namespace meshmq::broker {

/// Exists only for clients with backend data. Access reads it, and Authorizing refreshes it.
struct CachedAuthorization {
  struct KnownTopic {
    TopicVerdict verdict;
    TimePoint ask_at;  ///< later than TopicVerdict::fresh_until while the backend is failing
  };
  using Topics = std::map<std::string, KnownTopic, std::less<>>;
  enum class LookupResult : std::uint8_t { nothing, answer, failure };

  Rights rights;
  std::optional<std::string> password{};  ///< for AdmissionPurpose::review
  std::string will_topic{};               ///< as the ACL sees it; empty: no will
  Topics published{};
  Topics subscribed{};
  TimePoint retry_at{};                 ///< rules are not fetched before then
  std::uint32_t topics_generation = 0;  ///< of Access, whose tables may precede the backend
  std::uint16_t zone = 0;
  std::optional<AdmissionPurpose> asking{};     ///< one query at a time
  std::optional<AdmissionPurpose> forgotten{};  ///< what an operator has asked to refresh
  LookupResult heard = LookupResult::nothing;   ///< result for the waiting packet's topics
  bool queued = false;                          ///< for a background query
  bool failing = false;                         ///< the last query for rules failed
  bool expired = false;

  Topics& topics(AclAction action) { return action == AclAction::publish ? published : subscribed; }
  KnownTopic* find(AclAction action, std::string_view topic) {
    const auto found = topics(action).find(topic);
    return found == topics(action).end() ? nullptr : &found->second;
  }
  void forget_topics() {
    published.clear();
    subscribed.clear();
  }
  bool asks_about_topics() const {
    return std::any_of(rights.layers.begin(), rights.layers.end(),
                       [](const AclLayer& layer) { return layer.kind == AclLayer::Kind::asked; });
  }
};

}  // namespace meshmq::broker
