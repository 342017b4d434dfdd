#pragma once
// When a session made its latest subscriptions.

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/hash.hpp"
#include "broker/session/watermarks.hpp"

namespace meshmq::broker {

/// Keeps replayed hints away from subscriptions that were made after them. A subscription without an entry
/// counts as old and receives every hint, so forgetting an entry never loses a message.
class NewSubscriptions {
 public:
  bool empty() const { return entries_.empty(); }
  void add(std::string_view filter, CutPtr cut) { add({hash_bytes(filter), std::move(cut)}); }
  void erase(std::string_view filter) {
    std::erase_if(entries_, [&](const Entry& entry) { return entry.filter == hash_bytes(filter); });
  }
  bool made_after(std::string_view filter, const mqtt::Message& message) const {
    for (const Entry& entry : entries_) {
      if (entry.filter == hash_bytes(filter) && entry.cut->covers(message)) return true;
    }
    return false;
  }

  void write(ByteWriter& w) const {
    w.varint(entries_.size());
    const MessageCut* previous = nullptr;
    for (const Entry& entry : entries_) {
      const bool repeats = std::exchange(previous, entry.cut.get()) == entry.cut.get();
      w.u64(entry.filter);
      w.u8(repeats ? 1 : 0);
      if (!repeats) entry.cut->write(w);
    }
  }
  void read(ByteReader& r) {
    for (std::uint64_t left = r.varint(); left > 0 && r.ok(); --left) {
      const std::uint64_t filter = r.u64();
      const bool repeats = r.u8() != 0 && !empty();
      add(Entry{filter, repeats ? entries_.back().cut : MessageCut::read(r)});
    }
  }

 private:
  static constexpr std::size_t entries_max = 16;
  struct Entry {
    std::uint64_t filter;  ///< its hash
    CutPtr cut;
  };

  void add(Entry entry) {
    if (entries_.size() == entries_max) entries_.erase(entries_.begin());
    entries_.push_back(std::move(entry));
  }

  std::vector<Entry> entries_;
};

}  // namespace meshmq::broker
