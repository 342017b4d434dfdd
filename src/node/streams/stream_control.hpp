#pragma once
// The control thread's part of streams: their lanes, space, figures and alarms.

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "node/contract/control_part.hpp"
#include "node/integration/lane_creation.hpp"
#include "node/queues/declarations.hpp"
#include "node/sessions/store/disk_allowance.hpp"
#include "node/streams/messages.hpp"

namespace meshmq::node {

struct JournalChanges;
struct ToControlStreams;

/// Thread rule: one owner.
class StreamControl final : public ControlPart {
 public:
  StreamControl(IntegrationContext context, std::function<bool(std::string_view)> has_route);

  bool delays_start() const { return declarations_.delays_start(); }
  Declarations& declarations() { return declarations_; }
  const broker::StreamCatalog& catalog() const { return *shared_catalog(); }
  /// The statistics of this node's streams by name, up to a tick old.
  std::map<std::string, broker::StreamStats> stats() const;
  /// The part of JournalStore::message_bytes() that belongs to streams.
  std::uint64_t stored_bytes() const { return stored_bytes_; }

  // --- operations, which end with ControlPorts::operation_done()
  /// Waits until this node routes messages to the stream.
  void await_route(OperationId operation, std::string name);
  /// Reads a page of a stream, whichever node serves the stream.
  void read(OperationId operation, broker::StreamQuery query, std::shared_ptr<broker::StreamExcerpt> excerpt);

  void handle(ToControlStreams& m, Now now);
  void handle(const JournalChanges& m, Now now);
  void write_rows(Now now) override;
  void tick(Now now) override;

 private:
  struct Operation {
    Duration wait;
    std::string awaited_route{};
    std::shared_ptr<broker::StreamExcerpt> excerpt{};
    std::optional<TimePoint> deadline{};  ///< set by the next tick
  };

  /// The pointer changes only when a declaration does.
  const broker::StreamCatalogPtr& shared_catalog() const;
  void tell_home_of(std::string_view lane, StreamCommand command);
  void tell_all(StreamCommand command);
  void take_lanes(StreamLanesListed& listed, Now now);
  bool is_routed(std::string_view name) const;
  void finish_operations(Now now);
  void create_missing_lanes(Now now);
  void discard_obsolete_lanes();
  void divide_space(Now now);
  void set_alarms(Now now);

  const IntegrationContext context_;
  const std::function<bool(std::string_view)> has_route_;
  Declarations declarations_{context_, cluster::SharedTable::streams};
  std::set<std::string> used_names_;  ///< includes the names of deleted streams
  mutable broker::StreamCatalogPtr catalog_;
  LaneCreation creation_{context_};
  StreamsChanged told_;
  std::map<WorkerIndex, std::map<std::string, broker::StreamStats>> lanes_;
  std::map<OperationId, Operation> operations_;

  std::map<WorkerIndex, std::vector<std::uint64_t>> sizes_;  ///< as of each worker's last journal batch
  std::uint64_t stored_bytes_ = 0;
  std::map<std::string, DiskAllowance> disks_;     ///< by node
  StreamSpaceChanged space_;                       ///< as the workers know it
  std::map<std::string, TimePoint> shortened_at_;  ///< by lane
};

}  // namespace meshmq::node
