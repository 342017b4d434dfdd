#include "rule/sql/limits.hpp"
#include "rule/sql/statement.hpp"

namespace meshmq::rule {

Value KvStore::get(std::string_view key) const {
  const auto found = entries_.find(key);
  return found != entries_.end() ? found->second.value : Value();
}

bool KvStore::put(std::string_view key, const Value& value, std::size_t bytes) {
  constexpr std::size_t entry_overhead = 128;
  const std::size_t needed = key.size() + bytes + entry_overhead;
  const auto found = entries_.find(key);
  const std::size_t others = bytes_ - (found != entries_.end() ? found->second.bytes : 0);
  if (others + needed > limits::store_bytes) return false;
  entries_.insert_or_assign(std::string(key), Entry{value, needed});
  bytes_ = others + needed;
  return true;
}

void KvStore::erase(std::string_view key) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return;
  bytes_ -= found->second.bytes;
  entries_.erase(found);
}

}  // namespace meshmq::rule
