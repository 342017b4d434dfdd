#include "node/wills/will_rows.hpp"

#include <utility>

#include "base/bytes.hpp"

namespace meshmq::node {

std::string encode_will(const LeftWill& will) {
  std::string value;
  ByteWriter w(value);
  w.u32(will.delay_s);
  w.u64(static_cast<std::uint64_t>(will.detached_at));
  will.message->encode(value);
  return value;
}

std::optional<LeftWill> decode_will(std::string_view value) {
  ByteReader r(value);
  LeftWill will{.message = {}, .delay_s = r.u32(), .detached_at = r.time()};
  auto message = mqtt::Message::decode(r.rest());
  if (!r.ok() || !message) return std::nullopt;
  will.message = std::move(*message);
  return will;
}

bool has_open_will(const WillRows& rows, Slot owner, std::string_view client_id) {
  const WillRows::Rows* own = rows.of(owner);
  if (own == nullptr) return false;
  const auto row = own->find(client_id);
  const std::optional<LeftWill> will = row == own->end() ? std::nullopt : decode_will(row->second);
  return will && will->detached_at == 0;
}

}  // namespace meshmq::node
