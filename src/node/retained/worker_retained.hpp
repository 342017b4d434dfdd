#pragma once
// The worker's side of retained and delayed messages.

#include <functional>
#include <utility>

#include "broker/contract/ports/retain_port.hpp"
#include "node/contract/worker_context.hpp"

namespace meshmq::node {

class WorkerRetained final : public broker::RetainPort {
 public:
  /// `on_delay` gets each token that a DelayDone will answer.
  WorkerRetained(const WorkerContext& worker, std::function<void(Token)> on_delay)
      : worker_(worker), on_delay_(std::move(on_delay)) {}

  bool retain(const mqtt::MessagePtr& message, broker::PublishToken token) override {
    const Token waits = worker_.config.retained_durable ? token.value : 0;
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
  const std::function<void(Token)> on_delay_;
};

}  // namespace meshmq::node
