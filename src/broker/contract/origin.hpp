#pragma once
// Where a published message comes from.

#include <cstdint>

namespace meshmq::broker {

enum class Origin : std::uint8_t { client, api, erlang, will, delayed };

/// Whether a caller waits for the outcome and can send the message again. For wills and delayed messages the
/// broker is the publisher, so it waits for a slow commit instead of reporting it.
constexpr bool has_caller(Origin origin) {
  return origin != Origin::will && origin != Origin::delayed;
}

}  // namespace meshmq::broker
