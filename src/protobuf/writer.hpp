#pragma once
// Writes the fields of a Protocol Buffers message, on protozero.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace meshmq::protobuf {

/// Whether the bytes may be the value of a `string` field.
bool is_utf8(std::string_view text);

class Writer {
 public:
  /// Continues the message `start`. Of two values of one field, a reader takes the later one.
  explicit Writer(std::string start = {}) : out_(std::move(start)) {}

  Writer& varint(std::uint32_t number, std::uint64_t value);
  Writer& float32(std::uint32_t number, float value);
  Writer& float64(std::uint32_t number, double value);
  /// Also for a nested message.
  Writer& bytes(std::uint32_t number, std::string_view value);
  /// Invalid UTF-8 becomes U+FFFD, because most readers would reject the whole message.
  Writer& text(std::uint32_t number, std::string_view value);
  std::string take() { return std::exchange(out_, {}); }

 private:
  std::string out_;
};

}  // namespace meshmq::protobuf
