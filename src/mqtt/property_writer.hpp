#pragma once
// Writes control packets and property sections whose length is known only at the end. Internal to this
// module.

#include <cstdint>
#include <string>
#include <string_view>

#include "mqtt/packet_properties.hpp"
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

  /// The members that have a row in packet_properties.hpp.
  template <class AnyPacket>
  void fields(const AnyPacket& packet) {
    for_each_property<AnyPacket>([&](const auto& field) {
      if (field.is_in(packet)) append_property(out_, field.get(packet));
    });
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
