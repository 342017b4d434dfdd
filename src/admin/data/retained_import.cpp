#include "admin/data/retained_import.hpp"

#include <fmt/format.h>

#include "admin/context/context.hpp"
#include "base/bytes.hpp"
#include "node/retained_and_delayed.hpp"
#include "topic/filter.hpp"

namespace meshmq::admin {

std::string keep_retained(Context& context, const mqtt::MessagePtr& message, Now now) {
  if (!topic::is_valid_name(message->topic())) return "invalid topic";
  context.control.retain(message, now);
  context.note_message_write();
  const auto kept = context.control.messages().retained(message->topic());
  if (!kept.empty() && kept.front() == message) return {};
  return fmt::format(
      "its {} bytes exceed retainer.max_payload_size, or retainer.max_retained_messages or node.memory_mark "
      "is reached",
      message->payload().size());
}

void append_retained(std::string& batch, const mqtt::Message& message) {
  std::string bytes;
  message.encode(bytes);
  ByteWriter(batch).bytes32(bytes);
}

Result<RetainedBatch> keep_batch(Context& context, std::string_view batch, Now now) {
  RetainedBatch result;
  ByteReader reader(batch);
  while (!reader.at_end()) {
    const auto message = mqtt::Message::decode(reader.bytes32());
    if (!reader.ok() || !message) return fail(Errc::malformed, "malformed message data");
    mqtt::MessageParts parts = (*message)->parts();
    parts.created_at = now.wall - parts.created_at;
    parts.retain = true;
    const std::string why = keep_retained(context, mqtt::Message::make(parts), now);
    if (why.empty()) {
      ++result.kept;
    } else {
      result.left_out.push_back(fmt::format("{}: {}", parts.topic, why));
    }
  }
  return result;
}

}  // namespace meshmq::admin
