#include "protobuf/writer.hpp"

#include <algorithm>
#include <protozero/pbf_writer.hpp>

#include "base/utf8.hpp"

namespace meshmq::protobuf {

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    const std::size_t length = byte_at(text, 0) < 0x80 ? 1 : utf8_length(text);
    if (length == 0) return false;
    text.remove_prefix(length);
  }
  return true;
}

Writer& Writer::varint(std::uint32_t number, std::uint64_t value) {
  protozero::pbf_writer(out_).add_uint64(number, value);
  return *this;
}

Writer& Writer::float32(std::uint32_t number, float value) {
  protozero::pbf_writer(out_).add_float(number, value);
  return *this;
}

Writer& Writer::float64(std::uint32_t number, double value) {
  protozero::pbf_writer(out_).add_double(number, value);
  return *this;
}

Writer& Writer::bytes(std::uint32_t number, std::string_view value) {
  protozero::pbf_writer(out_).add_bytes(number, value.data(), value.size());
  return *this;
}

Writer& Writer::text(std::uint32_t number, std::string_view value) {
  if (is_utf8(value)) return bytes(number, value);
  std::string valid;
  while (!value.empty()) {
    const std::size_t length = utf8_length(value);
    valid += length == 0 ? std::string_view("\xEF\xBF\xBD") : value.substr(0, length);
    value.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return bytes(number, valid);
}

}  // namespace meshmq::protobuf
