#pragma once
// Writes the batches of one sink's lanes to its destination, and retries until each record has an outcome.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "node/contract/sink_port.hpp"
#include "node/integration/messages.hpp"
#include "node/integration/rule_meters.hpp"

namespace meshmq::node {

/// What all sinks of a node share.
struct SinkContext {
  RuleMeters& meters;
  Logger log;
  std::function<void(LaneBatchDone)> answer;
  SinkPort* port = nullptr;
  SinkWriteId last_write{};
  std::map<SinkWriteId, std::string> writes{};  ///< the lane of each outstanding write
};

/// Thread rule: one owner.
class SinkWriter {
 public:
  static constexpr Duration backoff_min{100};
  /// Delivery resumes this soon after the destination is back.
  static constexpr Duration backoff_max{1000};

  SinkWriter(SinkContext& context, std::string id) : context_(context) { status_.id = std::move(id); }

  /// Connects to this resource, or disconnects and gives its batches back.
  void run(const rule::Resource* resource, Now now);
  bool is_running() const { return resource_.has_value(); }
  bool is_failing() const { return is_running() && (unreachable_ || retrying_ != 0); }
  bool is_idle() const { return !is_running() && batches_.empty(); }
  /// Without the backlog, which the workers know.
  SinkStatus status() const;
  SinkStatus& counters() { return status_; }

  void write(LaneBatch batch);
  void written(const std::string& lane, rule::BatchResult result, Now now);
  /// The lane has left this node or was discarded, so its batch must not be written again.
  void give_up(const std::string& lane);
  void set_connected(bool connected, std::string error, Now now);
  void restart(Now now);
  void tick(Now now);

 private:
  struct Batch {
    std::vector<mqtt::MessagePtr> records{};
    std::vector<std::size_t> open{};  ///< the records that have no outcome yet
    std::vector<rule::BatchResult::Rejection> rejections{};
    bool writing = false;
    bool given_up = false;
    Duration backoff{0};  ///< 0: nothing has failed
    TimePoint retry_at{};
  };
  using Batches = std::map<std::string, Batch>;

  void send(const std::string& lane, Batch& batch);
  void settle(Batch& batch, rule::BatchResult& result, Now now);
  void count(const mqtt::Message& message, bool written);
  void note_error(std::string error, Now now);
  void end(Batches::iterator batch);

  SinkContext& context_;
  std::optional<rule::Resource> resource_;
  Batches batches_;  ///< by lane
  SinkStatus status_;
  bool connected_ = false;
  bool unreachable_ = false;
  std::size_t retrying_ = 0;  ///< batches with a backoff
  TimePoint log_at_{};
  rule::Record record_;  ///< scratch
};

}  // namespace meshmq::node
