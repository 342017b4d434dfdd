#pragma once
// A libcurl multi handle on an Asio loop. Private to this module.

#include <curl/curl.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "base/result.hpp"

namespace meshmq::http {

/// Runs transfers, and owns their connections, DNS cache and TLS sessions, which all end with it.
///
/// The sockets are in an epoll set of their own, and Asio watches only that set: libcurl 7.88 closes the
/// socket of a failed connect before it reports that.
class CurlPool : public std::enable_shared_from_this<CurlPool> {
 public:
  class Listener {
   public:
    virtual ~Listener() = default;
    /// Called outside libcurl, so it may add and remove transfers. `result` is set when the transfer is over.
    virtual void advanced(std::optional<CURLcode> result) = 0;
  };

  static Result<std::shared_ptr<CurlPool>> make(boost::asio::io_context& io, std::size_t connections_max);
  CurlPool(const CurlPool&) = delete;
  CurlPool& operator=(const CurlPool&) = delete;
  ~CurlPool();

  Result<void> add(CURL* easy, std::weak_ptr<Listener> listener);
  void remove(CURL* easy);
  /// For libcurl's callbacks: has the listener called once libcurl has returned.
  void notify_later(CURL* easy) { news_.try_emplace(easy); }

 private:
  CurlPool(boost::asio::io_context& io, int epoll, CURLM* multi);

  void await_sockets();
  void serve_sockets();
  void act(curl_socket_t socket);
  void try_next_addresses();
  void notify();
  void close_talking_connections();
  void watch(int socket, std::uint32_t events);

  // --- libcurl's callbacks; `self` is a CurlPool*
  static int on_socket(CURL* easy, curl_socket_t socket, int what, void* self, void* assigned);
  static int on_timer(CURLM* multi, long milliseconds, void* self);
  static curl_socket_t open_socket(void* self, curlsocktype purpose, curl_sockaddr* address);
  static int close_socket(void* self, curl_socket_t socket);

  boost::asio::posix::stream_descriptor epoll_;
  boost::asio::steady_timer timer_;
  CURLM* multi_;
  std::map<CURL*, std::weak_ptr<Listener>> listeners_;
  std::map<CURL*, std::optional<CURLcode>> news_;
  std::map<int, std::uint32_t> watched_;  ///< sockets in use, with their events
  std::set<int> pooled_;                  ///< sockets that have outlived a transfer
  bool has_new_transfers_ = false;
  bool connect_abandoned_ = false;  ///< libcurl has dropped a socket that was still connecting
};

}  // namespace meshmq::http
