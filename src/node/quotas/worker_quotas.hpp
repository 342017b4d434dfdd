#pragma once
// The worker's side of QuotaRelay.

#include <memory>
#include <utility>

#include "broker/channel/throttling.hpp"
#include "node/contract/worker_context.hpp"

namespace meshmq::node {

/// Excess use between two reports is carried over as a debt, so the rate holds over time. Thread rule: one
/// owner.
class WorkerQuotas {
 public:
  explicit WorkerQuotas(const WorkerContext& worker) : worker_(worker) {}

  void handle(const QuotaUsed& used, Now now) { worker_.broker.throttling().charge(*used.use, now); }
  void end_of_turn(Now now) {
    if (now.mono < next_report_) return;
    next_report_ = now.mono + report_interval;
    broker::QuotaUse use = worker_.broker.throttling().take_use(now);
    if (!use.empty())
      worker_.ports.to_control(
          QuotaUsed{worker_.self, std::make_shared<const broker::QuotaUse>(std::move(use))});
  }

 private:
  static constexpr Duration report_interval{10};

  const WorkerContext& worker_;
  TimePoint next_report_{};
};

}  // namespace meshmq::node
