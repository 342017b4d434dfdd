#pragma once
// The worker's side of retained and delayed messages.

#include <functional>
#include <utility>

#include "broker/contract/ports/retain_port.hpp"
#include "node/contract/worker_context.hpp"

namespace meshmq::node {

class WorkerRetained final : public broker::RetainPort {
 public:
  /// The callbacks get each token that a Retained or a DelayDone will answer.
  WorkerRetained(const WorkerContext& worker, std::function<void(Token)> on_retain,
                 std::function<void(Token)> on_delay)
      : worker_(worker), on_retain_(std::move(on_retain)), on_delay_(std::move(on_delay)) {}

  void handle(const MembersChanged& m, Now) { alone_ = m.alone; }

  bool retain(const mqtt::MessagePtr& message, broker::PublishToken token) override {
    const Config& config = worker_.config;
    const Token waits = config.retained_durable || (config.forward_ack && !alone_) ? token.value : 0;
    if (waits != 0) on_retain_(waits);
    worker_.ports.to_control(RetainRequest{message, worker_.self, waits});
    return waits != 0;
  }
  void delay(const mqtt::MessagePtr& message, WallMillis due, broker::PublishToken token,
             bool admitted) override {
    if (token.value != 0) on_delay_(token.value);
    worker_.ports.to_control(DelayRequest{worker_.self, token.value, message, due, admitted});
  }

 private:
  const WorkerContext worker_;
  const std::function<void(Token)> on_retain_;
  const std::function<void(Token)> on_delay_;
  bool alone_ = true;
};

}  // namespace meshmq::node
