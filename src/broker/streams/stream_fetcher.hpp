#pragma once
// The reader's side of the protocol: gets the pages of a stream in order, wherever the stream is.

#include <optional>
#include <string>

#include "broker/streams/stream_signals.hpp"

namespace meshmq::broker {

/// Repeats its fetch until it is answered, and accepts one answer for each. Thread rule: one owner.
class StreamFetcher {
 public:
  /// `since` may be `stream_end`, for new messages only.
  StreamFetcher(StreamPort& port, ReaderId id, std::string lane, std::string filter, StreamTime since,
                std::optional<StreamTime> until = {});

  const std::string& lane() const { return lane_; }
  const std::string& filter() const { return fetch_.filter; }
  bool is_attached() const { return sequence_ != 0; }

  /// Requests the next page. Call it at the start and after each page, even if there is no room.
  void request(PageSize room, Now now);
  /// The signal's page, if it is the next one or a final refusal.
  StreamPage* accept(StreamSignal& signal, Now now);
  void detach(Now now);
  void node_down(std::uint16_t node);
  void tick(Now now);

 private:
  void send(Now now);

  StreamPort& port_;
  const ReaderId id_;
  const std::string lane_;
  StreamFetch fetch_;
  std::uint64_t sequence_ = 0;
  bool is_requested_ = false;
  std::optional<WorkerAddress> owner_;
  std::uint32_t attempts_ = 0;
  TimePoint sent_at_{};
  TimePoint heard_at_{};
};

}  // namespace meshmq::broker
