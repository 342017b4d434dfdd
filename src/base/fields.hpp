#pragma once
// Encodes and decodes a struct from one list of its fields, so that the two directions cannot disagree:
//
//     struct Ack {
//       std::uint64_t id = 0;
//       std::string node;
//       static void fields(auto& io, auto& f) { io(f.id, f.node); }
//     };
//
// `io` is a FieldWriter or a FieldReader. An integer takes as many bytes as its type, an enumeration or bool
// takes one, and a string has a 16-bit length. A field may be a pair, or another struct with fields().

#include <optional>
#include <type_traits>

#include "base/bytes.hpp"

namespace meshmq {

class FieldWriter {
 public:
  explicit FieldWriter(std::string& out) : w_(out) {}

  void operator()(const auto&... fields) { (write(fields), ...); }
  void bytes32(std::string_view text) { w_.bytes32(text); }
  /// Without a length, so it must be last.
  void rest(std::string_view text) { w_.bytes(text); }
  /// Items without a count, so they must be last.
  void repeated(const auto& items) {
    for (const auto& item : items) write(item);
  }
  /// Whether a field follows that earlier versions omit. A reader decides by the input.
  static bool has_optional(bool is_needed) { return is_needed; }
  /// For a field with an encoding of its own.
  void custom(const auto& field, auto write_field, auto /*read_field*/) { write_field(w_, field); }

 private:
  template <class T>
  void write(const T& field) {
    if constexpr (std::is_same_v<T, std::string>) {
      w_.bytes16(field);
    } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
      static_assert(!std::is_enum_v<T> || sizeof(T) == 1, "declare the enumeration with std::uint8_t");
      char raw[sizeof(T)];
      put_integer<sizeof(T)>(raw, static_cast<std::uint64_t>(field));
      w_.bytes({raw, sizeof(T)});
    } else if constexpr (requires { field.second; }) {
      (*this)(field.first, field.second);
    } else {
      T::fields(*this, field);
    }
  }

  ByteWriter w_;
};

/// The counterpart of FieldWriter. Check ByteReader::ok() afterwards.
class FieldReader {
 public:
  explicit FieldReader(ByteReader& r) : r_(r) {}

  void operator()(auto&... fields) { (read(fields), ...); }
  void bytes32(auto& text) { text = r_.bytes32(); }
  void rest(auto& text) { text = r_.rest(); }
  template <class Items>
  void repeated(Items& items) {
    while (r_.ok() && !r_.at_end()) {
      typename Items::value_type item{};
      read(item);
      items.insert(items.end(), std::move(item));
    }
  }
  bool has_optional(bool /*is_needed*/) const { return !r_.at_end(); }
  void custom(auto& field, auto /*write_field*/, auto read_field) { field = read_field(r_); }

 private:
  template <class T>
  void read(T& field) {
    if constexpr (std::is_same_v<T, std::string>) {
      field = r_.bytes16();
    } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
      field = static_cast<T>(sizeof(T) == 1   ? r_.u8()
                             : sizeof(T) == 2 ? r_.u16()
                             : sizeof(T) == 4 ? r_.u32()
                                              : r_.u64());
    } else if constexpr (requires { field.second; }) {
      (*this)(field.first, field.second);
    } else {
      T::fields(*this, field);
    }
  }

  ByteReader& r_;
};

std::string encode_fields(const auto&... fields) {
  std::string bytes;
  FieldWriter{bytes}(fields...);
  return bytes;
}

/// Returns nothing if the input is truncated. Bytes after the last field are ignored.
template <class T>
std::optional<T> decode_fields(std::string_view bytes) {
  ByteReader r(bytes);
  T value{};
  FieldReader{r}(value);
  return r.ok() ? std::optional(std::move(value)) : std::nullopt;
}

}  // namespace meshmq
