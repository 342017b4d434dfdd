#include "server/hooks/grpc_channel.hpp"

namespace meshmq::server {

void GrpcChannel::call(exhook::CallId id, const std::string& path, std::string_view request,
                       Duration timeout) {
  if (current_ == nullptr) current_ = &connections_.emplace_back(io_, target_, changed_);
  current_->call(id, path, request, timeout);
}

void GrpcChannel::cancel(exhook::CallId id) {
  for (GrpcConnection& connection : connections_) connection.cancel(id);
}

void GrpcChannel::serve(exhook::HookServer& server, Now now) {
  if (current_ != nullptr && !current_->accepts_calls()) {
    renew();
    server.disconnected();
  }
  for (GrpcConnection& connection : connections_) {
    for (const auto& [id, response] : connection.take_results())
      server.responded(id, response.map([](const std::string& body) { return std::string_view(body); }), now);
  }
  // OnProviderLoaded may have been the last call of its connection.
  if (current_ == nullptr) server.disconnected();
  for (GrpcConnection& connection : connections_) connection.flush();
  connections_.remove_if([this](const GrpcConnection& one) { return &one != current_ && one.is_idle(); });
}

}  // namespace meshmq::server
