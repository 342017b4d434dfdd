#pragma once
// The rules that apply to one worker's messages and events.

#include <string_view>
#include <vector>

#include "mqtt/event.hpp"
#include "mqtt/message.hpp"

namespace meshmq::broker {

/// Records for sinks, whose topic is a lane, and republished messages. Rules have already seen the latter.
using RuleOutputs = std::vector<mqtt::MessagePtr>;

/// Never calls back from within a call.
class RulePort {
 public:
  virtual ~RulePort() = default;
  /// Whether some rule's FROM matches the topic.
  virtual bool matches(std::string_view topic) = 0;
  /// Appends the outputs, and returns whether any rule had a result.
  virtual bool evaluate(const mqtt::Event& event, RuleOutputs& outputs) = 0;
  /// As evaluate(), but nothing is counted, logged or stored.
  virtual void predict(const mqtt::Event& event, RuleOutputs& outputs) = 0;
  /// A record that nobody waits for was dropped, because its lane is full.
  virtual void dropped(const mqtt::Message& record) = 0;

  /// Evaluations raise it to the size of the largest text that they decompress. Its reader resets it.
  std::size_t inflated_bytes = 0;
};

}  // namespace meshmq::broker
