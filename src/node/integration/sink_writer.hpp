#pragma once
// Writes the batches of one sink's lanes to its destination, as their LaneTriage decides.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "node/contract/sink_port.hpp"
#include "node/integration/lane_triage.hpp"
#include "node/integration/messages.hpp"
#include "node/integration/rule_meters.hpp"
#include "rule/catalog/corrections.hpp"

namespace meshmq::node {

/// What all sinks of a node share.
struct SinkContext {
  RuleMeters& meters;
  Logger log;
  rule::Corrections corrections;
  std::function<void(LaneProgress)> answer{};
  SinkPort* port = nullptr;
  SinkWriteId last_write{};
  /// The lane and the SinkWrite::serial of each outstanding write.
  std::map<SinkWriteId, std::pair<std::string, std::uint64_t>> writes{};
};

/// Thread rule: one owner.
class SinkWriter {
 public:
  SinkWriter(SinkContext& context, std::string id);
  SinkWriter(const SinkWriter&) = delete;
  SinkWriter& operator=(const SinkWriter&) = delete;

  /// Connects to the resource. With nullptr, it disconnects and returns all records to their lanes. Both wait
  /// for running writes, as restart() does.
  void run(const rule::Resource* resource, Now now);
  void set_options(const rule::SinkOptions& options) { policy_.options = options; }
  void set_default_give_up_after(Duration limit) { policy_.default_give_up_after = limit; }
  void set_dead_letters_full(bool full);
  bool is_running() const { return resource_.has_value(); }
  bool is_failing() const;
  bool is_idle() const { return !is_running() && lanes_.empty(); }
  /// The figures of the backlog are missing from the status: Sinks adds them.
  SinkStatus status() const;
  SinkStatus& counters() { return status_; }

  void write(LaneBatch batch, Now now);
  void written(const std::string& lane, std::uint64_t serial, rule::BatchResult result, Now now);
  void set_refused_actions(const std::string& lane, const RefusedActions& actions);
  BlockingReply handle(const BlockingRequest& request, Now now);
  /// Ends the lane's writes, and begins none for as long as the call is repeated. Returns true once their
  /// results are on the way to the worker, or `wait` has passed since the first call.
  bool drain(const std::string& lane, Duration wait, Now now);
  /// The lane has left this node or was discarded, so its batch must not be written again.
  void give_up(const std::string& lane);
  void set_connected(bool connected, std::string error, Now now);
  /// Connects again, after the running writes: one that is cut off may be stored twice.
  void restart(Now now);
  void tick(Now now);

 private:
  struct Lane {
    Lane(const SinkPolicy& policy, SinkEvidence& evidence) : triage(policy, evidence) {}

    LaneTriage triage;
    std::uint64_t lease = 0;
    std::uint64_t batches = 0;
    bool has_asked = false;    ///< the worker has been asked for another batch
    bool told_retries = true;  ///< the last LaneProgress::wants_retries
    bool given_up = false;
  };

  struct Drain {
    TimePoint since{};
    TimePoint until{};
  };

  /// Closes the connection once no write runs, or after `wait`, and opens a new one if there is a resource.
  void reopen_within(Duration wait, Now now);
  void reopen_if_due(Now now);
  void advance(const std::string& name, Lane& lane, Now now);
  void send(const std::string& lane, SinkWrite batch);
  void report_progress(const std::string& name, Lane& lane, Now now);
  /// The counters of the record's action; nullptr if the message is not a record.
  ActionCounters* counters_of(const mqtt::Message& message);
  void count_written(const std::vector<mqtt::MessagePtr>& records);
  void note_error(std::string error, Now now);

  SinkContext& context_;
  std::optional<rule::Resource> resource_;
  SinkPolicy policy_;
  SinkEvidence evidence_;
  std::map<std::string, Lane> lanes_;
  /// The last lease of each lane that has ended; one of its batches may still be on its way.
  std::map<std::string, std::uint64_t> released_;
  std::map<std::string, Drain> draining_;                  ///< by lane
  std::map<std::string, RefusedActions> refused_actions_;  ///< by lane
  SinkStatus status_;
  bool connected_ = false;
  bool unreachable_ = false;
  Duration overload_pause_{0};
  std::optional<TimePoint> reopen_by_;
  TimePoint log_at_{};
  rule::Record record_;  ///< scratch
};

}  // namespace meshmq::node
