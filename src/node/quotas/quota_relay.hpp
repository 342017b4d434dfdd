#pragma once
// Quotas apply to a whole node, so each worker's use is relayed to the others.

#include <cstdint>

#include "node/contract/config.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/ports.hpp"

namespace meshmq::node {

/// The control thread's side; the workers' side is WorkerQuotas. Thread rule: one owner.
class QuotaRelay final : public ControlPart {
 public:
  QuotaRelay(const Config& config, ControlPorts& ports) : config_(config), ports_(ports) {}

  void handle(const QuotaUsed& used, Now) {
    for (std::uint16_t i = 0; i < config_.workers; ++i) {
      if (i != used.worker.value) ports_.to_worker(WorkerIndex(i), used);
    }
  }

 private:
  const Config& config_;
  ControlPorts& ports_;
};

}  // namespace meshmq::node
