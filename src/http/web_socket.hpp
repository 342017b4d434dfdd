#pragma once
// The server's interface to a WebSocket.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "http/message.hpp"

namespace meshmq::http {

/// What comes from the other end. `closed` is called once, also if this end closes.
struct WebSocketEvents {
  std::function<void(std::string_view)> text;
  std::function<void()> closed;
};

/// Text messages only. Thread rule: one owner, the loop of the server; const members from any thread.
class WebSocket {
 public:
  virtual ~WebSocket() = default;
  /// Begins to read. Nothing is called from within.
  virtual void serve(WebSocketEvents events) = 0;
  /// Queues a message; messages are written in order. A caller that sends continuously must check waiting().
  virtual void send(std::string text) = 0;
  /// Messages that are not written yet.
  virtual std::size_t waiting() const = 0;
  /// Closes with a status code of RFC 6455, section 7.4. Nothing is sent after it.
  virtual void close(std::uint16_t code, std::string_view reason) = 0;
  virtual const std::string& peer() const = 0;
};

/// Takes a socket that has been opened.
using WebSocketOpened = std::function<void(const std::shared_ptr<WebSocket>&)>;
/// Called for every WebSocket upgrade request. If it returns nullptr, the request is handled like any other.
using Upgrade = std::function<WebSocketOpened(const Request&)>;

}  // namespace meshmq::http
