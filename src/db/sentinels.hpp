#pragma once
// What the Sentinels of a Redis master say about it.

#include <chrono>
#include <optional>

#include "db/resp.hpp"

namespace meshmq::db {

/// Sends AUTH, unless the password is empty.
Result<Reply> redis_log_in(RespClient& client, const std::string& username, const std::string& password);

/// Thread rule: the thread of the Connection.
class Sentinels {
 public:
  using Clock = std::chrono::steady_clock;

  struct View {
    Server master{};
    std::uint64_t epoch = 0;
    bool is_being_replaced = false;  ///< a failover has begun, and has not named the new master yet
    bool hides_failovers = false;    ///< SENTINEL MASTER is denied, so `is_being_replaced` is unknown
  };

  Sentinels(const Options& options, Network& network)
      : options_(options), network_(network), links_(options.servers.size()) {}

  /// Asks one Sentinel, over a connection of its own.
  Result<Server> find_master(const Server& sentinel, const std::string& address);
  /// Asks all of them, because only the one that leads a failover knows of it at once. Returns the newest
  /// view, or nothing if none responds. `current` is the master in use.
  std::optional<View> poll(const Server& current);

 private:
  struct Link {
    std::optional<RespClient> client{};
    Clock::time_point retry_at{};
    std::optional<View> view{};       ///< from its last response
    Clock::time_point switched_at{};  ///< when it began to name another master
  };

  Result<RespClient> connect(const Server& sentinel, const std::string& address);
  Result<Reply> ask(RespClient& client, const std::string& question) const;
  Result<Server> master_of(RespClient& client) const;
  Result<View> view_of(const Server& sentinel, Link& link);
  bool refresh(const Server& sentinel, Link& link);

  const Options& options_;
  Network& network_;
  std::vector<Link> links_;  ///< by the index of the server
  std::uint64_t epoch_ = 0;  ///< the highest since a Sentinel was last set up anew
};

}  // namespace meshmq::db
