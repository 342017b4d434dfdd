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

/// Calls every part that has a handle() for the message.
template <class Message, class... Parts>
void hand_out(Message& message, Now now, const std::tuple<Parts&...>& parts) {
  static_assert((Takes<Parts, Message> || ...), "no part takes this message");
  const auto give = [&](auto& part) {
    if constexpr (Takes<decltype(part), Message>) part.handle(message, now);
  };
  std::apply([&](auto&... part) { (give(part), ...); }, parts);
}

}  // namespace meshmq::node
