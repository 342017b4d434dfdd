#pragma once
// What a connection keeps of the answers of backends.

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

/// Only clients of whom a backend has spoken have one. Access reads it, Authorizing keeps it fresh.
struct CachedAuthorization {
  struct KnownTopic {
    TopicVerdict verdict;
    TimePoint ask_at;  ///< later than TopicVerdict::fresh_until while the backend fails
  };
  using Topics = std::map<std::string, KnownTopic, std::less<>>;
  enum class VersionVector : std::uint8_t { nothing, answer, failure };

  Rights rights;
  std::optional<std::string> password{};  ///< for AdmissionPurpose::review
  std::string will_topic{};               ///< as rules see it; empty: no will
  Topics published{};
  Topics subscribed{};
  TimePoint retry_at{};                 ///< no rules are asked for before
  std::uint32_t topics_generation = 0;  ///< of Access, whose tables may come before the backend
  std::uint16_t zone = 0;
  std::optional<AdmissionPurpose> asking{};      ///< one question at a time
  std::optional<AdmissionPurpose> forgotten{};   ///< what an operator wants to be asked again
  VersionVector heard = VersionVector::nothing;  ///< about the topics of the packet that waits
  bool queued = false;                           ///< for a question in the background
  bool failing = false;                          ///< the last question for rules has failed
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
