#include "mesh/acceptor.hpp"

#include <chrono>
#include <utility>

namespace meshmq::mesh {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

constexpr auto failure_pause = std::chrono::milliseconds(100);

std::string unknown_peer(const asio::ip::address& address) {
  const auto raw = [](const auto& bytes) {
    return std::string(share_of({reinterpret_cast<const char*>(bytes.data()), bytes.size()}));
  };
  return address.is_v4() ? raw(address.to_v4().to_bytes()) : raw(address.to_v6().to_bytes());
}

}  // namespace

Result<std::uint16_t> Acceptor::listen(const asio::ip::address& address, std::uint16_t port_min,
                                       std::uint16_t port_max) {
  error_code error;
  for (std::uint32_t port = port_min; port <= port_max; ++port) {
    const tcp::endpoint endpoint(address, static_cast<std::uint16_t>(port));
    error_code ignored;
    acceptor_.close(ignored);
    acceptor_.open(endpoint.protocol(), error);
    if (!error) acceptor_.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(asio::socket_base::max_listen_connections, error);
    if (!error) return acceptor_.local_endpoint(error).port();
  }
  return fail(Errc::io, error.message());
}

void Acceptor::open(Events events) {
  events_ = std::move(events);
  accept();
}

void Acceptor::close() {
  error_code ignored;
  acceptor_.close(ignored);
  pause_.cancel();
  events_ = {};
}

void Acceptor::accept() {
  acceptor_.async_accept([self = shared_from_this()](error_code error, tcp::socket socket) {
    if (!self->acceptor_.is_open() || !self->events_.comes) return;
    if (error && error != asio::error::connection_aborted) return self->accept_later(error.message());
    if (!error) self->admit(std::move(socket));
    self->accept();
  });
}

void Acceptor::admit(tcp::socket socket) {
  told_ = false;
  error_code error;
  const auto from = socket.remote_endpoint(error);
  if (error) return;  // gone again
  const Caller caller = ++last_;
  const auto verdict =
      slots_.take(caller, unknown_peer(from.address()), socket.native_handle() >= scarce_from_);
  if (verdict.leaves) events_.goes(*verdict.leaves);
  if (verdict.admitted) events_.comes(caller, std::move(socket));
}

/// Usually out of descriptors: closing an idle caller frees one, and pending connections stay queued.
void Acceptor::accept_later(const std::string& reason) {
  if (!std::exchange(told_, true)) log_.error("{}: cannot accept connections: {}", name_, reason);
  if (const auto silent = slots_.yield_silent()) events_.goes(*silent);
  pause_.expires_after(failure_pause);
  pause_.async_wait([self = shared_from_this()](error_code error) {
    if (!error && self->acceptor_.is_open() && self->events_.comes) self->accept();
  });
}

}  // namespace meshmq::mesh
