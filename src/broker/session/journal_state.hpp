#pragma once
// SessionJournal's state for one durable session.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "broker/contract/containers/ring.hpp"
#include "broker/contract/messages/frame.hpp"
#include "broker/contract/messages/outgoing.hpp"
#include "broker/contract/settings/paging.hpp"
#include "broker/session/dedup_window.hpp"
#include "broker/session/inflight.hpp"
#include "broker/session/paged_index.hpp"
#include "broker/session/watermarks.hpp"

namespace meshmq::broker {

/// The lost primary may have sent QoS 2 messages that its replica never saw. The client holds their ids until
/// a PUBREL, and discards any new message with one of them as a duplicate [MQTT-4.3.3-10]. Which ids these
/// are is unknown, so the session reuses as few ids as its window needs, and releases each before its first
/// use.
class Qos2Ids {
 public:
  struct Added {
    InflightEntry& entry;
    bool first_use;  ///< PUBREL must precede the PUBLISH
  };

  /// As Inflight::add(), but QoS 1 continues with the ids that it had.
  Added add(Inflight& inflight, Outgoing&& outgoing, TimePoint now) {
    const mqtt::PacketId last_id = inflight.last_id();
    // Far from the ids of QoS 1, whose repeated PUBACKs must not meet a QoS 2 message.
    if (released_.empty()) base_ = static_cast<mqtt::PacketId>(last_id + 0x8000);
    inflight.set_last_id(base_);
    InflightEntry& entry = inflight.add(std::move(outgoing), now);
    inflight.set_last_id(last_id);
    const std::size_t offset = static_cast<mqtt::PacketId>(entry.packet_id - base_);
    if (offset >= released_.size()) released_.resize(offset + 1);
    const bool first_use = !released_[offset];
    released_[offset] = true;
    return {entry, first_use};
  }

 private:
  mqtt::PacketId base_ = 0;
  std::vector<bool> released_;  ///< by distance from `base_`
};

/// Batches of one worker's journal are counted from 1.
using BatchNumber = std::uint64_t;

/// A packet that is sent when this batch is committed.
struct DeferredPacket {
  BatchNumber batch = 0;
  FramePtr frame;
  mqtt::PacketId packet_id = 0;
};

/// One session's reference to a stored message.
struct MessageRow {
  RowNumber row = 0;
  std::uint32_t bytes = 0;
  bool exclusive = false;  ///< the row is known to have no other receiver

  static MessageRow of(const Outgoing& outgoing, bool is_exclusive) {
    return {outgoing.row, static_cast<std::uint32_t>(outgoing.message->footprint()), is_exclusive};
  }
  static MessageRow of(const QueueEntry& entry) {
    return {entry.row, static_cast<std::uint32_t>(entry.bytes)};
  }
};

/// The progress of a queue that is being copied to another node.
struct QueueStream {
  RowNumber last_row = 0;  ///< of the pages requested so far
  bool requested = false;
  bool at_end = false;                          ///< the last page has been requested
  std::optional<std::vector<Outgoing>> page{};  ///< read, and not yet sent
  /// Copied from the session's RetainedBacklog, which gets them back when the stream ends.
  Ring<Outgoing> retained{};
  PageSize page_size{};
  /// Queued since the last page. The next one is larger by as much, so the remainder always shrinks.
  PageSize growth{};
};

struct JournalState {
  /// Packets to the client are deferred until this batch is committed; 0: they are sent at once.
  BatchNumber awaited = 0;
  RowNumber number = 0;
  /// The unfinished messages that are not paged out, in ascending order.
  Ring<MessageRow> open;
  RowNumber last_row = 0;  ///< of the newest message
  /// Messages up to this one are finished, except those that are open or paged out.
  RowNumber finished_max = 0;
  /// The newest provisional row that was replayed. Its id is written when it is sent: a stored id voids a
  /// provisional row that is not in the window.
  RowNumber provisional_max = 0;
  Ring<DeferredPacket> deferred;
  std::size_t deferred_bytes = 0;
  std::vector<RowNumber> qos2_records;  ///< the client's QoS 2 messages that are not routed yet
  BatchNumber cancelling = 0;           ///< the last batch that erases such a message
  std::unique_ptr<DedupWindow> dedup_window;
  std::unique_ptr<Qos2Ids> qos2_ids;  ///< set for the rest of the session's life after a failover
  /// Copies of the messages paged out since the current read began. They let a reader reach the end of a
  /// queue that keeps growing.
  std::vector<Outgoing> recent;
  std::unique_ptr<QueueStream> stream;
  std::weak_ptr<const MessageCut> created_after;  ///< see Session::creation_cut()
  std::uint16_t zone = 0;                         ///< its number, for version 0.1; see SessionAttributes
  bool head_changed = false;
  bool window_changed = false;
  bool listed_urgent = false;
  bool listed_lazy = false;
  bool prompt = false;   ///< the client's last PUBACK came within SessionJournal::reader_wait
  bool reading = false;  ///< a page has been requested
  bool pinned = false;   ///< no further message may leave memory
  bool staged = false;   ///< only the queue has arrived so far; there is no head row
};

}  // namespace meshmq::broker
