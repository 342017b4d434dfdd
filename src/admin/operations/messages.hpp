#pragma once
// Messages that operators publish, and deleting retained and delayed ones.

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "admin/context/context.hpp"
#include "admin/operations/field_error.hpp"
#include "base/short_string.hpp"
#include "mqtt/message.hpp"

namespace meshmq::admin {

/// Empty properties are left out.
struct MessageRequest {
  std::string topic{};
  std::string payload{};
  ShortString publisher{};
  mqtt::QoS qos = mqtt::QoS::at_most_once;
  bool retain = false;
  std::uint32_t expiry_s = mqtt::Message::no_expiry;
  bool payload_is_text = false;
  ShortString content_type{};
  ShortString response_topic{};
  ShortString correlation_data{};
  std::vector<std::pair<ShortString, ShortString>> user_properties{};
  bool by_publisher_key = false;  ///< such a key must not imitate the broker's own events
};

/// A message for node::Submissions. Making it is a step of its own, so that a batch is checked before any of
/// it is published.
Checked<mqtt::MessagePtr> make_message(node::Control& control, const MessageRequest& request, Now now);

/// `topic` must be a name: a filter would delete more than it says.
Result<void> remove_retained(Context& context, const std::string& topic, Now now);
/// Deletes all that match, in slices. `done` gets their number.
void clean_retained(Context& context, const std::string& filter,
                    const std::function<void(const Result<std::size_t>&)>& done);
/// False: there is no such message.
bool remove_delayed(Context& context, std::string_view id, Now now);

}  // namespace meshmq::admin
