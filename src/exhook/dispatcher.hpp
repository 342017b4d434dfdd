#pragma once
// Passes each job through the hook servers that want it.

#include <cstddef>
#include <list>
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

  using Order = std::vector<HookServer*>;

  /// A server that loads, but gets no jobs before set_order() names it. `channel` must outlive it. The first
  /// tick() changes the server.
  HookServer& prepare(ServerSettings settings, Channel& channel) {
    return servers_.emplace_back(std::move(settings), requests_, channel, log_);
  }
  /// The same, and appends it to the order.
  HookServer& add(ServerSettings settings, Channel& channel);
  /// Jobs that have begun keep their servers.
  void set_order(Order order);
  const Order& servers() const { return *order_; }
  /// Whether a job, new or running, can still reach the server.
  bool uses(const HookServer& server) const;
  /// The server must be unused.
  void remove(const HookServer& server);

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
    std::shared_ptr<const Order> order{};
    Outcome outcome{};
    std::size_t next = 0;  ///< server
  };

  void broadcast(const Job& event, Now now);
  void advance(const std::shared_ptr<Walk>& walk, Now now);
  void set_v1_result(const ServerStatus& server, Walk& walk);
  void finish(Walk& walk);

  const Requests requests_;
  const Logger log_;
  std::list<HookServer> servers_;
  std::shared_ptr<const Order> order_ = std::make_shared<const Order>();
  std::vector<std::weak_ptr<const Order>> orders_;  ///< also the earlier ones
  std::map<Requester, Reply> replies_;
  std::uint64_t changes_ = 0;
  bool warned_of_v1_result_ = false;
};

}  // namespace meshmq::exhook
