#pragma once
// The worker's side of retained and delayed messages.

#include "broker/channel/publishing.hpp"
#include "broker/contract/retain_port.hpp"
#include "node/contract/worker_context.hpp"

namespace meshmq::node {

class WorkerRetained final : public broker::RetainPort {
 public:
  explicit WorkerRetained(const WorkerContext& worker) : worker_(worker) {}

  bool retain(const mqtt::MessagePtr& message, broker::PublishToken token) override {
    const Token waits = worker_.config.retained_durable ? token.value : 0;
    worker_.ports.to_control(RetainRequest{message, worker_.self, waits});
    return waits != 0;
  }
  void delay(const mqtt::MessagePtr& message, WallMillis due, broker::PublishToken token) override {
    worker_.ports.to_control(DelayRequest{worker_.self, token.value, message, due});
  }
  void handle(const DelayDone& m, Now now) {
    const broker::PublishToken token(m.token);
    if (m.refusal == broker::PublishRefusal::none) return worker_.broker.publishing().settled(token);
    worker_.broker.publish_refused(token, m.refusal, now);
  }

 private:
  const WorkerContext worker_;
};

}  // namespace meshmq::node
