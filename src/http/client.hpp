#pragma once
// An asynchronous HTTP client on libcurl. Each user of an outside service has its own.

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"
#include "base/time.hpp"
#include "http/message.hpp"
#include "http/url.hpp"
#include "tls/options.hpp"

namespace meshmq::http {

struct ClientOptions {
  tls::Options tls{};                                ///< for https, see tls::client_options()
  Duration timeout = std::chrono::seconds(10);       ///< from send() to the end of the response
  std::size_t body_bytes_max = 1 << 20;              ///< of a response, after decompression
  std::size_t connections_max = 64;                  ///< further requests wait for their turn
  Duration idle_timeout = std::chrono::seconds(30);  ///< of pooled connections
  std::optional<Duration> connect_timeout{};         ///< not set: `timeout`
  /// The name that certificates must have instead of the host; empty: any.
  std::optional<std::string> tls_name{};
  /// `http://[user:password@]host:port`, see check_proxy(); empty: none. The environment is never read.
  std::string proxy{};
  /// How many redirects of a GET are followed. None leads from https to http, and another origin gets
  /// neither the request's headers nor the client certificate.
  int redirects_max = 0;
};

Result<void> check_proxy(std::string_view proxy);

/// Gets the final response, whatever its status, or why there is none: `https://host:443: connect: Connection
/// refused`.
using Answered = std::function<void(const Result<Response>&)>;
/// Cancels a request, whose callbacks are then never called.
using Cancel = std::function<void()>;
using Line = std::function<void(std::string_view line)>;

/// HTTP/1.1 with pooled connections. A request of any method is sent again if a pooled connection breaks
/// before the first byte of the response. Certificate files are reloaded when they change. Callbacks come
/// from the loop, never from within a call; requests outlive the client. Thread rule: the loop of `io`.
class Client {
 public:
  Client(boost::asio::io_context& io, ClientOptions options);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  /// Checks the files of ClientOptions::tls before the first request.
  Result<void> read_certificates();
  /// `request.target` is appended to `server` (Url::target).
  Cancel send(const Url& server, Request request, Answered answered);
  /// Opens and closes a new connection, with its TLS handshake, and sends no request. The status is 0.
  Cancel connect(const Url& server, Answered answered) {
    return send(server, Request(), std::move(answered));
  }
  /// For a streamed response: `line` gets each line of a status 200 as it arrives, and `ended` the end. From
  /// that status on, `wait` replaces the timeout.
  Cancel follow(const Url& server, Request request, Duration wait, Line line, Answered ended);

  static constexpr std::size_t line_bytes_max = 4 << 20;

 private:
  class Scheduler;
  class Exchange;

  std::shared_ptr<Scheduler> scheduler_;
};

}  // namespace meshmq::http
