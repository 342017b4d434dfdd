#pragma once
// One connection of an HTTP client. Internal to this module.

#include <boost/asio/ip/tcp.hpp>
#include <functional>
#include <memory>

#include "http/message.hpp"
#include "http/server.hpp"

namespace meshmq::http {

class Connection;

/// The parameters of a connection. `options` and `handler` must live as long as `closed`, which is called
/// once, at the end. `served` is called when a request has arrived, and when the next one is awaited.
struct ConnectionSetup {
  const ServerOptions& options;
  const Handler& handler;
  std::function<void(Connection*)> closed;
  std::function<void(Connection*, bool)> served;
};

/// Keeps itself alive while something is under way. Thread rule: one owner.
class Connection {
 public:
  explicit Connection(ConnectionSetup setup) : setup_(std::move(setup)) {}
  virtual ~Connection() { setup_.closed(this); }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  virtual void start() = 0;
  virtual void close() = 0;

 protected:
  const ConnectionSetup setup_;
};

/// Creates a connection; returns nullptr if ServerOptions::make_tls has no certificate for it.
std::shared_ptr<Connection> make_connection(boost::asio::ip::tcp::socket socket, ConnectionSetup setup);

}  // namespace meshmq::http
