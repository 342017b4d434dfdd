#include "mqtt/message.hpp"

#include <new>

#include "base/assert.hpp"
#include "base/block_cache.hpp"
#include "base/bytes.hpp"

namespace meshmq::mqtt {

namespace {

constexpr std::uint8_t wire_qos_mask = 0x03;
constexpr std::uint8_t wire_has_expiry = 0x08;

}  // namespace

Message::Message(const MessageParts& parts)
    : payload_size_(static_cast<std::uint32_t>(parts.payload.size())),
      properties_size_(static_cast<std::uint32_t>(parts.properties.size())),
      expiry_s_(parts.expiry_s),
      created_at_(parts.created_at),
      id_(parts.id),
      topic_size_(static_cast<std::uint16_t>(parts.topic.size())),
      publisher_size_(static_cast<std::uint16_t>(parts.publisher.size())),
      origin_(parts.origin),
      qos_(parts.qos),
      flags_(static_cast<std::uint8_t>(parts.retain * flag_retain | parts.sequenced * flag_sequenced |
                                       parts.occasional * flag_occasional |
                                       static_cast<std::uint8_t>(parts.will))) {
  char* to = const_cast<char*>(data());
  to = put_bytes(to, parts.topic);
  to = put_bytes(to, parts.payload);
  to = put_bytes(to, parts.properties);
  put_bytes(to, parts.publisher);
}

MessagePtr Message::make(const MessageParts& parts) {
  MESHMQ_ASSERT(parts.topic.size() <= 0xFFFF && parts.publisher.size() <= 0xFFFF,
                "MQTT strings have 16-bit lengths");
  const std::size_t size = sizeof(Message) + parts.topic.size() + parts.payload.size() +
                           parts.properties.size() + parts.publisher.size();
  return MessagePtr::adopt(new (BlockCache::allocate(size)) Message(parts));
}

void Message::destroy(const Message* message) {
  const std::size_t size = message->footprint();
  message->~Message();
  BlockCache::release(const_cast<Message*>(message), size);
}

std::uint32_t Message::remaining_expiry_s(WallMillis now) const {
  if (expiry_s_ == no_expiry) return no_expiry;
  const WallMillis left_ms = created_at_ + static_cast<WallMillis>(expiry_s_) * 1000 - now;
  if (left_ms < 1000) return 1;
  const WallMillis left_s = (left_ms + 999) / 1000;
  return left_s < expiry_s_ ? static_cast<std::uint32_t>(left_s) : expiry_s_;
}

MessageParts Message::parts() const {
  return {.topic = topic(),
          .payload = payload(),
          .properties = properties(),
          .publisher = publisher(),
          .qos = qos_,
          .retain = retain(),
          .expiry_s = expiry_s_,
          .created_at = created_at_,
          .id = id_,
          .origin = origin_,
          .will = will()};
}

MessagePtr Message::with(QoS qos, bool retain) const {
  MessageParts changed = parts();
  changed.qos = qos;
  changed.retain = retain;
  return make(changed);
}

MessagePtr Message::with_id(std::uint64_t id) const {
  MessageParts changed = parts();
  changed.id = id;
  changed.sequenced = true;
  return make(changed);
}

std::size_t Message::encoded_size() const {
  constexpr std::size_t fixed = 1 + 8 + 8 + 2 + 2 + 1;
  std::size_t size = fixed + (expiry_s_ != no_expiry ? 4 : 0) + size_of_parts();
  for (std::uint32_t rest = properties_size_; rest >= 0x80; rest >>= 7) ++size;
  return size;
}

char* Message::encode_head(char* to, bool as_occasional) const {
  const int flags = as_occasional ? flags_ : flags_ & ~flag_occasional;
  const bool has_expiry = expiry_s_ != no_expiry;
  *to++ = static_cast<char>(static_cast<std::uint8_t>(qos_) | flags | (has_expiry ? wire_has_expiry : 0));
  if (has_expiry) to = put_integer<4>(to, expiry_s_);
  to = put_integer<8>(to, static_cast<std::uint64_t>(created_at_));
  to = put_integer<8>(to, id_);
  to = put_bytes(put_integer<2>(to, topic_size_), topic());
  to = put_bytes(put_integer<2>(to, publisher_size_), publisher());
  std::uint32_t varint = properties_size_;
  for (; varint >= 0x80; varint >>= 7) *to++ = static_cast<char>(varint | 0x80);
  *to++ = static_cast<char>(varint);
  return put_bytes(to, properties());
}

void Message::encode(std::string& out) const {
  const std::size_t at = out.size();
  out.resize(at + encoded_size() - payload_size_);
  encode_head(&out[at]);
  out.append(payload());
}

Result<MessagePtr> Message::decode(std::string_view bytes, WallMillis clock_ahead, std::uint16_t origin) {
  ByteReader r(bytes);
  const std::uint8_t flags = r.u8();
  MessageParts parts{.origin = origin};
  if ((flags & wire_qos_mask) > 2) return fail(Errc::malformed, "message: QoS 3");
  parts.qos = static_cast<QoS>(flags & wire_qos_mask);
  parts.retain = (flags & flag_retain) != 0;
  parts.sequenced = (flags & flag_sequenced) != 0;
  parts.occasional = (flags & flag_occasional) != 0;
  parts.will = static_cast<WillKind>(flags & flags_will);
  if ((flags & wire_has_expiry) != 0) parts.expiry_s = r.u32();
  parts.created_at = r.time() + clock_ahead;
  parts.id = r.u64();
  parts.topic = r.bytes16();
  parts.publisher = r.bytes16();
  parts.properties = r.bytes(r.varint());
  if (!r.ok() || parts.topic.empty()) return fail(Errc::malformed, "message: truncated");
  parts.payload = r.rest();
  return make(parts);
}

}  // namespace meshmq::mqtt
