#pragma once
// The connection to one resource. Everything here runs on the sinks thread.

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/result.hpp"
#include "mqtt/message.hpp"
#include "rule/contract/definitions.hpp"
#include "rule/contract/record.hpp"

namespace boost::asio {
class io_context;
}

namespace meshmq::json {
class Value;
}

namespace meshmq::sinks {

/// What the node does for one destination. Callbacks come from the loop, never from within a call. Once the
/// destination is destroyed, its calls do nothing and its callbacks are dropped. Neither does anything reach
/// the node during a test.
class Host {
 public:
  using Retained = std::function<void(std::vector<mqtt::MessagePtr>)>;

  virtual ~Host() = default;
  virtual boost::asio::io_context& io() const = 0;
  virtual Logger log() const = 0;
  virtual const std::string& node() const = 0;
  /// Repeating the same state costs nothing. While connected, `error` is what does not work nonetheless.
  virtual void set_connected(bool connected, const std::string& error) = 0;
  /// See node::Integration::receive(). Messages keep their order, and cross threads in batches.
  virtual void receive(const std::string& source, mqtt::MessagePtr message,
                       std::function<void(bool)> done) = 0;
  /// Publishes in this cluster, with the message's retain flag. Also works from the destination's destructor.
  virtual void publish(mqtt::MessagePtr message) = 0;
  virtual void retained(const std::string& filter, Retained found) = 0;
};

/// The next records of one lane, oldest first.
struct Batch {
  /// A write that stands still for this long may send an interim result, so that its lane can continue.
  static constexpr std::chrono::milliseconds detach_after{500};

  std::uint16_t lane = 0;
  std::vector<mqtt::MessagePtr> messages{};
  std::vector<rule::Record> records{};  ///< one for each message, from which it borrows
  std::vector<bool> skippable{};        ///< see node::SinkWrite
  bool was_parked = false;
  bool may_detach = false;
  bool is_repetition = false;
  std::uint32_t batch_failures = 0;
  bool is_part = false;                ///< the batch holds one of several keys that have timed out together
  std::atomic<bool> draining = false;  ///< no further request should begin for the batch

  bool may_skip(std::size_t index) const { return index < skippable.size() && skippable[index]; }
};
using BatchPtr = std::shared_ptr<const Batch>;

/// A destination's constructor opens no connection. The object may be destroyed at any time outside its own
/// calls, and must then cancel its work; the batches it has not answered are retried. When the node stops,
/// the loop runs a moment longer for the last writes to sockets.
class Destination {
 public:
  using Written = std::function<void(rule::BatchResult)>;
  using Tested = std::function<void(Result<void>)>;

  virtual ~Destination() = default;
  /// Connects. From now on it reports its state, also while idle, and reconnects by itself.
  virtual void start() = 0;
  /// Called instead of start(): one connection attempt that writes nothing, and takes over no session.
  virtual void test(Tested done) = 0;
  /// Called instead of start(): has the server check a statement without running it.
  virtual void check(const std::string& /*statement*/, Tested done) { test(std::move(done)); }
  /// Calls `done` with one final result, possibly from within the call, and within a bounded time unless the
  /// server is still working on the write. With Batch::may_detach, interim results may precede it. A lane's
  /// next batch follows the first result. After a record that is neither written, rejected nor skippable, the
  /// later ones with its rule::order_of() must be `retry`.
  virtual void write(BatchPtr batch, Written done) = 0;
  /// Batch::draining has been set for some of its batches.
  virtual void drain() {}
};
using DestinationPtr = std::shared_ptr<Destination>;

/// The arguments of a function that makes a destination; the references are valid during that call only.
struct Setup {
  const rule::Resource& resource;
  const json::Value& config;  ///< checked, and with its defaults
  std::shared_ptr<Host> host;
};

}  // namespace meshmq::sinks
