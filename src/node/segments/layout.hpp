#pragma once
// The keys and values that hold segments. Format: docs/wire/journal-v1.md.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/contract/store.hpp"
#include "node/tables/quarantine_notes.hpp"

namespace meshmq::node::segments {

using SegmentId = std::uint64_t;
/// Reads the keys and values that the database really has.
using ReadDisk = std::function<Result<StorePage>(const StoreQuery&)>;

/// The `format` of a database that has segments. Earlier versions refuse it.
inline constexpr int format = 3;
/// One bit of a u64 stands for each row of a segment.
inline constexpr std::size_t slots_max = 64;

/// The rows of one kind in one journal or replica. Their keys are `prefix` and a u64 number.
struct Series {
  StoreArea area = StoreArea::journal;
  std::string prefix;

  std::string key(std::uint64_t row) const;
  bool has_messages() const;
  auto operator<=>(const Series&) const = default;
};
/// Whether such a row may be in a segment: messages, inbound QoS 2 records and hints.
bool is_packable(StoreArea area, std::string_view key);
/// The last eight bytes of a key.
std::uint64_t number_of(std::string_view key);
/// All packable keys of the journal, or of the replica whose keys begin with `replica`.
StoreQuery packable_range(StoreArea area, std::string_view replica = {});

/// A row's size in units of 64 bytes, from 1 to `weight_max`.
std::uint8_t weight_of(std::size_t bytes);
inline constexpr std::uint8_t weight_max = 63;

/// What is known of a segment without reading its values.
struct Header {
  struct Row {
    std::uint64_t number = 0;
    std::uint8_t weight = 0;
  };

  Series series;
  std::uint64_t bytes = 0;
  std::vector<SegmentId> lenders{};  ///< the segments that its values refer to
  std::vector<Row> rows{};           ///< by slot
};
/// `receivers`: the sessions that its messages name, ascending; none: unknown.
std::string encode_header(const Header& header, const std::vector<std::uint64_t>& receivers = {});
std::optional<Header> decode_header(std::string_view bytes);
/// Whether an encoded header may name one of these sessions, which are ascending.
bool may_name(std::string_view header, const std::vector<std::uint64_t>& sessions);

struct Location {
  SegmentId segment = 0;  ///< 0: none
  std::uint8_t slot = 0;
};
/// A value is `own`, followed by the last `borrowed` bytes of the value at `lender`.
struct Slot {
  std::string_view own;
  Location lender{};
  std::size_t borrowed = 0;
};
std::string encode_body(const Header& header, const std::vector<Slot>& slots);
/// The slots borrow from `body`. There are none if it is malformed.
std::vector<Slot> decode_body(std::string_view body);
std::string_view header_in_body(std::string_view body);

/// Bodies have ascending keys in a column family of their own, so compactions rarely rewrite them.
inline constexpr StoreArea body_area = about_store;
std::string body_key(SegmentId id);
StoreQuery body_range();
/// Headers and masks are in the journal's area, behind all its rows.
inline constexpr std::string_view end_of_journal = "\xF0";
std::string header_key(StoreArea of, SegmentId id);
std::string mask_key(StoreArea of, SegmentId id);
bool is_mask_key(std::string_view key);
StoreQuery header_range(StoreArea of);

/// Appends the sessions that the value of a message row names.
void list_receivers(std::string_view message_row, std::vector<std::uint64_t>& sessions);
std::uint64_t first_receiver(std::string_view message_row);
/// The end of such a value, which stays the same when the message gets other receivers and another clock.
std::string_view invariant_part(std::string_view message_row);

/// Visits a whole range, page by page.
Result<void> scan(const ReadDisk& disk, StoreQuery range,
                  const std::function<void(const StoreChange&)>& visit);

}  // namespace meshmq::node::segments
