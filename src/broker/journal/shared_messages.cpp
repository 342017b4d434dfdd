#include "broker/journal/shared_messages.hpp"

#include <tuple>

#include "base/hash.hpp"

namespace meshmq::broker {

bool have_equal_content(const mqtt::Message& a, const mqtt::Message& b) {
  const auto content = [](const mqtt::Message& m) {
    return std::tuple(m.id(), m.created_at(), m.expiry_s(), m.qos(), m.retain(), m.sequenced(), m.will(),
                      m.topic(), m.publisher(), m.properties(), m.payload());
  };
  return &a == &b || content(a) == content(b);
}

mqtt::MessagePtr SharedMessages::intern(mqtt::MessagePtr message) {
  constexpr std::size_t unswept_bytes_max = 4 * 1024 * 1024;
  const std::uint64_t key = hash_mix(message->id(), message->footprint());
  const auto it = entries_.find(key);
  if (it != entries_.end() && have_equal_content(*it->second.message, *message)) {
    it->second.used_at = now_;
    return it->second.message;
  }
  if (added_bytes_ >= unswept_bytes_max) sweep();
  if (entries_.size() >= messages_max && !is_large(*message)) {
    ++overflow_;
    return message;
  }
  added_bytes_ += message->footprint();
  entries_[key] = {message, now_};
  return message;
}

void SharedMessages::tick(TimePoint now) {
  if (now < now_ + std::chrono::seconds(1)) return;
  sweep();
  now_ = now;
}

void SharedMessages::sweep() {
  added_bytes_ = 0;
  std::erase_if(entries_, [this](const auto& item) {
    return item.second.message->has_one_holder() || item.second.used_at + lifetime <= now_;
  });
}

}  // namespace meshmq::broker
