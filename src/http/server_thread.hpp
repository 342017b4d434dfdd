#pragma once
// A thread for HTTP servers whose requests are answered on another thread.

#include <functional>
#include <memory>
#include <thread>

#include "http/server.hpp"

namespace meshmq::http {

class LoopPair;

/// Sockets, TLS and parsing stay on this thread. Requests, responses and pieces of bodies move between it and
/// the owner's as values. Every callback is called and destroyed on the thread that made it. Thread rule: the
/// loop of `owner`, unless noted.
class ServerThread {
 public:
  /// `owner` must outlive everything that this object has passed to it.
  explicit ServerThread(boost::asio::io_context& owner);
  ~ServerThread() { stop(); }
  ServerThread(const ServerThread&) = delete;
  ServerThread& operator=(const ServerThread&) = delete;

  /// As Server::start(); the first call starts the thread. `handler` and the callbacks of `options` run on
  /// it. Releasing the server waits until its port is closed, and must precede stop().
  Result<std::shared_ptr<const Server>> listen(const ServerOptions& options, Handler handler, Logger log);
  /// Runs `work` on the server's thread.
  void post(std::function<void()> work);
  /// Ends the thread. Nothing is passed on afterwards.
  void stop();

  // --- on the server's thread; the callbacks move to the owner's and run there
  void pass_request(Request request, Respond respond, Handler handler) const;
  void pass_socket(std::shared_ptr<WebSocket> socket, WebSocketOpened opened) const;

 private:
  void run_and_wait(const std::function<void()>& work);

  const std::shared_ptr<LoopPair> loops_;
  std::thread thread_;
};

}  // namespace meshmq::http
