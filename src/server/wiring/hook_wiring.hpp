#pragma once
// Joins the hook thread to the workers, and to the control thread's authentication chain.

#include <optional>
#include <vector>

#include "admin/context/context.hpp"
#include "config/contract/config.hpp"
#include "net/loop/worker_thread.hpp"
#include "server/hooks/hook_thread.hpp"

namespace meshmq::server {

class ControlShell;

/// Without hook servers it does nothing. Thread rule: the control thread.
class HookWiring {
 public:
  HookWiring(boost::asio::io_context& io, ControlShell& shell, std::vector<net::WorkerThread*> workers,
             Logger log)
      : io_(io), shell_(shell), workers_(std::move(workers)), log_(log) {}

  /// Keeps `context.hook_servers` current.
  Result<void> start(const config::Config& config, admin::Context& context);
  /// Whether the first attempt to load some server is still running.
  bool is_loading() const;
  void stop();

 private:
  void attach_workers(const exhook::BrokerInfo& broker);
  void add_backend(const exhook::BrokerInfo& broker);
  void take_status(exhook::Status status);
  void warn_of_bypass(node::Control& control);
  // These two run on the hook thread.
  void post_reply(exhook::Requester to, exhook::Reply reply);
  void post_status(const exhook::Status& status, bool changed);

  boost::asio::io_context& io_;
  ControlShell& shell_;
  const std::vector<net::WorkerThread*> workers_;
  const Logger log_;
  admin::Context* context_ = nullptr;
  std::optional<HookThread> thread_;
  std::size_t checked_definitions_ = 0;  ///< their number when warn_of_bypass() last read them
  bool warned_of_bypass_ = false;
};

}  // namespace meshmq::server
