#pragma once
// Collects the lease signals of one iteration of the event loop.

#include <map>
#include <utility>

#include "broker/queues/lease_signals.hpp"

namespace meshmq::broker {

class LeaseOutbox {
 public:
  void add(WorkerAddress to, const std::string& lane, LeaseSignal signal) {
    signals_[to][lane].push_back(std::move(signal));
  }
  bool empty() const { return signals_.empty(); }

  /// One batch for each worker and lane.
  std::vector<LeaseBatch> take() {
    std::vector<LeaseBatch> batches;
    for (auto& [to, lanes] : std::exchange(signals_, {})) {
      for (auto& [lane, signals] : lanes) batches.push_back({to, lane, std::move(signals)});
    }
    return batches;
  }

 private:
  std::map<WorkerAddress, std::map<std::string, std::vector<LeaseSignal>>> signals_;
};

}  // namespace meshmq::broker
