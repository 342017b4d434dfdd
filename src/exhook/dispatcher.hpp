#pragma once
// Passes each job through the hook servers that want it.

#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "exhook/hook_server.hpp"

namespace meshmq::exhook {

/// An event goes to all its servers at once. Any other job visits them in order, each with the value that the
/// previous one has returned, and has exactly one Outcome. Thread rule: one owner.
class Dispatcher {
 public:
  Dispatcher(BrokerInfo broker, Logger log) : requests_(std::move(broker)), log_(log) {}

  /// `channel` must outlive the dispatcher. The first tick() changes the server.
  HookServer& add(ServerSettings settings, Channel& channel) {
    return servers_.emplace_back(std::move(settings), requests_, channel, log_);
  }
  std::deque<HookServer>& servers() { return servers_; }

  void submit(Batch batch, Now now);
  void tick(Now now);
  /// Call after each batch of events.
  std::vector<std::pair<Requester, Reply>> take_replies();
  /// Whether a server has been loaded or gone down since the last call.
  bool take_changed();
  Status status() const;

 private:
  struct Walk {
    Requester from = 0;
    Job job{};
    Outcome outcome{};
    std::size_t next = 0;  ///< server
  };

  void broadcast(const Job& event, Now now);
  void advance(const std::shared_ptr<Walk>& walk, Now now);
  void set_v1_result(const ServerStatus& server, Walk& walk);
  void finish(Walk& walk);

  const Requests requests_;
  const Logger log_;
  std::deque<HookServer> servers_;
  std::map<Requester, Reply> replies_;
  std::uint64_t changes_ = 0;
  bool warned_of_v1_result_ = false;
};

}  // namespace meshmq::exhook
