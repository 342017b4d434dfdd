#pragma once
// Runs the destinations of a node on a thread of their own.

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "base/result.hpp"
#include "node/contract/sink_port.hpp"
#include "rule/contract/record.hpp"

namespace boost::asio {
class io_context;
}

namespace meshmq::sinks {

/// What destinations report and ask for; see node::Integration. Called on the control thread.
class NodeSide {
 public:
  virtual ~NodeSide() = default;
  virtual void written(node::SinkWriteId id, rule::BatchResult result) = 0;
  virtual void set_connected(const std::string& resource, bool connected, const std::string& error) = 0;
  virtual void receive(const std::string& resource, const std::string& source,
                       const mqtt::MessagePtr& message, std::function<void(bool)> done) = 0;
  virtual void publish(const std::string& resource, const mqtt::MessagePtr& message) = 0;
  using Found = std::function<void(std::vector<mqtt::MessagePtr>)>;
  /// Searches in slices. It ends without calling `done` once `is_wanted` returns false.
  virtual void retained(const std::string& filter, std::function<bool()> is_wanted, Found done) = 0;
};

/// The thread starts with the first call that needs it. Thread rule: the control thread, whose loop is `io`
/// and must not run once this is destroyed.
class Service final : public node::SinkPort {
 public:
  /// `io` and `side` must outlive it. `on_thread_start` runs first on the new thread.
  Service(boost::asio::io_context& io, NodeSide& side, std::string node_name, Logger log,
          std::function<void()> on_thread_start);
  ~Service() override;

  void open(const rule::Resource& resource) override;
  void drain(const std::string& resource, std::optional<std::uint16_t> lane) override;
  void close(const std::string& resource) override;
  void write(node::SinkWriteId id, const std::string& resource, node::SinkWrite batch) override;
  /// One connection attempt that writes nothing. `done` comes from the loop.
  void test(const rule::Resource& resource, const std::string& statement,
            std::function<void(Result<void>)> done);
  /// Breaks off all writes and ends the thread. Nothing is reported afterwards.
  void stop();

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace meshmq::sinks
