#pragma once
// Prefixes that have a meaning to the broker. Rules and bridges publish without an ACL check, so they may use
// one only if the operator wrote it, and never because a client's data spells it.

#include <cstdint>
#include <string_view>

namespace meshmq::topic {

/// A subset of `$SYS`, `$delayed` and `$events`.
class ReservedPrefixes {
 public:
  /// Those at the start of the topic, and of its target if it is delayed.
  static ReservedPrefixes used_by(std::string_view topic);
  /// Those that appear anywhere in `text`, directly after `lead`.
  static ReservedPrefixes named_in(std::string_view text, std::string_view lead = {});

  ReservedPrefixes& operator|=(ReservedPrefixes other) {
    bits_ |= other.bits_;
    return *this;
  }
  /// Whether the topic uses no reserved prefix outside this set.
  bool cover(std::string_view topic) const { return (used_by(topic).bits_ & ~bits_) == 0; }

 private:
  std::uint32_t bits_ = 0;
};

}  // namespace meshmq::topic
