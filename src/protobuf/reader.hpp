#pragma once
// Reads the fields of a Protocol Buffers message, on protozero.

#include <cstdint>
#include <optional>
#include <string_view>

namespace meshmq::protobuf {

enum class WireType : std::uint8_t { varint = 0, fixed64 = 1, bytes = 2, fixed32 = 5 };

struct Field {
  std::uint32_t number = 0;
  WireType type = WireType::varint;
  std::uint64_t integer = 0;  ///< also the bits of a float or double
  std::string_view bytes{};

  bool is_bytes(std::uint32_t wanted) const { return number == wanted && type == WireType::bytes; }
  bool is_varint(std::uint32_t wanted) const { return number == wanted && type == WireType::varint; }
};

/// Borrows its input. Malformed input ends the iteration, so check failed() afterwards.
class Reader {
 public:
  explicit Reader(std::string_view message) : rest_(message) {}

  std::optional<Field> next() noexcept;
  /// For the content of a packed field.
  std::optional<std::uint64_t> next_varint() noexcept;
  bool failed() const { return failed_; }

 private:
  std::string_view rest_;
  bool failed_ = false;
};

}  // namespace meshmq::protobuf
