#include "tls/ticket_keys.hpp"

#include <openssl/crypto.h>
#include <openssl/rand.h>

#include <algorithm>
#include <cstdint>

#include "base/assert.hpp"
#include "base/bytes.hpp"

namespace meshmq::tls {

TicketKeys::TicketKeys(TimePoint now) : rotates_at_(now) {
  tick(now);
}

TicketKeys::Name TicketKeys::generate(TimePoint expires) {
  Name name{};
  const bool named = RAND_bytes(name.data(), sizeof name) == 1;
  Entry& entry = keys_[name];
  const bool random = named && RAND_priv_bytes(entry.secret.data(), sizeof entry.secret) == 1;
  MESHMQ_ASSERT(random, "OpenSSL has no randomness");
  entry.expires = expires;
  return name;
}

void TicketKeys::tick(TimePoint now) {
  const std::lock_guard lock(mutex_);
  if (now >= rotates_at_) {
    // A process that was suspended may have missed the announced key's whole period.
    const bool announced = !keys_.empty() && now < rotates_at_ + rotation;
    current_ = announced ? next_ : generate(now + key_lifetime - rotation);
    next_ = generate(now + key_lifetime);
    rotates_at_ = now + rotation;
  }
  for (auto& [name, entry] : keys_) {
    if (entry.expires <= now) OPENSSL_cleanse(entry.secret.data(), entry.secret.size());
  }
  std::erase_if(keys_, [now](const auto& key) { return key.second.expires <= now; });
}

TicketKeys::Key TicketKeys::current() const {
  const std::lock_guard lock(mutex_);
  return {current_, keys_.at(current_).secret};
}

std::optional<TicketKeys::Key> TicketKeys::find(const Name& name) const {
  const std::lock_guard lock(mutex_);
  const auto found = keys_.find(name);
  if (found == keys_.end()) return std::nullopt;
  return Key{name, found->second.secret};
}

std::string TicketKeys::encode(TimePoint now) const {
  const std::lock_guard lock(mutex_);
  std::string bytes;
  ByteWriter w(bytes);
  for (const auto& [name, entry] : keys_) {
    if (entry.expires <= now) continue;
    for (const unsigned char byte : name) w.u8(byte);
    for (const unsigned char byte : entry.secret) w.u8(byte);
    w.u32(static_cast<std::uint32_t>((entry.expires - now).count()));
  }
  return bytes;
}

void TicketKeys::merge(std::string_view bytes, TimePoint now) {
  const std::lock_guard lock(mutex_);
  for (ByteReader r(bytes); r.ok() && !r.at_end() && keys_.size() < keys_max;) {
    Key key;
    for (unsigned char& byte : key.name) byte = r.u8();
    for (unsigned char& byte : key.secret) byte = r.u8();
    const Duration left = std::min(Duration(r.u32()), key_lifetime);
    if (r.ok()) keys_.try_emplace(key.name, Entry{key.secret, now + left});
  }
}

}  // namespace meshmq::tls
