#pragma once
// The thread that calls the hook servers.

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <deque>
#include <functional>
#include <thread>

#include "exhook/dispatcher.hpp"
#include "server/hooks/grpc_channel.hpp"

namespace meshmq::server {

/// Runs an exhook::Dispatcher. Thread rule: submit() from any thread, the rest from the owner's.
class HookThread {
 public:
  /// Called on the hook thread.
  struct Outputs {
    std::function<void(exhook::Requester, exhook::Reply)> reply;
    /// `changed`: more than counters has changed. It precedes the replies that depend on it.
    std::function<void(const exhook::Status&, bool changed)> status;
  };

  HookThread(exhook::BrokerInfo broker, Outputs outputs, Logger log)
      : outputs_(std::move(outputs)), dispatcher_(std::move(broker), log) {}
  ~HookThread() { stop(); }

  /// Only before start().
  void add(exhook::ServerSettings settings, GrpcTarget target);
  Result<void> start();
  void submit(exhook::Batch batch);
  /// Sends the buffered events and OnProviderUnloaded, for two seconds each at most, and joins the thread.
  void stop();

 private:
  enum class Stage : std::uint8_t { running, draining, unloading };

  void tick();
  void serve_soon();
  void serve();
  void enter(Stage stage);
  void continue_stop(Now now);

  const Outputs outputs_;
  boost::asio::io_context io_{1};
  boost::asio::steady_timer timer_{io_};
  std::deque<GrpcChannel> channels_;
  exhook::Dispatcher dispatcher_;
  bool serve_is_posted_ = false;
  Stage stage_ = Stage::running;
  TimePoint stage_ends_{};
  std::thread thread_;
};

}  // namespace meshmq::server
