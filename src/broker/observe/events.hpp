#pragma once
// Passes events of clients and messages to the rules that want them.

#include <string_view>
#include <utility>

#include "broker/contract/rule_port.hpp"
#include "broker/session/session.hpp"
#include "mqtt/event.hpp"

namespace meshmq::broker {

mqtt::EventClient event_client(const Session& session);

/// An event may happen in the middle of a dispatch, so its outputs are collected and published later. Thread
/// rule: one owner.
class Events {
 public:
  void set(RulePort* rules, mqtt::EventMask wanted) {
    rules_ = rules;
    wanted_ = wanted;
  }
  bool wants(mqtt::EventKind kind) const { return (wanted_ & mqtt::mask_of(kind)) != 0; }
  /// Whether any event is wanted besides the publication of a message.
  bool any() const { return (wanted_ & ~mqtt::mask_of(mqtt::EventKind::message_publish)) != 0; }
  /// Only if some event is wanted.
  RulePort& rules() const { return *rules_; }

  void raise(const mqtt::Event& event) {
    if (wants(event.kind)) rules_->evaluate(event, outputs_);
  }
  /// Fills in the client. Lanes raise no events.
  void raise(const Session& session, mqtt::Event event);
  /// `action`: publish or subscribe.
  void authorized(const Session& session, std::string_view action, std::string_view topic, bool allowed) {
    constexpr auto kind = mqtt::EventKind::client_check_authz_complete;
    if (wants(kind))
      raise(session, {.kind = kind, .topic = topic, .reason = allowed ? "allow" : "deny", .action = action});
  }
  bool has_outputs() const { return !outputs_.empty(); }
  RuleOutputs take_outputs() { return std::exchange(outputs_, {}); }

 private:
  RulePort* rules_ = nullptr;
  mqtt::EventMask wanted_ = 0;
  RuleOutputs outputs_;
};

}  // namespace meshmq::broker
