#include "db/sockets.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>
#include <thread>

#include "os/thread.hpp"
#include "tls/context.hpp"

namespace meshmq::db {

namespace {

using AddressList = Owned<addrinfo, ::freeaddrinfo>;

tl::unexpected<Error> socket_error(int number) {
  return fail(Errc::unreachable,
              number == 0 ? "the server closed the connection" : std::generic_category().message(number));
}

Result<AddressList> address_list(const std::string& host, std::uint16_t port, int flags) {
  addrinfo hints{};
  hints.ai_flags = flags | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  const int code = ::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &first);
  if (code != 0) return fail(Errc::unreachable, ::gai_strerror(code));
  return AddressList(first);
}

Result<std::vector<std::string>> addresses_of(const std::string& host) {
  const auto list = address_list(host, 0, 0);
  if (!list) return error_of(list);
  std::vector<std::string> addresses;
  for (const addrinfo* one = list->get(); one != nullptr; one = one->ai_next) {
    char text[NI_MAXHOST];
    if (::getnameinfo(one->ai_addr, one->ai_addrlen, text, sizeof text, nullptr, 0, NI_NUMERICHOST) == 0)
      addresses.emplace_back(text);
  }
  return addresses;
}

class SocketStream final : public Stream {
 public:
  explicit SocketStream(Network& network) : network_(network) {}
  SocketStream(const SocketStream&) = delete;
  SocketStream& operator=(const SocketStream&) = delete;
  ~SocketStream() override {
    if (socket_ >= 0) ::close(socket_);
  }

  Result<void> connect(const addrinfo& address) {
    socket_ = ::socket(address.ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (socket_ < 0) return socket_error(errno);
    network_.keep_alive(socket_);
    if (::connect(socket_, address.ai_addr, address.ai_addrlen) != 0 && errno != EINPROGRESS)
      return socket_error(errno);
    if (auto ready = network_.wait(socket_, POLLOUT); !ready) return ready;
    int error = 0;
    socklen_t size = sizeof error;
    ::getsockopt(socket_, SOL_SOCKET, SO_ERROR, &error, &size);
    if (error != 0) return socket_error(error);
    return {};
  }

  Result<void> shake_hands(tls::SslPtr ssl) {
    ssl_ = std::move(ssl);
    if (!ssl_ || SSL_set_fd(ssl_.get(), socket_) != 1) return tls_error();
    if (auto done = repeat(POLLIN, [this] { return SSL_connect(ssl_.get()); }); !done) return error_of(done);
    return {};
  }

  Result<std::size_t> read(std::span<char> into) override {
    return repeat(POLLIN, [&] {
      return ssl_ ? SSL_read(ssl_.get(), into.data(), static_cast<int>(into.size()))
                  : ::recv(socket_, into.data(), into.size(), 0);
    });
  }

  Result<void> write(std::string_view bytes) override {
    while (!bytes.empty()) {
      const auto sent = repeat(POLLOUT, [&] {
        return ssl_ ? SSL_write(ssl_.get(), bytes.data(), static_cast<int>(bytes.size()))
                    : ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
      });
      if (!sent) return error_of(sent);
      bytes.remove_prefix(*sent);
    }
    return {};
  }

  int descriptor() const override { return socket_; }

 private:
  /// Calls until there is progress; without TLS a call that would block waits for `events`.
  Result<std::size_t> repeat(short events, const std::function<ssize_t()>& call) {
    while (true) {
      ERR_clear_error();
      errno = 0;
      const ssize_t count = call();
      if (count > 0) return static_cast<std::size_t>(count);
      if (ssl_) {
        const int wanted = SSL_get_error(ssl_.get(), static_cast<int>(count));
        if (wanted == SSL_ERROR_SSL) return tls_error();
        if (wanted != SSL_ERROR_WANT_READ && wanted != SSL_ERROR_WANT_WRITE) return socket_error(errno);
        events = wanted == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT;
      } else if (errno != EAGAIN && errno != EINTR) {
        return socket_error(errno);
      }
      if (auto ready = network_.wait(socket_, events); !ready) return error_of(ready);
    }
  }

  tl::unexpected<Error> tls_error() const {
    std::string text = "TLS: " + tls::take_openssl_error();
    const bool verifies = ssl_ && SSL_get_verify_mode(ssl_.get()) != SSL_VERIFY_NONE;
    if (const long verdict = verifies ? SSL_get_verify_result(ssl_.get()) : X509_V_OK; verdict != X509_V_OK)
      text += fmt::format(" ({})", X509_verify_cert_error_string(verdict));
    return fail(Errc::unreachable, text);
  }

  Network& network_;
  int socket_ = -1;
  tls::SslPtr ssl_;
};

/// Keeps a copy of the descriptor, because the library may close its own and the number be used again.
class SocketWatch {
 public:
  SocketWatch(int descriptor, Sockets limits) : socket_(::fcntl(descriptor, F_DUPFD_CLOEXEC, 0)) {
    if (socket_ < 0 || done_.descriptor() < 0) {
      ::shutdown(descriptor, SHUT_RDWR);
      return;
    }
    auto thread = os::start_thread("db-deadline", [this, own = std::move(limits)]() mutable {
      if (!own.wait(done_.descriptor(), POLLIN)) ::shutdown(socket_, SHUT_RDWR);
    });
    if (thread) {
      thread_ = std::move(*thread);
    } else {
      ::shutdown(descriptor, SHUT_RDWR);
    }
  }
  SocketWatch(const SocketWatch&) = delete;
  SocketWatch& operator=(const SocketWatch&) = delete;
  ~SocketWatch() {
    done_.raise();
    if (thread_.joinable()) thread_.join();
    if (socket_ >= 0) ::close(socket_);
  }

 private:
  const int socket_;
  const Event done_;
  std::thread thread_;
};

}  // namespace

Event::Event() : descriptor_(::eventfd(0, EFD_CLOEXEC)) {}

Event::~Event() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

void Event::raise() const {
  ::eventfd_write(descriptor_, 1);
}

Duration Sockets::time_left() const {
  return stopped_ ? Duration(0)
                  : std::max(Duration(0), std::chrono::ceil<Duration>(deadline_ - Clock::now()));
}

/// The time for the first of the candidates. Clients would give up before a long limit is over.
Duration Sockets::share(std::size_t candidates) const {
  constexpr Duration before_the_next_max = std::chrono::seconds(3);
  return candidates == 1 ? time_left()
                         : std::min(time_left() / static_cast<int>(candidates), before_the_next_max);
}

bool Sockets::poll_until(int descriptor, short events, Clock::time_point end) {
  for (auto now = Clock::now(); now < end && !stopped_; now = Clock::now()) {
    pollfd watched[] = {{descriptor, events, 0}, {stop_.descriptor(), POLLIN, 0}};
    if (::poll(watched, 2, static_cast<int>(std::chrono::ceil<Duration>(end - now).count())) <= 0) continue;
    stopped_ = watched[1].revents != 0;
    return !stopped_;
  }
  return false;
}

bool Sockets::expects_outcome() {
  // Enough to log in to a distant server, without delaying a failover for long.
  const Duration inquiry_time = std::clamp(overtime_.timeout, Duration(3000), Duration(10'000));
  if (report_overdue_) report_overdue_();
  const std::lock_guard one_at_a_time(hints().inquiry);
  Sockets side = *this;
  side.overtime_ = {};
  side.deadline_ = Clock::now() + inquiry_time;
  return overtime_.keep_waiting(side, overtime_.round++);
}

Result<void> Sockets::wait(int descriptor, short events) {
  // The response to a write that has just ended may still be in transit.
  constexpr Duration transit_time = std::chrono::seconds(1);
  if (poll_until(descriptor, events, std::max(deadline_, overtime_.until))) return {};
  while (overtime_.keep_waiting && !stopped_) {
    const bool expected = expects_outcome();
    if (poll_until(descriptor, events,
                   Clock::now() + std::max(expected ? overtime_.timeout : Duration(0), transit_time))) {
      overtime_.until = Clock::now() + overtime_.timeout;
      return {};
    }
    if (!expected) overtime_ = {};
  }
  return fail(Errc::timed_out, "timed out");
}

Result<void> Sockets::within(Duration limit, const Step& step) {
  const Clock::time_point whole = deadline_;
  Overtime suspended = std::exchange(overtime_, {});
  deadline_ = std::min(whole, Clock::now() + limit);
  auto result = step();
  deadline_ = whole;
  overtime_ = std::move(suspended);
  return result;
}

Result<void> Sockets::awaiting(Duration timeout, KeepWaiting keep_waiting, const Step& step) {
  if (stopped_) return fail(Errc::timed_out, "timed out");
  deadline_ = Clock::now() + timeout;
  overtime_ = {std::move(keep_waiting), timeout};
  auto result = step();
  overtime_ = {};
  return result;
}

Result<void> Sockets::detached(std::function<void()> call) {
  const auto done = std::make_shared<Event>();
  if (done->descriptor() < 0) return socket_error(errno);
  auto thread = os::start_thread("db-blocking", [own = std::move(call), done] {
    own();
    done->raise();
  });
  if (!thread) return error_of(thread);
  auto ended = wait(done->descriptor(), POLLIN);
  ended ? thread->join() : thread->detach();
  return ended;
}

Result<std::vector<std::string>> Sockets::resolve(const std::string& host) {
  if (address_list(host, 0, AI_NUMERICHOST)) return std::vector{host};
  const auto found = std::make_shared<Result<std::vector<std::string>>>();
  const auto done = detached([host, found] { *found = addresses_of(host); });
  if (done) return *found;
  return done.error().code == Errc::timed_out ? fail(Errc::timed_out, "DNS lookup timed out")
                                              : error_of(done);
}

Result<void> Sockets::try_addresses(const Server& server, const Attempt& attempt) {
  const auto addresses = resolve(server.host);
  if (!addresses) return error_of(addresses);
  Result<void> result = fail(Errc::unreachable, "the host name has no address");
  for (std::size_t i = 0; i < addresses->size() && !result; ++i)
    result = within(share(addresses->size() - i), [&] { return attempt(server, (*addresses)[i]); });
  return result;
}

Result<void> Sockets::first_of(std::span<const Server> servers, const Attempt& attempt) {
  std::string errors;
  for (std::size_t i = 0; i < servers.size(); ++i) {
    const auto result = within(share(servers.size() - i), [&] { return try_addresses(servers[i], attempt); });
    if (result) return {};
    errors += fmt::format("{}{}: {}", i == 0 ? "" : "; ", servers[i].text(), result.error().message);
  }
  return fail(Errc::unreachable, errors);
}

Result<std::unique_ptr<Stream>> Sockets::dial(const Server& server, const std::string& address) {
  const auto list = address_list(address, server.port, AI_NUMERICHOST);
  if (!list) return error_of(list);
  auto stream = std::make_unique<SocketStream>(*this);
  auto done = stream->connect(**list);
  if (done && tls_ != nullptr)
    done = stream->shake_hands(
        tls_->make_ssl(options_.server_name == "disable" ? "" : options_.name_of(server)));
  if (!done) return error_of(done);
  return stream;
}

std::shared_ptr<void> Sockets::watch(int descriptor) {
  return std::make_shared<SocketWatch>(descriptor, *this);
}

/// Load balancers forget idle connections without a word.
void Sockets::keep_alive(int descriptor) {
  const auto set = [descriptor](int level, int option, int value) {
    ::setsockopt(descriptor, level, option, &value, sizeof value);
  };
  set(IPPROTO_TCP, TCP_NODELAY, 1);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, 30);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 5);
  set(IPPROTO_TCP, TCP_KEEPCNT, 3);
}

}  // namespace meshmq::db
