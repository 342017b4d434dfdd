#include "sim/combined/local_traffic.hpp"

#include <utility>

namespace meshmq::sim {

LocalTraffic::LocalTraffic(const std::shared_ptr<Process>& process,
                           std::function<void(const std::string&)> violated)
    : violated_(std::move(violated)) {
  const std::string name = "local/" + process->name();
  const Device::Listener listener{[this](MessageId message, bool) { received_ = message; },
                                  [this](MessageId message) { acknowledged_ = message; }, [] {}, violated_};
  device_ = std::make_shared<Device>(name, mqtt::Version::v5, name, listener);
  device_->settings.persistent = false;
  device_->settings.clean_start = true;
  device_->connect(process);
}

void LocalTraffic::step(Micros now, bool may_be_refused) {
  if (!device_->ready()) return violated_(device_->id() + " is disconnected");
  if (received_ != sent_ || acknowledged_ != sent_) {
    const bool refused = acknowledged_ != sent_ && device_->in_flight() == 0;
    if (!refused && now < sent_at_ + wait_max) return;
    if (!refused || !may_be_refused) violated_(device_->id() + (refused ? " is refused" : " stalls"));
  }
  sent_at_ = now;
  device_->publish(++sent_, device_->filter(), mqtt::QoS::at_least_once);
}

}  // namespace meshmq::sim
