#pragma once
// What workers say to each other about broker::StrandedMessages.

#include <string>
#include <string_view>

#include "mqtt/message.hpp"
#include "node/contract/parcel.hpp"

namespace meshmq::node {

enum class StrandedWord : char {
  offer = 'o',  ///< to those with connected members
  want = 'w',   ///< to those with members that are away
};

/// No client can publish to it [MQTT-1.5.4-2], and no wildcard matches it [MQTT-4.7.2-1].
inline constexpr std::string_view stranded_topic{"$\0stranded", 10};

inline bool is_stranded_word(const Parcel& parcel) {
  return parcel.message->topic() == stranded_topic && !parcel.message->payload().empty();
}

/// The payload is the word, then the group.
inline Parcel make_stranded_word(StrandedWord word, std::string_view group) {
  const std::string payload = static_cast<char>(word) + std::string(group);
  return {mqtt::Message::make({.topic = stranded_topic, .payload = payload})};
}

}  // namespace meshmq::node
