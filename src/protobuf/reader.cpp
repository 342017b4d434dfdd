#include "protobuf/reader.hpp"

#include <protozero/pbf_reader.hpp>

namespace meshmq::protobuf {

std::optional<Field> Reader::next() noexcept {
  if (failed_ || rest_.empty()) return std::nullopt;
  try {
    protozero::pbf_reader reader(rest_.data(), rest_.size());
    reader.next();
    Field field{reader.tag(), static_cast<WireType>(reader.wire_type())};
    if (field.type == WireType::varint) field.integer = reader.get_uint64();
    if (field.type == WireType::fixed64) field.integer = reader.get_fixed64();
    if (field.type == WireType::fixed32) field.integer = reader.get_fixed32();
    if (field.type == WireType::bytes) {
      const protozero::data_view view = reader.get_view();
      field.bytes = {view.data(), view.size()};
    }
    rest_.remove_prefix(rest_.size() - reader.length());
    return field;
  } catch (const protozero::exception&) {
    failed_ = true;
    return std::nullopt;
  }
}

std::optional<std::uint64_t> Reader::next_varint() noexcept {
  if (failed_ || rest_.empty()) return std::nullopt;
  try {
    const char* at = rest_.data();
    const std::uint64_t value = protozero::decode_varint(&at, at + rest_.size());
    rest_.remove_prefix(static_cast<std::size_t>(at - rest_.data()));
    return value;
  } catch (const protozero::exception&) {
    failed_ = true;
    return std::nullopt;
  }
}

}  // namespace meshmq::protobuf
