#pragma once
// What backends say of one client besides "come in".

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "broker/acl/acl_rule.hpp"

namespace meshmq::broker {

/// Where an answer is from, for `trace explain`. Shared by all clients that got it.
struct AnswerOrigin {
  std::string backend;
  std::string question;  ///< with the client's values, without secrets
  TimePoint at{};
};
using AnswerOriginPtr = std::shared_ptr<const AnswerOrigin>;

/// One place of acl_order.
struct AclLayer {
  enum class Kind : std::uint8_t {
    tables,   ///< the rules of `meshmq_ctl acl`
    given,    ///< `rules` came with the answer to CONNECT
    fetched,  ///< `rules` are the answer to a question of their own, which is repeated
    asked,    ///< each topic is a question
  };
  Kind kind = Kind::tables;
  std::uint8_t member = 0;  ///< the backend's number in the chain
  AclRulesPtr rules{};
  AnswerOriginPtr origin{};
};

/// A backend's word on one topic.
struct TopicVerdict {
  std::optional<bool> allow{};  ///< not set: the other layers decide
  TimePoint fresh_until{};
  AnswerOriginPtr origin{};
};
struct JudgedTopic {
  AclAction action = AclAction::publish;
  std::string topic;
  TopicVerdict verdict{};
};

struct Rights {
  AnswerOriginPtr accepted_by{};  ///< nullptr: no backend has accepted the client
  bool reviewable = false;        ///< a backend was asked who the client is, and may think otherwise later
  bool superuser = false;
  bool stays_after = false;  ///< of `until`: the client stays connected, without rights
  std::optional<WallMillis> until{};
  std::optional<std::string> mountpoint{};
  std::vector<AclLayer> layers{};            ///< acl_file comes behind them
  TimePoint fresh_until = TimePoint::max();  ///< of the fetched layers
  std::vector<JudgedTopic> topics{};         ///< those of AdmissionRequest::topics
};

}  // namespace meshmq::broker
