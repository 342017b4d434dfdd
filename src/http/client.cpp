#include "http/client.hpp"

#include <fmt/format.h>

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <deque>
#include <utility>

#include "http/curl_pool.hpp"
#include "http/curl_transfer.hpp"
#include "tls/context.hpp"
#include "tls/file_stamps.hpp"
#include "url/url.hpp"

namespace meshmq::http {

/// What the requests of a client share: the pool, the certificates, and the limit on concurrent requests.
class Client::Scheduler : public std::enable_shared_from_this<Scheduler> {
 public:
  Scheduler(boost::asio::io_context& io, ClientOptions options)
      : io_(io), options_(std::move(options)), idle_timer_(io) {}

  boost::asio::io_context& io() const { return io_; }
  const ClientOptions& options() const { return options_; }

  /// Begins the exchange, or queues it until another one leaves.
  void enter(const std::shared_ptr<Exchange>& exchange);
  void leave();
  /// No connection outlives its request from now on.
  void close() {
    is_closed_ = true;
    pool_.reset();
    idle_timer_.cancel();
  }

  Result<std::shared_ptr<CurlPool>> pool() {
    if (pool_) return pool_;
    auto made = CurlPool::make(io_, options_.connections_max);
    if (made && !is_closed_) pool_ = *made;
    return made;
  }
  /// Whatever has silenced one connection has probably silenced its neighbours, which would cost a timeout
  /// each. Later requests get a new pool; the old one ends with its last request.
  void retire(const std::shared_ptr<CurlPool>& suspect) {
    if (pool_ == suspect) pool_.reset();
  }

  /// A change of the files retires the pool, whose servers may no longer be trusted.
  Result<std::shared_ptr<const tls::Context>> certificates() {
    if (context_ && !stamps_.changed()) return context_;
    context_.reset();
    pool_.reset();
    stamps_.take(tls::files_of(options_.tls));
    auto loaded = tls::Context::load(options_.tls);
    if (!loaded) return tl::unexpected(loaded.error());
    context_ = std::move(loaded->context);
    return context_;
  }

 private:
  boost::asio::io_context& io_;
  const ClientOptions options_;
  boost::asio::steady_timer idle_timer_;
  std::shared_ptr<CurlPool> pool_;
  std::size_t running_ = 0;
  std::deque<std::weak_ptr<Exchange>> waiting_;
  std::shared_ptr<const tls::Context> context_;
  tls::FileStamps stamps_;
  bool is_closed_ = false;
};

/// One request from send() to its callback, with its redirects. The wait for its deadline keeps it alive.
class Client::Exchange final : public CurlPool::Listener, public std::enable_shared_from_this<Exchange> {
 public:
  /// `line` is empty unless the response is streamed.
  Exchange(std::shared_ptr<Scheduler> scheduler, Url server, Request request, Duration wait, Line line,
           Answered answered)
      : scheduler_(std::move(scheduler)),
        server_(std::move(server)),
        request_(std::move(request)),
        wait_(wait),
        line_(std::move(line)),
        answered_(std::move(answered)),
        deadline_(scheduler_->io()) {}

  void start() {
    set_deadline(scheduler_->options().timeout);
    scheduler_->enter(shared_from_this());
  }
  /// It has one of the client's places until it is done.
  void begin() {
    has_place_ = true;
    boost::asio::post(scheduler_->io(), [self = shared_from_this()] { self->transfer(); });
  }
  void cancel() {
    answered_ = nullptr;
    abandon_transfer();
    close();
  }
  bool is_done() const { return answered_ == nullptr; }

  void advanced(std::optional<CURLcode> result) override {
    if (transfer_->is_streaming()) deliver_lines();
    if (is_done() || !result) return;
    if (*result != CURLE_OK) return failed(*result);
    const std::string location = transfer_->redirect();
    if (!location.empty() && request_.method == "GET" && scheduler_->options().redirects_max > 0)
      return follow_redirect(location);
    finish(transfer_->take_response());
  }

 private:
  void set_deadline(Duration time) {
    deadline_.expires_after(time);
    deadline_.async_wait([self = shared_from_this(), time](boost::system::error_code error) {
      // It may have been set anew since it expired.
      if (error || self->deadline_.expiry() > std::chrono::steady_clock::now()) return;
      const char* const step = self->transfer_ ? self->transfer_->step() : "wait for a connection";
      const Errc code = self->failure_code();
      self->abandon_transfer();
      self->fail_with(fmt::format("{}: timed out after {} ms", step, time.count()), code);
    });
  }

  void transfer() {
    if (is_done()) return;
    transfer_.reset();
    CurlTransfer::Setup setup{scheduler_->options(), server_,         request_, nullptr,
                              is_foreign_,           line_ != nullptr};
    if (server_.tls) {
      auto context = scheduler_->certificates();
      if (!context) return finish(tl::unexpected(context.error()));
      setup.tls = std::move(*context);
    }
    auto pool = scheduler_->pool();
    if (!pool) return fail_with(pool.error().message);
    transfer_ = std::make_unique<CurlTransfer>(std::move(*pool));
    if (const auto started = transfer_->start(setup, weak_from_this()); !started)
      fail_with(started.error().message);
  }

  void deliver_lines() {
    if (!std::exchange(is_streaming_, true)) set_deadline(wait_);
    const std::string lines = transfer_->take_lines();
    for (std::size_t begin = 0; begin < lines.size() && !is_done();) {
      const std::size_t end = lines.find('\n', begin);
      line_(std::string_view(lines).substr(begin, end - begin));
      begin = end + 1;
    }
  }

  void follow_redirect(const std::string& location) {
    const int limit = scheduler_->options().redirects_max;
    if (++redirects_ > limit) return fail_with(fmt::format("more than {} redirects", limit));
    auto next = Url::parse(location);
    if (!next) return fail_with("redirect refused: " + next.error().message);
    if (server_.tls && !next->tls) return fail_with("redirect refused: it leads from https to http");
    // libcurl resolves a relative location against the name in the certificate.
    if (server_.tls && !is_foreign_ && next->host == scheduler_->options().tls_name)
      next->host = server_.host;
    if (next->origin() != server_.origin()) {
      is_foreign_ = true;
      std::erase_if(request_.headers, [](const auto& header) { return header.first != "accept"; });
    }
    server_ = std::move(*next);
    request_.target.clear();
    transfer();
  }

  /// libcurl gives up after five dead connections, and a pool may hold more.
  void failed(CURLcode code) {
    const bool retries = transfer_->hit_dead_connection(code) && !std::exchange(has_retried_, true);
    const std::string why = transfer_->describe(code);
    const Errc kind = failure_code();
    abandon_transfer();
    retries ? transfer() : fail_with(why, kind);
  }

  void abandon_transfer() {
    if (transfer_) scheduler_->retire(transfer_->pool());
    transfer_.reset();
  }

  /// Errc::io: the server was reached, and may have the request.
  Errc failure_code() const {
    return transfer_ && transfer_->step() == std::string_view("receive") ? Errc::io : Errc::unreachable;
  }

  void fail_with(const std::string& why, Errc code = Errc::unreachable) {
    const char* const by_proxy = scheduler_->options().proxy.empty() ? "" : " (through the proxy)";
    finish(fail(code, fmt::format("{}{}: {}", server_.origin(), by_proxy, why)));
  }

  void finish(const Result<Response>& result) {
    const Answered answered = std::exchange(answered_, nullptr);
    close();
    if (answered) answered(result);
  }

  void close() {
    deadline_.cancel();
    transfer_.reset();
    if (std::exchange(has_place_, false)) scheduler_->leave();
  }

  const std::shared_ptr<Scheduler> scheduler_;
  Url server_;
  Request request_;
  const Duration wait_;
  const Line line_;
  Answered answered_;  ///< empty once the exchange is over
  boost::asio::steady_timer deadline_;
  std::unique_ptr<CurlTransfer> transfer_;
  int redirects_ = 0;
  bool has_place_ = false;
  bool has_retried_ = false;
  bool is_foreign_ = false;
  bool is_streaming_ = false;
};

void Client::Scheduler::enter(const std::shared_ptr<Exchange>& exchange) {
  if (running_ >= options_.connections_max) return waiting_.push_back(exchange);
  ++running_;
  exchange->begin();
}

void Client::Scheduler::leave() {
  --running_;
  while (!waiting_.empty() && running_ < options_.connections_max) {
    const auto next = waiting_.front().lock();
    waiting_.pop_front();
    if (next && !next->is_done()) enter(next);
  }
  if (running_ > 0 || is_closed_) return;
  // libcurl closes old connections only when it is asked for a new one.
  idle_timer_.expires_after(options_.idle_timeout);
  idle_timer_.async_wait([weak = weak_from_this()](boost::system::error_code error) {
    const auto self = weak.lock();
    if (!error && self && self->running_ == 0) self->pool_.reset();
  });
}

Result<void> check_proxy(std::string_view proxy) {
  const auto parts = url::parse(proxy);
  if (parts && parts->scheme == "http" && parts->port && parts->path.size() <= 1) return {};
  return fail(Errc::invalid_argument, "expected http://[USER:PASSWORD@]HOST:PORT");
}

Client::Client(boost::asio::io_context& io, ClientOptions options)
    : scheduler_(std::make_shared<Scheduler>(io, std::move(options))) {}

Client::~Client() {
  scheduler_->close();
}

Result<void> Client::read_certificates() {
  if (const auto read = scheduler_->certificates(); !read) return tl::unexpected(read.error());
  return {};
}

Cancel Client::send(const Url& server, Request request, Answered answered) {
  return follow(server, std::move(request), Duration(0), nullptr, std::move(answered));
}

Cancel Client::follow(const Url& server, Request request, Duration wait, Line line, Answered ended) {
  const auto exchange = std::make_shared<Exchange>(scheduler_, server, std::move(request), wait,
                                                   std::move(line), std::move(ended));
  exchange->start();
  return [weak = std::weak_ptr<Exchange>(exchange)] {
    if (const auto alive = weak.lock()) alive->cancel();
  };
}

}  // namespace meshmq::http
