#pragma once
// The origin log: the numbered history of one node's own rows, of which that node is the only writer.

#include <cstdint>
#include <deque>
#include <string>

#include "base/assert.hpp"
#include "cluster/tables.hpp"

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

/// Entries are numbered from 1. Only the newest `entries_max`, and not more than `bytes_max` of them, are
/// kept; who needs older ones gets a snapshot. Thread rule: one owner.
class OriginLog {
 public:
  static constexpr std::size_t bytes_max = 64 * 1024 * 1024;

  explicit OriginLog(std::size_t entries_max) : entries_max_(entries_max) {}

  /// Returns the number of the new entry.
  std::uint64_t append(const LogEntry& entry) {
    entries_.push_back(
        {dropped_ + bytes_.size(), static_cast<std::uint32_t>(entry.key.size()), entry.table, entry.add});
    bytes_.insert(bytes_.end(), entry.key.begin(), entry.key.end());
    bytes_.insert(bytes_.end(), entry.value.begin(), entry.value.end());
    while (entries_.size() > entries_max_ || (bytes_.size() > bytes_max && entries_.size() > 1)) {
      const auto end = begin_of(1);
      dropped_ += static_cast<std::size_t>(end - bytes_.cbegin());
      bytes_.erase(bytes_.cbegin(), end);
      entries_.pop_front();
      ++first_;
    }
    return last();
  }
  /// Number of the newest entry; 0 if there never was one.
  std::uint64_t last() const { return first_ + entries_.size() - 1; }
  /// True if everything after `seq` is still here.
  bool holds_after(std::uint64_t seq) const { return seq + 1 >= first_ && seq <= last(); }
  LogEntry at(std::uint64_t seq) const {
    MESHMQ_ASSERT(seq >= first_ && seq <= last(), "entry is not in the log");
    const std::size_t index = seq - first_;
    const Head& head = entries_[index];
    const auto value = begin_of(index) + head.key_size;
    return {head.table, head.add, {begin_of(index), value}, {value, begin_of(index + 1)}};
  }

  static std::size_t size_of(const LogEntry& entry) { return entry.key.size() + entry.value.size(); }

 private:
  struct Head {
    std::uint64_t at;  ///< of its key, among all bytes that were ever appended
    std::uint32_t key_size;
    LogEntry::Table table;
    bool add;
  };

  std::deque<char>::const_iterator begin_of(std::size_t index) const {
    if (index == entries_.size()) return bytes_.end();
    return bytes_.begin() + static_cast<std::ptrdiff_t>(entries_[index].at - dropped_);
  }

  std::size_t entries_max_;
  std::deque<char> bytes_;     ///< keys and values in a row: two strings each would take thrice as much
  std::uint64_t dropped_ = 0;  ///< bytes, from the front
  std::uint64_t first_ = 1;
  std::deque<Head> entries_;
};

}  // namespace meshmq::cluster
