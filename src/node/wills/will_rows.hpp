#pragma once
// The replicated table of the wills of all nodes' clients.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "mqtt/message.hpp"
#include "node/tables/plain_rows.hpp"

namespace meshmq::node {

/// A will in its replicated form.
struct LeftWill {
  mqtt::MessagePtr message;
  std::uint32_t delay_s = 0;   ///< to wait after the end of the connection
  WallMillis detached_at = 0;  ///< by its node's clock; 0: the client is connected
};
/// Value of a row: docs/wire/wills-v1.md.
std::string encode_will(const LeftWill& will);
/// Returns nothing for a value in an unknown format.
std::optional<LeftWill> decode_will(std::string_view value);

/// Key: the client id.
using WillRows = PlainRows;

/// The client is connected to that node, with a will.
bool has_open_will(const WillRows& rows, Slot owner, std::string_view client_id);

}  // namespace meshmq::node
