#pragma once
// The frames of the forwarding protocol: docs/wire/forward-v1.md.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/byte_buffer.hpp"
#include "base/gathered.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "mqtt/message.hpp"

namespace meshmq::cluster {

/// First frame of the sender on a fresh link.
struct ForwardHello {
  std::uint16_t version = 1;
  std::uint64_t incarnation = 0;  ///< of the sender; its numbering restarts with it
  std::string node;
  std::uint16_t worker = 0;
};

/// A decoded frame of a forwarding link. Views point into the frame.
struct ForwardFrame {
  enum class Kind : std::uint8_t { hello = 1, welcome = 2, messages = 3, acknowledge = 4 };
  Kind kind;
  ForwardHello hello;      ///< for hello
  std::uint64_t seq = 0;   ///< for welcome, acknowledge; for messages: number of the first numbered one
  WallMillis sent_at = 0;  ///< for hello and messages: by the sender's clock
  struct Message {
    bool numbered;
    bool shared;             ///< begins with picks for shared groups
    std::string_view bytes;  ///< empty if withdrawn: it only uses up a number
  };
  std::vector<Message> messages;
};

Result<ForwardFrame> decode_forward_frame(std::string_view bytes);
std::string encode_forward_hello(const ForwardHello& hello, WallMillis sent_at);
/// The receiver's responses.
std::string encode_forward_welcome(std::uint64_t last_received);
std::string encode_forward_acknowledge(std::uint64_t seq);

/// A frame of messages under construction. Large payloads are referenced, not copied. Thread rule: one owner.
class ForwardBatch {
 public:
  /// The bytes that add() adds.
  static std::size_t size_of(const mqtt::Message* message, std::string_view picks);

  /// `picks`: the encoded picks for shared groups. Without a message, only the number is used up.
  /// `marks`: an occasional message is sent as such.
  void add(bool numbered, const mqtt::Message* message, std::string_view picks, bool marks = false);
  std::size_t size() const { return size_; }
  std::uint64_t numbered() const { return numbered_; }
  /// The frame of a batch that is not empty; borrowed until clear().
  Gathered finish(std::uint64_t first_seq, WallMillis sent_at);
  void clear();

 private:
  struct LargePayload {
    std::size_t at;  ///< where it belongs in `encoded_`
    mqtt::MessagePtr message;
  };

  ByteBuffer encoded_;
  std::vector<LargePayload> large_;
  std::vector<std::string_view> parts_;
  std::size_t size_ = 0;
  std::uint64_t numbered_ = 0;
};

}  // namespace meshmq::cluster
