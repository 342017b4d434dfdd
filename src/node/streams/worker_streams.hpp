#pragma once
// Connects one worker's streams and readers to the control thread and to other workers.

#include "broker/streams/stream_signals.hpp"
#include "node/queues/worker_queues.hpp"
#include "node/streams/messages.hpp"

namespace meshmq::node {

/// Thread rule: one owner.
class WorkerStreams final : private broker::StreamPort {
 public:
  WorkerStreams(const WorkerContext& worker, WorkerQueues& queues, WorkerQueues::Tell tell)
      : worker_(worker), queues_(queues), tell_(std::move(tell)) {}

  void handle(const ToWorkerStreams& m, Now now);
  void handle(const PeerDown& m, Now) { node_down(m.slot); }
  void handle(const PeerGone& m, Now) { node_down(m.slot); }
  /// A message with `stream_topic`, for any worker of this node.
  void receive(const Envelope& envelope, Now now);
  void tick(Now now);

 private:
  std::optional<broker::WorkerAddress> locate(std::string_view lane, std::uint32_t attempt) override {
    return queues_.locate(lane, attempt);
  }
  void send(broker::StreamSignal signal, Now now) override;

  void apply(const StreamsChanged& m, Now now);
  void apply(const StreamSpaceChanged& m, Now now);
  void apply(const OpenStreamLane& m, Now now);
  void apply(const DiscardStreamLane& m, Now now);
  void apply(const ReadStream& m, Now now);
  void apply(const LocalStreamPage& m, Now now);
  void report(StreamReport what);
  void node_down(Slot slot);

  const WorkerContext worker_;
  WorkerQueues& queues_;
  const WorkerQueues::Tell tell_;
  bool has_catalog_ = false;
  std::map<std::string, broker::StreamStats> reported_;
};

}  // namespace meshmq::node
