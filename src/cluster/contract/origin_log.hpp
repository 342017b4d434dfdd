#pragma once
// The origin log: the numbered history of one node's own rows, of which that node is the only writer.

#include <cstdint>
#include <string>
#include <vector>

#include "base/assert.hpp"
#include "cluster/contract/tables.hpp"

namespace meshmq::cluster {

/// One change of a row.
struct LogEntry {
  using Table = OwnedTable;

  Table table = Table::routes;
  bool add = true;
  std::string key;
  std::string value;

  friend bool operator==(const LogEntry&, const LogEntry&) = default;
};

/// Entries are numbered from 1. Only the newest `entries_max` are retained, up to `bytes_max`; a peer that
/// needs older ones gets a snapshot. Thread rule: one owner.
class OriginLog {
 public:
  static constexpr std::size_t bytes_max = 64 * 1024 * 1024;

  explicit OriginLog(std::size_t entries_max) : entries_max_(entries_max) {}

  /// Returns the number of the new entry.
  std::uint64_t append(const LogEntry& entry) {
    heads_.push_back({bytes_.size(), static_cast<std::uint32_t>(entry.key.size()), entry.table, entry.add});
    bytes_.append(entry.key).append(entry.value);
    while (size() > entries_max_ || (bytes_.size() - begin_of(dropped_) > bytes_max && size() > 1)) {
      ++dropped_;
      ++first_;
    }
    erase_dropped();
    return last();
  }
  /// Drops the entries up to `seq`, which is at most last(), and releases the memory of a peak.
  void drop_through(std::uint64_t seq) {
    if (seq < first_) return;
    dropped_ += seq + 1 - first_;
    first_ = seq + 1;
    erase_dropped();
    if (heads_.size() > heads_.capacity() / 4) return;
    heads_.shrink_to_fit();
    bytes_.shrink_to_fit();
  }
  /// Number of the newest entry; 0 if there never was one.
  std::uint64_t last() const { return first_ + size() - 1; }
  /// True if everything after `seq` is still here.
  bool holds_after(std::uint64_t seq) const { return seq + 1 >= first_ && seq <= last(); }
  LogEntry at(std::uint64_t seq) const {
    MESHMQ_ASSERT(seq >= first_ && seq <= last(), "entry is not in the log");
    const std::size_t index = dropped_ + seq - first_;
    const Head& head = heads_[index];
    const std::size_t value = head.at + head.key_size;
    return {head.table, head.add, bytes_.substr(head.at, head.key_size),
            bytes_.substr(value, begin_of(index + 1) - value)};
  }

  static std::size_t size_of(const LogEntry& entry) { return entry.key.size() + entry.value.size(); }

 private:
  struct Head {
    std::size_t at;  ///< offset of its key, which its value follows
    std::uint32_t key_size;
    LogEntry::Table table;
    bool add;
  };

  std::size_t size() const { return heads_.size() - dropped_; }
  std::size_t begin_of(std::size_t index) const {
    return index == heads_.size() ? bytes_.size() : heads_[index].at;
  }
  void erase_dropped() {
    const std::size_t bytes = begin_of(dropped_);
    if (bytes <= bytes_.size() / 4 && dropped_ <= size()) return;
    bytes_.erase(0, bytes);
    heads_.erase(heads_.begin(), heads_.begin() + static_cast<std::ptrdiff_t>(dropped_));
    for (Head& head : heads_) head.at -= bytes;
    dropped_ = 0;
  }

  std::size_t entries_max_;
  std::uint64_t first_ = 1;
  // Two large blocks, because small ones would lie among the rows of a peak and keep their pages from being
  // released.
  std::vector<Head> heads_;
  std::string bytes_;
  std::size_t dropped_ = 0;  ///< obsolete entries at the front of both blocks
};

}  // namespace meshmq::cluster
