#pragma once
// Retained messages that come from elsewhere: out of a document, or from another broker by meshmq_ctl.

#include <string>
#include <string_view>

#include "base/time.hpp"
#include "mqtt/message.hpp"

namespace meshmq::admin {

class Context;

/// On all nodes. Returns why it is not kept, or nothing.
std::string keep_retained(Context& context, const mqtt::MessagePtr& message, Now now);

/// What `data retain` takes, one after the other. `created_at` is the message's age in milliseconds, so that
/// the clock of the machine where meshmq_ctl runs does not matter.
void append_retained(std::string& batch, const mqtt::Message& message);

struct RetainedBatch {
  std::size_t kept = 0;
  std::vector<std::string> left_out{};  ///< topic and reason
};
Result<RetainedBatch> keep_batch(Context& context, std::string_view batch, Now now);

}  // namespace meshmq::admin
