#pragma once
// Repeats a batch that has timed out as one write for each key, so that only a key that hangs waits again.

#include <functional>

#include "sinks/destination.hpp"

namespace meshmq::sinks {

struct KeyWriter {
  /// Calls back once, from the loop. Destroying the outstanding callbacks cancels the rest of the batch.
  std::function<void(BatchPtr, Destination::Written)> write;
  std::function<bool()> has_free_connection;
};

/// Writes one key after the other, but waits for none longer than Batch::detach_after while a connection is
/// free and Batch::may_detach is set.
void write_by_key(boost::asio::io_context& io, KeyWriter writer, BatchPtr batch, Destination::Written done);

}  // namespace meshmq::sinks
