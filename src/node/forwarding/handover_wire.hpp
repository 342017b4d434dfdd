#pragma once
// The control message that carries a departing node's hints. Form: docs/wire/forward-v1.md.

#include <span>
#include <vector>

#include "broker/journal/journal_rows.hpp"
#include "mqtt/message.hpp"
#include "node/contract/control_message.hpp"

namespace meshmq::node {

/// Encodes a portion from the front of `hints`, and advances the span.
mqtt::MessagePtr encode_handover(std::span<const broker::JournalHint>& hints, WallMillis now);
std::vector<broker::JournalHint> decode_handover(const mqtt::Message& message);

}  // namespace meshmq::node
