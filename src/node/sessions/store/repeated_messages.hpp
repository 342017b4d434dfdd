#pragma once
// How much of a journal's size is large messages that another row holds too.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string_view>
#include <unordered_map>

namespace meshmq::node {

/// The disk stores such a message once: see segments::Lenders. They are counted here, before they are
/// written, so that a burst of retained deliveries never looks like a backlog. Thread rule: one owner.
class RepeatedMessages {
 public:
  /// A message that is not repeated within this many large rows is forgotten, as it is by the disk.
  static constexpr std::size_t recent_rows_max = 4096;

  /// Both take any row of the journal.
  void add(std::string_view key, std::string_view value);
  void remove(std::string_view key);
  /// The size of all copies but one of each message.
  std::uint64_t bytes() const { return bytes_; }

 private:
  struct Copies {
    std::size_t count = 0;
    std::size_t bytes = 0;  ///< of one
  };

  void forget(std::uint64_t row);

  std::unordered_map<std::uint64_t, std::uint64_t> hashes_;  ///< by row
  std::unordered_map<std::uint64_t, Copies> copies_;         ///< by hash
  std::deque<std::uint64_t> recent_rows_;
  std::uint64_t bytes_ = 0;
};

}  // namespace meshmq::node
