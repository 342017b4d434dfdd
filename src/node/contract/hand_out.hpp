#pragma once
// How a hub finds the parts that a message is for.

#include <memory>
#include <tuple>

#include "base/time.hpp"

namespace meshmq::node {

template <class Part, class Message>
concept Takes = requires(Part& part, Message& message, Now now) {
  part.handle(message, now);
};

/// A large message travels behind a pointer.
template <class Message>
Message& unboxed(std::unique_ptr<Message>& message) {
  return *message;
}
template <class Message>
Message& unboxed(Message& message) {
  return message;
}

/// To every part that has a handle() for it.
template <class Message, class... Parts>
void hand_out(Message& message, Now now, const std::tuple<Parts&...>& parts) {
  static_assert((Takes<Parts, Message> || ...), "no part takes this message");
  const auto give = [&](auto& part) {
    if constexpr (Takes<decltype(part), Message>) part.handle(message, now);
  };
  std::apply([&](auto&... part) { (give(part), ...); }, parts);
}

}  // namespace meshmq::node
