#include "http/client.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>
#include <cerrno>
#include <chrono>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "http/answer.hpp"
#include "http/stream.hpp"
#include "tls/context.hpp"
#include "tls/file_stamps.hpp"

namespace meshmq::http {

namespace asio = boost::asio;
namespace bhttp = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr std::size_t read_bytes = 16 * 1024;

// ---------------------------------------------------------------- connections that wait, and certificates

/// Outlives the client while requests are under way.
class Client::Connections : public std::enable_shared_from_this<Connections> {
 public:
  Connections(asio::io_context& io, ClientOptions given) : options(std::move(given)), io_(io), timer_(io) {}

  /// Begins the exchange, or lets it wait until another one leaves.
  void enter(const std::shared_ptr<Exchange>& exchange);
  void leave();

  /// One that has been used before; nullptr: there is none.
  std::unique_ptr<Stream> take(const Url& server) {
    // A change of certificates ends what is kept.
    if (server.tls && !certificates()) return nullptr;
    const std::string origin = server.origin();
    while (true) {
      const auto last =
          std::find_if(kept_.rbegin(), kept_.rend(), [&](const Kept& one) { return one.origin == origin; });
      if (last == kept_.rend()) return nullptr;
      std::unique_ptr<Stream> stream = std::move(last->stream);
      kept_.erase(std::next(last).base());
      if (is_silent(*stream)) return stream;
    }
  }

  void keep(const Url& server, std::unique_ptr<Stream> stream) {
    if (options.kept_max == 0) return;
    if (kept_.size() >= options.kept_max) kept_.erase(kept_.begin());
    kept_.push_back({server.origin(), std::move(stream), Clock::now()});
    if (kept_.size() == 1) close_old_ones_later();
  }

  void close() {
    options.kept_max = 0;
    kept_.clear();
    timer_.cancel();
  }

  /// Of now: who is no longer trusted is not asked by an old connection either.
  Result<std::shared_ptr<const tls::Context>> certificates() {
    if (context_ && !stamps_.changed()) return context_;
    context_.reset();
    kept_.clear();
    stamps_.take(tls::files_of(options.tls));
    auto loaded = tls::Context::load(options.tls);
    if (!loaded) return tl::unexpected(loaded.error());
    context_ = std::move(loaded->context);
    return context_;
  }

  asio::io_context& io() const { return io_; }

  ClientOptions options;

 private:
  using Clock = std::chrono::steady_clock;
  struct Kept {
    std::string origin;
    std::unique_ptr<Stream> stream;
    Clock::time_point since;
  };

  /// Whether nothing has come since the last answer, neither the end nor what nobody has asked for.
  static bool is_silent(Stream& stream) {
    char byte = 0;
    const int socket = stream.next_layer().socket().native_handle();
    return ::recv(socket, &byte, 1, MSG_PEEK | MSG_DONTWAIT) < 0 && errno == EAGAIN;
  }

  void close_old_ones_later() {
    timer_.expires_at(kept_.front().since + options.kept_for);
    timer_.async_wait([weak = weak_from_this()](error_code error) {
      const auto self = weak.lock();
      if (error || !self) return;
      const Clock::time_point old = Clock::now() - self->options.kept_for;
      std::erase_if(self->kept_, [old](const Kept& one) { return one.since <= old; });
      if (!self->kept_.empty()) self->close_old_ones_later();
    });
  }

  asio::io_context& io_;
  asio::steady_timer timer_;
  std::size_t exchanges_ = 0;
  std::deque<std::shared_ptr<Exchange>> waiting_;
  std::vector<Kept> kept_;  ///< the oldest first
  std::shared_ptr<const tls::Context> context_;
  tls::FileStamps stamps_;
};

// ---------------------------------------------------------------- one request and its answer

/// Keeps itself alive until it is done. Its steps: resolve, connect, TLS, send, receive; a kept connection
/// begins with the fourth.
class Client::Exchange : public std::enable_shared_from_this<Exchange> {
 public:
  /// `line`: of follow(); empty: the answer is wanted as a whole.
  Exchange(std::shared_ptr<Connections> connections, Url server, Request request, Duration wait, Line line,
           Answered answered)
      : connections_(std::move(connections)),
        server_(std::move(server)),
        wait_(wait),
        line_(std::move(line)),
        answered_(std::move(answered)),
        limit_(connections_->io()),
        resolver_(connections_->io()),
        socket_(connections_->io()) {
    const std::string target = server_.path + request.target;
    message_.method_string(request.method);
    message_.target(target.empty() ? "/" : target);
    message_.version(11);
    message_.set(bhttp::field::host, server_.authority());
    message_.set(bhttp::field::user_agent, "MeshMQ");
    for (const auto& [name, value] : request.headers) message_.set(name, value);
    message_.body() = std::move(request.body);
    message_.prepare_payload();
  }

  void start() {
    limit_time(connections_->options.timeout);
    connections_->enter(shared_from_this());
  }
  /// It has a connection's place until it is done.
  void begin() {
    has_place_ = true;
    stream_ = connections_->take(server_);
    is_reused_ = stream_ != nullptr;
    is_reused_ ? send() : resolve();
  }

  void cancel() {
    answered_ = nullptr;
    close();
  }
  bool is_done() const { return answered_ == nullptr; }

 private:
  void limit_time(Duration time) {
    limit_.expires_after(time);
    limit_.async_wait([self = shared_from_this()](error_code error) {
      // It may have been set anew since it went off.
      if (!error && self->limit_.expiry() <= std::chrono::steady_clock::now())
        self->fail_with(asio::error::timed_out);
    });
  }

  void resolve() {
    step_ = "resolve";
    resolver_.async_resolve(server_.host, server_.port,
                            [self = shared_from_this()](error_code error, const auto& found) {
                              if (error) return self->fail_with(error);
                              for (const auto& entry : found) self->addresses_.push_back(entry.endpoint());
                              self->step_ = "connect";
                              self->connect(0);
                            });
  }

  /// One address that is silent leaves time for the others.
  void connect(std::size_t index) {
    if (is_done()) return;
    socket_.close();
    const ClientOptions& options = connections_->options;
    socket_.expires_after(options.connect_timeout.value_or(options.timeout) /
                          static_cast<int>(addresses_.size()));
    socket_.async_connect(addresses_[index], [self = shared_from_this(), index](error_code error) {
      if (error && index + 1 < self->addresses_.size()) return self->connect(index + 1);
      if (error) return self->fail_with(error);
      self->secure();
    });
  }

  void secure() {
    if (is_done()) return;
    error_code ignored;
    socket_.socket().set_option(tcp::no_delay(true), ignored);
    if (!server_.tls) {
      stream_ = std::make_unique<Stream>(socket_.release_socket());
      return send();
    }
    step_ = "TLS";
    const auto context = connections_->certificates();
    if (!context) return finish(tl::unexpected(context.error()));
    tls::SslPtr ssl = (*context)->make_ssl(connections_->options.tls_name.value_or(server_.host));
    if (!ssl) return fail_with(asio::error::no_memory);
    stream_ = std::make_unique<Stream>(socket_.release_socket(), TlsSession{ssl.release(), *context});
    stream_->shake_hands(boost::beast::role_type::client,
                         Continuation([self = shared_from_this()](error_code error) {
                           if (error) return self->fail_with(error);
                           self->send();
                         }));
  }

  void send() {
    if (is_done()) return;
    step_ = "send";
    bhttp::async_write(*stream_, message_,
                       Continuation([self = shared_from_this()](error_code error, std::size_t) {
                         if (error) return self->lose(error);
                         self->step_ = "receive";
                         self->receive();
                       }));
  }

  void receive() {
    parser_.emplace();
    parser_->eager(true);
    parser_->skip(message_.method() == bhttp::verb::head);
    if (line_) {
      parser_->body_limit(boost::none);
    } else {
      parser_->body_limit(connections_->options.body_bytes_max);
    }
    read_more();
  }

  /// Beast's own reading keeps a chunk to itself until the next one has begun: lines would come late.
  void read_more() {
    if (is_done()) return;
    stream_->async_read_some(buffer_.prepare(read_bytes),
                             [self = shared_from_this()](error_code error, std::size_t bytes) {
                               self->buffer_.commit(bytes);
                               self->parse(error);
                               if (error) return self->lose(error);
                               self->hear();
                             });
  }

  /// `error`: of the stream, and then of what it brought.
  void parse(error_code& error) {
    // Beast would take an end without a single byte for an empty answer with status 200.
    if (error == asio::error::eof && parser_->is_header_done()) {
      error = {};
      return parser_->put_eof(error);
    }
    while (!error && buffer_.size() > 0 && !parser_->is_done()) {
      buffer_.consume(parser_->put(buffer_.data(), error));
    }
    if (error == bhttp::error::need_more) error = {};
  }

  void hear() {
    if (is_done()) return;
    if (line_ && parser_->is_header_done()) {
      const bool follows = parser_->get().result() == bhttp::status::ok;
      if (follows && !std::exchange(has_begun_, true)) limit_time(wait_);
      if (follows) tell_lines(parser_->get().body());
      if (parser_->get().body().size() > (follows ? line_bytes_max : connections_->options.body_bytes_max))
        return fail_with(bhttp::error::body_limit);
    }
    if (!parser_->is_done()) return read_more();
    if (parser_->keep_alive() && buffer_.size() == 0) connections_->keep(server_, std::move(stream_));
    finish(take_response());
  }

  void tell_lines(std::string& body) {
    std::size_t begin = 0;
    for (std::size_t end = 0; !is_done() && (end = body.find('\n', begin)) != body.npos; begin = end + 1) {
      line_(std::string_view(body).substr(begin, end - begin));
    }
    body.erase(0, begin);
  }

  Response take_response() {
    auto& message = parser_->get();
    Response response;
    response.status = message.result_int();
    response.content_type = std::string(message[bhttp::field::content_type]);
    response.headers = headers_of(message);
    response.body = std::move(message.body());
    return response;
  }

  /// The server may have closed a kept connection just now. Whatever may be done twice is sent again.
  void lose(error_code error) {
    const bool heard = parser_ && parser_->got_some();
    const bool repeatable = (message_.method() != bhttp::verb::post || connections_->options.repeats_posts) &&
                            message_.method() != bhttp::verb::patch;
    if (is_done() || heard || !repeatable || !std::exchange(is_reused_, false)) return fail_with(error);
    stream_.reset();
    buffer_.clear();
    resolve();
  }

  void fail_with(error_code error) {
    finish(fail(Errc::unreachable, fmt::format("{}: {}: {}", server_.origin(), step_, error.message())));
  }

  void finish(const Result<Response>& result) {
    close();
    if (const Answered answered = std::exchange(answered_, nullptr)) answered(result);
  }

  void close() {
    limit_.cancel();
    resolver_.cancel();
    socket_.close();
    if (stream_) stream_->next_layer().close();
    if (std::exchange(has_place_, false)) connections_->leave();
  }

  const std::shared_ptr<Connections> connections_;
  const Url server_;
  const Duration wait_;
  const Line line_;
  Answered answered_;  ///< empty: all is over
  BeastRequest message_;
  asio::steady_timer limit_;
  tcp::resolver resolver_;
  std::vector<tcp::endpoint> addresses_;
  boost::beast::tcp_stream socket_;  ///< until it is connected
  std::unique_ptr<Stream> stream_;   ///< from then on
  boost::beast::flat_buffer buffer_;
  std::optional<bhttp::response_parser<bhttp::string_body>> parser_;
  const char* step_ = "wait for a connection";
  bool has_place_ = false;
  bool is_reused_ = false;
  bool has_begun_ = false;  ///< the answer that is followed
};

void Client::Connections::enter(const std::shared_ptr<Exchange>& exchange) {
  if (exchanges_ >= options.connections_max) return waiting_.push_back(exchange);
  ++exchanges_;
  exchange->begin();
}

void Client::Connections::leave() {
  --exchanges_;
  while (!waiting_.empty() && exchanges_ < options.connections_max) {
    const std::shared_ptr<Exchange> next = std::move(waiting_.front());
    waiting_.pop_front();
    if (!next->is_done()) enter(next);
  }
}

// ---------------------------------------------------------------- the client

Client::Client(asio::io_context& io, ClientOptions options)
    : connections_(std::make_shared<Connections>(io, std::move(options))) {}

Client::~Client() {
  connections_->close();
}

Result<void> Client::read_certificates() {
  if (const auto read = connections_->certificates(); !read) return tl::unexpected(read.error());
  return {};
}

Cancel Client::send(const Url& server, Request request, Answered answered) {
  return follow(server, std::move(request), Duration(0), nullptr, std::move(answered));
}

Cancel Client::follow(const Url& server, Request request, Duration wait, Line line, Answered ended) {
  const auto exchange = std::make_shared<Exchange>(connections_, server, std::move(request), wait,
                                                   std::move(line), std::move(ended));
  exchange->start();
  return [weak = std::weak_ptr<Exchange>(exchange)] {
    if (const auto still = weak.lock()) still->cancel();
  };
}

}  // namespace meshmq::http
