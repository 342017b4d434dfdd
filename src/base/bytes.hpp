#pragma once
// Bytes on the wire. Borrowed bytes are a std::string_view, owned ones a std::string; all integers
// big-endian.

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace meshmq {

/// Converts between host and network byte order.
constexpr std::uint64_t big_endian(std::uint64_t value) {
  return std::endian::native == std::endian::big ? value : __builtin_bswap64(value);
}

/// Writes the lowest N bytes of `value`, and returns the position after them.
template <unsigned N>
char* put_integer(char* to, std::uint64_t value) {
  const std::uint64_t raw = big_endian(value << (64 - 8 * N));
  std::memcpy(to, &raw, N);
  return to + N;
}

inline char* put_bytes(char* to, std::string_view bytes) {
  if (!bytes.empty()) std::memcpy(to, bytes.data(), bytes.size());
  return to + bytes.size();
}

/// Reads from the front of borrowed bytes. After the first short read ok() is false and every value is 0 or
/// empty, so a decoder may read a whole structure and check once.
class ByteReader {
 public:
  explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

  std::uint8_t u8() { return static_cast<std::uint8_t>(integer<1>()); }
  std::uint16_t u16() { return static_cast<std::uint16_t>(integer<2>()); }
  std::uint32_t u32() { return static_cast<std::uint32_t>(integer<4>()); }
  std::uint64_t u64() { return integer<8>(); }
  /// Reads milliseconds, clamped to two million years so that sums of values from a disk or a peer cannot
  /// overflow.
  std::int64_t time() {
    constexpr std::int64_t bound = std::int64_t{1} << 56;
    return std::clamp(static_cast<std::int64_t>(u64()), -bound, bound);
  }

  std::string_view bytes(std::size_t count) {
    if (count > rest_.size()) {
      ok_ = false;
      rest_ = {};
      return {};
    }
    const auto result = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return result;
  }
  /// Reads bytes with a 16-bit or 32-bit length prefix.
  std::string_view bytes16() { return bytes(u16()); }
  std::string_view bytes32() { return bytes(u32()); }
  /// Base-128 integer, least significant group first, at most 10 bytes.
  std::uint64_t varint() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
      const std::uint8_t byte = u8();
      value |= static_cast<std::uint64_t>(byte & 0x7f) << shift;
      if ((byte & 0x80) == 0) return value;
    }
    ok_ = false;
    return 0;
  }

  std::string_view rest() const { return rest_; }
  bool ok() const { return ok_; }
  bool at_end() const { return rest_.empty(); }

 private:
  template <unsigned N>
  std::uint64_t integer() {
    const std::string_view raw = bytes(N);
    if (raw.empty()) return 0;
    std::uint64_t value = 0;
    std::memcpy(&value, raw.data(), N);
    return big_endian(value) >> (64 - 8 * N);
  }

  std::string_view rest_;
  bool ok_ = true;
};

/// Appends to a string that the caller owns.
class ByteWriter {
 public:
  explicit ByteWriter(std::string& out) : out_(out) {}

  void u8(std::uint8_t v) { out_.push_back(static_cast<char>(v)); }
  void u16(std::uint16_t v) { integer<2>(v); }
  void u32(std::uint32_t v) { integer<4>(v); }
  void u64(std::uint64_t v) { integer<8>(v); }
  void bytes(std::string_view v) { out_.append(v); }
  void bytes16(std::string_view v) {
    u16(static_cast<std::uint16_t>(v.size()));
    bytes(v);
  }
  void bytes32(std::string_view v) {
    u32(static_cast<std::uint32_t>(v.size()));
    bytes(v);
  }
  void varint(std::uint64_t v) {
    while (v >= 0x80) {
      u8(static_cast<std::uint8_t>(v | 0x80));
      v >>= 7;
    }
    u8(static_cast<std::uint8_t>(v));
  }
  /// Overwrites four bytes written earlier, e.g. a length that is known only now.
  void patch_u32(std::size_t at, std::uint32_t v) { put_integer<4>(&out_[at], v); }
  std::size_t size() const { return out_.size(); }

 private:
  template <unsigned N>
  void integer(std::uint64_t v) {
    char raw[N];
    put_integer<N>(raw, v);
    out_.append(raw, N);
  }

  std::string& out_;
};

}  // namespace meshmq
