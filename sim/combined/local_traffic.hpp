#pragma once
// Traffic that needs only one node, and so must keep flowing whatever happens to the others.

#include <functional>
#include <memory>
#include <string>

#include "sim/device.hpp"

namespace meshmq::sim {

/// A client with a clean session that publishes to itself at QoS 1, one message at a time.
class LocalTraffic {
 public:
  /// Below cluster.forward_ack_wait, and above the time for which a commit waits for a silent replica node.
  static constexpr Micros wait_max = 4_s;

  LocalTraffic(const std::shared_ptr<Process>& process, std::function<void(const std::string&)> violated);
  LocalTraffic(const LocalTraffic&) = delete;
  LocalTraffic& operator=(const LocalTraffic&) = delete;
  ~LocalTraffic() { device_->vanish(); }

  bool subscribed() const { return device_->subscribed(); }
  /// Checks the last message, and publishes the next one.
  void step(Micros now, bool may_be_refused);

 private:
  std::function<void(const std::string&)> violated_;
  std::shared_ptr<Device> device_;
  MessageId sent_ = 0;
  MessageId received_ = 0;
  MessageId acknowledged_ = 0;
  Micros sent_at_ = 0;
};

}  // namespace meshmq::sim
