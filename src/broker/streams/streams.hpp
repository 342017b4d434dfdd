#pragma once
// Streams on one worker: those whose lanes are here, and the readers of any stream.

#include <vector>

#include "broker/streams/stream_queries.hpp"
#include "broker/streams/stream_readers.hpp"
#include "broker/streams/stream_server.hpp"

namespace meshmq::broker {

/// This class does nothing before the first stream is declared. Thread rule: one owner.
class Streams final : private StreamPort {
 public:
  Streams(World& world, Closing& closing, Authorizing& authorizing,
          std::function<bool(std::string_view lane)> is_merging)
      : world_(world), readers_(world, closing, authorizing, *this) {
    local_.is_merging = std::move(is_merging);
  }

  /// Without a port, all lanes are on this worker.
  void set_port(StreamPort& port) { port_ = &port; }
  /// For `serving`, see LocalStreams::set_serving().
  void set_catalog(StreamCatalogPtr catalog, bool serving, Now now);

  LocalStreams& local() { return local_; }
  StreamReaders& readers() { return readers_; }
  StreamQueries& queries() { return queries_; }

  /// Queues a signal for the next work().
  void receive(StreamSignal signal) { inbox_.push_back(std::move(signal)); }
  void node_down(std::uint16_t node);
  void work(Now now);
  bool has_work();
  void tick(Now now);

 private:
  std::optional<WorkerAddress> locate(std::string_view lane, std::uint32_t attempt) override;
  void send(StreamSignal signal, Now now) override;

  World& world_;
  StreamPort* port_ = nullptr;
  std::vector<StreamSignal> inbox_;
  LocalStreams local_{world_};
  StreamServer server_{world_, local_, *this};
  StreamQueries queries_{world_, *this};
  StreamReaders readers_;
};

}  // namespace meshmq::broker
