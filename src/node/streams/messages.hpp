#pragma once
// What the control thread and the workers tell each other about streams.

#include <map>
#include <string>
#include <variant>

#include "broker/contract/streams/stream_catalog.hpp"
#include "broker/contract/streams/stream_reports.hpp"
#include "broker/streams/stream_signals.hpp"
#include "node/contract/fwd.hpp"

namespace meshmq::node {

struct StreamsChanged {
  broker::StreamCatalogPtr catalog;
  bool serving = false;  ///< see broker::LocalStreams::set_serving()
};
struct StreamSpaceChanged {
  std::uint64_t bytes = UINT64_MAX;  ///< the limit for each stream
  bool may_append = true;
};
struct OpenStreamLane {
  std::string lane;
};
struct DiscardStreamLane {
  std::string lane;
};
struct ReadStream {
  OperationId operation;
  broker::StreamQuery query;
};
/// A page for another worker of this node. The control thread passes it on, so its records need no encoding.
struct LocalStreamPage {
  WorkerIndex receiver;
  broker::StreamSignal signal;
};
struct StreamCommand {
  std::variant<StreamsChanged, StreamSpaceChanged, OpenStreamLane, DiscardStreamLane, ReadStream,
               LocalStreamPage>
      what;
};

/// All lanes of streams on one worker.
struct StreamLanesListed {
  WorkerIndex worker;
  std::map<std::string, broker::StreamStats> lanes;
};
struct StreamRead {
  OperationId operation;
  Result<broker::StreamExcerpt> excerpt;
};
struct StreamReport {
  std::variant<StreamLanesListed, StreamRead, LocalStreamPage> what;
};

}  // namespace meshmq::node
