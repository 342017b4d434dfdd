#pragma once
// What SessionJournal knows of one durable session.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "broker/contract/frame.hpp"
#include "broker/contract/outgoing.hpp"
#include "broker/contract/ring.hpp"
#include "broker/session/dedup_window.hpp"
#include "broker/session/qos2_ids.hpp"

namespace meshmq::broker {

/// Batches of one worker's journal are counted from 1.
using BatchNumber = std::uint64_t;

/// A packet that leaves when the disk has this batch.
struct DeferredPacket {
  BatchNumber batch = 0;
  FramePtr frame;
  mqtt::PacketId packet_id = 0;
};

struct MessageRow {
  RowNumber row = 0;
  std::size_t bytes = 0;
};

struct JournalState {
  /// Packets to the client are deferred until the disk has this batch; 0: they leave at once.
  BatchNumber awaited = 0;
  RowNumber number = 0;
  Ring<MessageRow> open;       ///< messages that the client has yet to acknowledge, ascending
  RowNumber finished_max = 0;  ///< messages up to this one are done with, but for the open ones
  /// The newest provisional row that came from the disk. Its id is written when it is sent: an id on disk
  /// voids a provisional row that is not in the window.
  RowNumber provisional_max = 0;
  Ring<DeferredPacket> deferred;
  std::size_t deferred_bytes = 0;
  std::vector<RowNumber> qos2_records;  ///< its client's messages of QoS 2 that are not routed yet
  BatchNumber cancelling = 0;           ///< the last one that erases such a message
  std::unique_ptr<DedupWindow> taken;
  std::unique_ptr<Qos2Ids> qos2_ids;  ///< set for the rest of the session's life after a failover
  std::uint16_t zone = 0;             ///< its number, for version 0.1; see SessionAttributes
  bool head_changed = false;
  bool window_changed = false;
  bool listed_urgent = false;
  bool listed_lazy = false;
  bool prompt = false;   ///< the client's last PUBACK came within SessionJournal::reader_wait
  bool reading = false;  ///< a page of the queue is asked for
  bool pinned = false;   ///< the whole queue is wanted in memory
};

}  // namespace meshmq::broker
