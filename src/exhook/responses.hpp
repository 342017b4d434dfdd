#pragma once
// Decodes the responses of the HookProvider service.

#include <optional>
#include <string_view>

#include "base/result.hpp"
#include "exhook/status.hpp"
#include "mqtt/types.hpp"

namespace meshmq::exhook {

/// Borrows from the response.
struct ReturnedMessage {
  std::string_view topic{};
  std::string_view payload{};
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  bool allow_publish = true;
  bool is_valid = true;  ///< the topic and the QoS are fit for a client's message
};

/// A ValuedResponse. After IGNORE it has neither value.
struct ReturnedValue {
  bool is_final = false;  ///< STOP_AND_RETURN
  std::optional<bool> result{};
  std::optional<ReturnedMessage> message{};
};

/// An unknown hook or an invalid topic filter is an error.
Result<Registration> decode_loaded(std::string_view response);
Result<ReturnedValue> decode_value(std::string_view response);

}  // namespace meshmq::exhook
