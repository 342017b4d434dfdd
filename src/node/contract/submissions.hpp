#pragma once
// Messages that the control thread publishes: from the API, Erlang calls, delays and the wills of dead nodes.

#include <functional>
#include <unordered_map>
#include <utility>

#include "broker/contract/messages/origin.hpp"
#include "broker/contract/messages/publish_refusal.hpp"
#include "mqtt/message.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

struct PublishDone;

/// Passes the messages to broker::Publishing::submit() on one worker, which preserves their order. Thread
/// rule: one owner.
class Submissions final : public ControlPart {
 public:
  using Done = std::function<void(broker::PublishRefusal, Now)>;

  explicit Submissions(ControlPorts& ports) : ports_(ports) {}

  /// `done` is called when a client would get its PUBACK, and at once for QoS 0.
  void submit(const mqtt::MessagePtr& message, broker::Origin origin, Done done, Now now);
  void handle(const PublishDone& m, Now now);
  /// A pause also refuses the messages that are still waiting.
  void set_paused(bool paused, Now now) {
    paused_ = paused;
    for (const auto& [token, done] : std::exchange(waiting_, {})) done(broker::PublishRefusal::paused, now);
  }
  bool paused() const { return paused_; }

 private:
  ControlPorts& ports_;
  std::unordered_map<Token, Done> waiting_;
  Token last_token_ = 0;
  bool paused_ = false;
};

}  // namespace meshmq::node
