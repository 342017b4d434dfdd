#pragma once
// When a session made its latest subscriptions.

#include <cstdint>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/hash.hpp"
#include "base/time.hpp"

namespace meshmq::broker {

/// Keeps replayed hints away from subscriptions that were made after them. A subscription without an entry
/// counts as old and receives every hint, so forgetting an entry never loses a message.
class NewSubscriptions {
 public:
  bool empty() const { return entries_.empty(); }
  void add(std::string_view filter, WallMillis at) { add({hash_bytes(filter), at}); }
  void erase(std::string_view filter) {
    std::erase_if(entries_, [&](const Entry& entry) { return entry.filter == hash_bytes(filter); });
  }
  bool made_after(std::string_view filter, WallMillis time) const {
    for (const Entry& entry : entries_) {
      if (entry.at > time && entry.filter == hash_bytes(filter)) return true;
    }
    return false;
  }

  /// Stored times count from the session's creation, which each node converts to its own clock.
  void write(ByteWriter& w, WallMillis created_at) const {
    w.varint(entries_.size());
    for (const Entry& entry : entries_) {
      w.u64(entry.filter);
      w.u64(static_cast<std::uint64_t>(entry.at < created_at ? 0 : entry.at - created_at));
    }
  }
  void read(ByteReader& r) {
    for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) add(Entry{r.u64(), r.time()});
  }
  /// Completes read().
  void rebase(WallMillis created_at) {
    for (Entry& entry : entries_) entry.at += created_at;
  }

 private:
  static constexpr std::size_t entries_max = 16;
  struct Entry {
    std::uint64_t filter;  ///< its hash
    WallMillis at;
  };

  void add(Entry entry) {
    if (entries_.size() == entries_max) entries_.erase(entries_.begin());
    entries_.push_back(entry);
  }

  std::vector<Entry> entries_;
};

}  // namespace meshmq::broker
