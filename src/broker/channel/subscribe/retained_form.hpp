#pragma once
// Retained messages as a subscription receives them.

#include <array>
#include <optional>
#include <string>

#include "broker/delivery/delivery.hpp"
#include "broker/delivery/fresh_values.hpp"
#include "broker/delivery/subscription_table.hpp"

namespace meshmq::broker {

/// How one subscription receives stored messages. It does not refer to the session, so it may be kept.
class RetainedForm {
 public:
  RetainedForm(const Delivery& delivery, const Session& session, SubscriptionOptions options,
               std::uint64_t since)
      : subscription_id_(options.subscription_id), since_(since) {
    if (options.no_local) ignored_publisher_ = session.client_id.str();
    for (std::size_t qos = 0; qos < qos_.size(); ++qos)
      qos_[qos] = delivery.qos_for(session, static_cast<mqtt::QoS>(qos), options.qos());
  }

  std::optional<Outgoing> operator()(const FreshValues& fresh, const mqtt::MessagePtr& stored) const {
    const FreshValues::Value* newer = fresh.newer_than(*stored);
    if (newer != nullptr && (newer->number > since_ || newer->message->payload().empty()))
      return std::nullopt;
    const mqtt::MessagePtr& message = newer == nullptr ? stored : newer->message;
    if (!ignored_publisher_.empty() && message->publisher() == ignored_publisher_) return std::nullopt;
    // [MQTT-3.3.1-8]
    return Outgoing{message, SubscriptionIds(subscription_id_),
                    qos_[static_cast<std::size_t>(message->qos())], true};
  }

 private:
  std::uint32_t subscription_id_;
  std::uint64_t since_;
  std::string ignored_publisher_;
  std::array<mqtt::QoS, 3> qos_{};  ///< by the message's QoS
};

}  // namespace meshmq::broker
