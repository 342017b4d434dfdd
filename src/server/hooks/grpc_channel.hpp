#pragma once
// The connections to one hook server.

#include <functional>
#include <list>
#include <utility>
#include <vector>

#include "exhook/hook_server.hpp"
#include "server/hooks/grpc_connection.hpp"

namespace meshmq::server {

/// At each position of the pool, one connection takes new calls; earlier ones stay until theirs have ended.
/// Thread rule: the thread that runs `io`.
class GrpcChannel final : public exhook::Channel {
 public:
  /// `changed` asks the owner to call serve() soon.
  GrpcChannel(boost::asio::io_context& io, GrpcTarget target, std::size_t pool_size,
              std::function<void()> changed)
      : io_(io), target_(std::move(target)), changed_(std::move(changed)), pool_(pool_size) {}

  void call(exhook::PoolIndex index, exhook::CallId id, const std::string& path, std::string_view request,
            Duration timeout) override;
  void cancel(exhook::CallId id) override;
  void renew(exhook::PoolIndex index) override;
  std::size_t stream_limit(exhook::PoolIndex index) const override { return pool_[index].stream_limit; }
  void probe(exhook::CallId id) override;
  bool close_if_silent(exhook::CallId id) override;
  /// Gives the server its responses, and writes what is pending.
  void serve(exhook::HookServer& server, Now now);

 private:
  struct Position {
    GrpcConnection* current = nullptr;
    std::size_t stream_limit = 100;  ///< the last one that a peer has announced
    std::size_t renewals = 0;        ///< in a row; each moves on to the host's next address
  };

  void update(exhook::PoolIndex index, exhook::HookServer& server);

  boost::asio::io_context& io_;
  const GrpcTarget target_;
  const std::function<void()> changed_;
  std::list<GrpcConnection> connections_;
  std::vector<Position> pool_;
};

}  // namespace meshmq::server
