#pragma once
// Compile-time dispatch of a message to the parts that handle it.

#include <memory>
#include <tuple>

#include "base/time.hpp"

namespace meshmq::node {

template <class Part, class Message>
concept Takes = requires(Part& part, Message& message, Now now) {
  part.handle(message, now);
};

/// Large messages are passed by pointer.
template <class Message>
Message& unboxed(std::unique_ptr<Message>& message) {
  return *message;
}
template <class Message>
Message& unboxed(Message& message) {
  return message;
}

/// The overload for parts without a handle() for the message. It is compiled only once.
inline void hand_to(const void*, const void*, Now) {}
template <class Part, class Message>
requires Takes<Part, Message>
void hand_to(Part* part, Message* message, Now now) {
  part->handle(*message, now);
}

/// Calls every part that has a handle() for the message.
template <class Message, class... Parts>
void hand_out(Message& message, Now now, const std::tuple<Parts&...>& parts) {
  static_assert((Takes<Parts, Message> || ...), "no part takes this message");
  (hand_to(&std::get<Parts&>(parts), &message, now), ...);
}

}  // namespace meshmq::node
