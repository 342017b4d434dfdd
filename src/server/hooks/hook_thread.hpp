#pragma once
// The thread that calls the hook servers.

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <list>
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
    /// The servers of this call to configure(), counted from 1, have had their first attempt to load, and get
    /// all new jobs.
    std::function<void(std::uint64_t)> configured;
  };
  struct Wanted {
    exhook::ServerSettings settings;
    GrpcTarget target;
    bool changed = true;  ///< false: the server of this name stays as it is
  };
  /// How long a live change waits for a server whose failures are ignored. Logins wait meanwhile,
  /// and would be refused after 10 seconds.
  static constexpr Duration optional_server_wait = std::chrono::seconds(5);

  HookThread(exhook::BrokerInfo broker, Outputs outputs, Logger log)
      : outputs_(std::move(outputs)), dispatcher_(std::move(broker), log) {}
  ~HookThread() { stop(); }

  /// Replaces the servers. The former ones serve until the new ones have loaded, and finish their calls.
  void configure(std::vector<Wanted> wanted, bool is_startup);
  Result<void> start();
  void submit(exhook::Batch batch);
  /// Sends the buffered events and OnProviderUnloaded, for two seconds each at most, and joins the thread.
  void stop();

 private:
  enum class Stage : std::uint8_t { running, draining, unloading };

  struct Server {
    std::unique_ptr<GrpcChannel> channel;
    exhook::HookServer* client = nullptr;
    Stage stage = Stage::running;
    TimePoint stage_ends{};
  };

  void prepare(const std::vector<Wanted>& wanted);
  void switch_when_loaded(Now now);
  /// True once it can be destroyed.
  bool retire(Server& server, Now now);
  void tick();
  void serve_soon();
  void serve();
  void enter(Stage stage);
  void continue_stop(Now now);

  const Outputs outputs_;
  boost::asio::io_context io_{1};
  boost::asio::steady_timer timer_{io_};
  std::list<Server> servers_;
  exhook::Dispatcher dispatcher_;
  exhook::Dispatcher::Order wanted_;
  std::uint64_t configurations_ = 0;
  TimePoint optional_wait_ends_{};
  bool is_switching_ = false;
  bool serve_is_posted_ = false;
  Stage stage_ = Stage::running;
  TimePoint stage_ends_{};
  std::thread thread_;
};

}  // namespace meshmq::server
