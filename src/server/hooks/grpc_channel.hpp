#pragma once
// The connections to one hook server.

#include <functional>
#include <list>
#include <utility>

#include "exhook/hook_server.hpp"
#include "server/hooks/grpc_connection.hpp"

namespace meshmq::server {

/// One connection takes new calls; earlier ones stay until theirs have ended. Thread rule: the thread that
/// runs `io`.
class GrpcChannel final : public exhook::Channel {
 public:
  /// `changed` asks the owner to call serve() soon.
  GrpcChannel(boost::asio::io_context& io, GrpcTarget target, std::function<void()> changed)
      : io_(io), target_(std::move(target)), changed_(std::move(changed)) {}

  void call(exhook::CallId id, const std::string& path, std::string_view request, Duration timeout) override;
  void cancel(exhook::CallId id) override;
  void renew() override { current_ = nullptr; }
  /// Gives the server its responses, and writes what is pending.
  void serve(exhook::HookServer& server, Now now);

 private:
  boost::asio::io_context& io_;
  const GrpcTarget target_;
  const std::function<void()> changed_;
  std::list<GrpcConnection> connections_;
  GrpcConnection* current_ = nullptr;
};

}  // namespace meshmq::server
