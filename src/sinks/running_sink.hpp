#pragma once
// One open resource on the sinks thread: its destination, and the host that the destination talks to.

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "sinks/destination.hpp"
#include "sinks/service.hpp"

namespace meshmq::sinks {

/// Calls keep their order, and those that are made together wake the other thread once. Thread rule: the loop
/// of `from`.
class ThreadLink {
 public:
  ThreadLink(boost::asio::io_context& from, boost::asio::io_context& to) : from_(from), to_(to) {}

  void post(std::function<void()> call) {
    if (calls_.empty()) boost::asio::post(from_, [this] { flush(); });
    calls_.push_back(std::move(call));
  }

 private:
  void flush() {
    boost::asio::post(to_, [calls = std::exchange(calls_, {})] {
      for (const auto& call : calls) call();
    });
  }

  boost::asio::io_context& from_;
  boost::asio::io_context& to_;
  std::vector<std::function<void()>> calls_;
};

/// What all sinks of a node share.
struct Runtime {
  NodeSide& side;
  boost::asio::io_context& control;
  std::string node{};
  Logger log{};
  boost::asio::io_context io{1};
  ThreadLink to_control{io, control};
  ThreadLink to_sinks{control, io};
};

/// It owns the destination and is owned by it, until close(). Thread rule: the sinks thread.
class RunningSink final : public Host, public std::enable_shared_from_this<RunningSink> {
 public:
  RunningSink(Runtime& runtime, rule::Resource resource)
      : runtime_(runtime), resource_(std::move(resource)), timer_(runtime.io) {}

  /// If the destination cannot be made, this is repeated: a missing certificate file may appear.
  void start();
  /// Instead of start(). `done` is called once, from the loop, unless it is closed first.
  void test(const std::string& statement, const Destination::Tested& done);
  void write(node::SinkWriteId id, node::SinkWrite work);
  void drain(std::optional<std::uint16_t> lane);
  /// Outstanding batches are retried.
  void close();

  boost::asio::io_context& io() const override { return runtime_.io; }
  Logger log() const override { return runtime_.log; }
  const std::string& node() const override { return runtime_.node; }
  void set_connected(bool connected, const std::string& error) override;
  void receive(const std::string& source, mqtt::MessagePtr message, std::function<void(bool)> done) override;
  void publish(mqtt::MessagePtr message) override;
  void retained(const std::string& filter, Retained found) override;

 private:
  void finish(node::SinkWriteId id, rule::BatchResult result);

  Runtime& runtime_;
  const rule::Resource resource_;
  boost::asio::steady_timer timer_;
  DestinationPtr destination_;
  bool reports_ = false;
  std::optional<std::pair<bool, std::string>> state_;
  std::map<std::uint64_t, std::weak_ptr<Batch>> writes_;
  /// Callbacks stay on this thread, where their captures belong.
  std::uint64_t last_call_ = 0;
  std::unordered_map<std::uint64_t, std::function<void(bool)>> receiving_;
  std::unordered_map<std::uint64_t, Retained> fetching_;
};

}  // namespace meshmq::sinks
