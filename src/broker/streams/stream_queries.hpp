#pragma once
// Reads a time range of a stream for an operator.

#include <functional>
#include <map>

#include "broker/channel/world.hpp"
#include "broker/streams/stream_fetcher.hpp"

namespace meshmq::broker {

/// Thread rule: one owner.
class StreamQueries {
 public:
  /// At either bound, a query returns what it has.
  static constexpr Duration time_max = std::chrono::seconds(4);
  static constexpr std::size_t bytes_max = 1024 * 1024;

  using Done = std::function<void(Result<StreamExcerpt>)>;

  StreamQueries(World& world, StreamPort& port) : world_(world), port_(port) {}

  void start(const StreamQuery& wanted, Done done, Now now);
  /// Returns false if the page does not belong to a query.
  bool handle(StreamSignal& signal, Now now);
  void node_down(std::uint16_t node);
  void tick(Now now);

 private:
  struct Query {
    StreamFetcher fetcher;
    Done done;
    std::size_t limit = 0;
    TimePoint deadline{};
    StreamExcerpt excerpt{};
    std::size_t bytes = 0;
  };

  void finish(ReaderId id, Now now);

  World& world_;
  StreamPort& port_;
  std::map<ReaderId, Query> queries_;
};

}  // namespace meshmq::broker
