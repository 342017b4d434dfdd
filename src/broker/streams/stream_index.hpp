#pragma once
// Finds the rows of a stream by time and topic, without reading the disk.

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "broker/contract/messages/outgoing.hpp"
#include "broker/contract/settings/paging.hpp"
#include "broker/contract/streams/stream_reports.hpp"

namespace meshmq::broker {

/// The index has ten bytes per message, in the order of time. A topic is reduced to three short hashes: of
/// the first two levels that vary within the stream, and of the rest. Thread rule: one owner.
class StreamIndex {
 public:
  /// One selection examines about this many entries at most.
  static constexpr std::size_t examined_max = 32'768;

  struct Location {
    StreamTime ts = 0;
    RowNumber row = 0;
  };
  struct Selection {
    std::vector<Location> found{};  ///< every matching message, and a few others
    std::size_t bytes = 0;          ///< between the size of `found` and twice that
    StreamTime reached = 0;         ///< the next selection continues after this time
  };

  explicit StreamIndex(std::string_view stream_filter);

  bool empty() const { return blocks_.empty(); }
  /// The approximate size of the index on the heap.
  std::size_t memory() const;
  /// Returns the time that the message is given: the first unused one from `at.ts` on.
  /// `origin` distinguishes it from a message with the same time in another instance of the stream.
  StreamTime insert(Location at, std::string_view topic, std::size_t bytes, std::uint64_t origin = 0);
  /// front() and pop_front() require an index that is not empty.
  Location front() const;
  void pop_front();
  /// The first messages with `after` < ts <= `until`.
  Selection select(std::string_view filter, StreamTime after, StreamTime until, PageSize size) const;
  /// Identifies the messages with `after` < ts <= `until`. The checksums of adjacent ranges add up.
  std::uint64_t checksum(StreamTime after, StreamTime until) const;

 private:
  static constexpr std::size_t block_entries = 256;
  static constexpr unsigned hash_bits = 9;
  static constexpr unsigned row_bits = 16;
  static constexpr unsigned offset_bits = 29;
  static constexpr unsigned source_bits = 3;

  struct [[gnu::packed]] Entry {
    std::uint32_t offset : offset_bits;  ///< microseconds since the key of the block
    std::uint32_t row_low : row_bits;
    std::uint32_t source : source_bits;  ///< an index into Block::sources
    std::uint32_t hashes : 3 * hash_bits;
    std::uint32_t size_log2 : 5;
  };
  static_assert(sizeof(Entry) == 10);
  /// The values that the entries of a block share, stored once for each combination.
  struct Source {
    RowNumber row_high = 0;
    std::uint64_t origin = 0;

    friend bool operator==(const Source&, const Source&) = default;
  };
  struct Block {
    std::vector<Source> sources{};
    std::vector<Entry> entries{};  ///< never empty
    std::uint64_t checksum = 0;

    RowNumber row_of(const Entry& entry) const { return sources[entry.source].row_high + entry.row_low; }
    std::uint64_t checksum_of(StreamTime base, const Entry& entry) const;
    bool has_room_for(Source source) const;
    void insert(StreamTime base, std::vector<Entry>::iterator at, Entry entry, Source source);
  };
  using Blocks = std::map<StreamTime, Block>;
  struct Signature {
    std::uint32_t hashes = 0;
    std::uint32_t mask = 0;  ///< the hashes that no wildcard affects
  };

  Signature signature_of(std::string_view filter) const;
  bool try_insert(StreamTime ts, Entry entry, Source source);
  void split(Blocks::iterator block, std::vector<Entry>::iterator from);

  std::size_t fixed_bytes_;  ///< the prefix that all topics share
  Blocks blocks_;
};

}  // namespace meshmq::broker
