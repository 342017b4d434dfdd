#include "server/hooks/grpc_channel.hpp"

#include <algorithm>

namespace meshmq::server {

void GrpcChannel::call(exhook::PoolIndex index, exhook::CallId id, const std::string& path,
                       std::string_view request, Duration timeout) {
  Position& position = pool_[index];
  if (position.current == nullptr) {
    const std::size_t first_address = position.renewals + (pool_.size() > 1 ? index + 1U : 0U);
    position.current = &connections_.emplace_back(io_, target_, first_address, changed_);
  }
  position.current->call(id, path, request, timeout);
}

void GrpcChannel::cancel(exhook::CallId id) {
  for (GrpcConnection& connection : connections_) connection.cancel(id);
}

void GrpcChannel::renew(exhook::PoolIndex index) {
  if (GrpcConnection* old = std::exchange(pool_[index].current, nullptr)) {
    old->retire();
    ++pool_[index].renewals;
  }
}

void GrpcChannel::probe(exhook::CallId id) {
  for (GrpcConnection& connection : connections_) connection.probe(id);
}

bool GrpcChannel::close_if_silent(exhook::CallId id) {
  return std::ranges::any_of(connections_, [id](GrpcConnection& one) { return one.close_if_silent(id); });
}

void GrpcChannel::update(exhook::PoolIndex index, exhook::HookServer& server) {
  Position& position = pool_[index];
  const GrpcConnection* connection = position.current;
  if (connection == nullptr) return;
  position.stream_limit = connection->stream_limit().value_or(position.stream_limit);
  if (connection->accepts_calls()) return;
  renew(index);
  if (!connection->was_unresponsive()) position.renewals = 0;
  server.disconnected(index, connection->ends_gracefully());
}

void GrpcChannel::serve(exhook::HookServer& server, Now now) {
  for (std::size_t index = 0; index < pool_.size(); ++index)
    update(static_cast<exhook::PoolIndex>(index), server);
  for (GrpcConnection& connection : connections_) {
    for (const auto& [id, response] : connection.take_results())
      server.responded(id, response.map([](const std::string& body) { return std::string_view(body); }), now);
  }
  for (GrpcConnection& connection : connections_) connection.flush();
  connections_.remove_if([](const GrpcConnection& one) { return one.is_finished(); });
}

}  // namespace meshmq::server
