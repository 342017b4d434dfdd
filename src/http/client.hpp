#pragma once
// An HTTP client: requests out, answers in. Whatever asks other services has one of its own.

#include <boost/asio/io_context.hpp>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/time.hpp"
#include "http/message.hpp"
#include "http/url.hpp"
#include "tls/options.hpp"

namespace meshmq::http {

struct ClientOptions {
  tls::Options tls{};                           ///< for servers with https, see tls::client_options()
  Duration timeout = std::chrono::seconds(10);  ///< from the look-up of the host to the end of the answer
  std::size_t body_bytes_max = 1 << 20;         ///< of an answer
  std::size_t connections_max = 64;             ///< at a time; further requests wait for their turn
  std::size_t kept_max = 8;                     ///< connections that wait for their next request
  Duration kept_for = std::chrono::seconds(30);
  std::optional<Duration> connect_timeout{};  ///< not set: `timeout`
  /// The name that certificates must have instead of the host; empty: any.
  std::optional<std::string> tls_name{};
  bool repeats_posts = false;  ///< a POST changes nothing, so it is sent again if a kept connection breaks
};

/// Hears the answer, whatever its status, or why there is none: `https://host:443: connect: Connection
/// refused`.
using Answered = std::function<void(const Result<Response>&)>;
/// Ends the request that it came from; nothing is heard of it any more.
using Cancel = std::function<void()>;
using Line = std::function<void(std::string_view line)>;

/// HTTP/1.1: one request of a connection at a time; connections are kept for the next one. Certificates are
/// read when they are needed and have changed. Callbacks come from the loop, once, and never from within a
/// call; requests that are under way when the client ends are answered too. Thread rule: one owner, the loop
/// of `io`.
class Client {
 public:
  Client(boost::asio::io_context& io, ClientOptions options);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  /// For who wants to know before the first request whether the files of ClientOptions::tls are good.
  Result<void> read_certificates();
  /// `request.target` stands behind the path of `server`. Host and length are set here.
  Cancel send(const Url& server, Request request, Answered answered);
  /// For an answer that grows as long as the server likes: `line` hears each line of a status 200 as it
  /// comes, `ended` the end. `wait` is the limit for the whole of such an answer, `line_bytes_max` that of a
  /// line.
  Cancel follow(const Url& server, Request request, Duration wait, Line line, Answered ended);

  static constexpr std::size_t line_bytes_max = 4 << 20;

 private:
  class Connections;
  class Exchange;

  std::shared_ptr<Connections> connections_;
};

}  // namespace meshmq::http
