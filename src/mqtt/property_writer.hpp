#pragma once
// Writes control packets and property sections whose length is known only at the end. Internal to this room.

#include <cstdint>
#include <string>
#include <string_view>

#include "mqtt/packet.hpp"
#include "mqtt/properties.hpp"

namespace meshmq::mqtt {

/// A variable byte integer in front of what is appended between construction and close(). Room for one byte
/// is kept; the rare longer length moves what follows.
class LengthPrefix {
 public:
  explicit LengthPrefix(std::string& out) : out_(out), at_(out.size()) { out_.push_back('\0'); }
  void close();

 private:
  std::string& out_;
  std::size_t at_;
};

/// One property section.
class PropertyWriter {
 public:
  explicit PropertyWriter(std::string& out) : out_(out), length_(out) {}

  void put(const Property& p);
  void u32(PropertyId id, std::uint32_t value, std::uint32_t if_absent) {
    if (value != if_absent) append_u32_property(out_, id, value);
  }
  void user(const UserProperties& properties) {
    for (const Property& p : properties) append_user_property(out_, p.key, p.bytes);
  }
  /// Properties that are encoded already.
  void encoded(std::string_view bytes) { out_.append(bytes); }

  void close() { length_.close(); }

 private:
  std::string& out_;
  LengthPrefix length_;
};

}  // namespace meshmq::mqtt
