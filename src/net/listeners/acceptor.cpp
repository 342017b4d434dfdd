#include "net/listeners/acceptor.hpp"

#include <fcntl.h>
#include <sys/socket.h>

#include <cerrno>
#include <system_error>
#include <utility>

#include "net/io/clock.hpp"
#include "net/io/socket_address.hpp"

namespace meshmq::net {

Acceptor::Acceptor(WorkerLoop& loop, UniqueFd fd, std::shared_ptr<ListenerShared> shared)
    : loop_(loop), fd_(std::move(fd)), shared_(std::move(shared)) {}

void Acceptor::start() {
  watcher_.emplace(loop_.poller(), [this](std::uint32_t, Readiness) { on_ready(); });
  wait();
}

void Acceptor::stop() {
  // Closing is not enough: the workers share the socket of a Unix domain listener.
  watcher_->watch(fd_.get(), 0, watched_, {});
  watcher_.reset();
  fd_ = UniqueFd();
}

void Acceptor::wait() {
  if (!watcher_ || watcher_->watch(fd_.get(), 0, watched_, {.read = true})) return;
  const int error = errno;
  report_failure(error, loop_.turn());
  pause(failure_pause);
}

void Acceptor::pause(Duration duration) {
  watcher_->watch(fd_.get(), 0, watched_, {});
  loop_.poller().after(duration, [self = shared_from_this()] { self->wait(); });
}

void Acceptor::on_ready() {
  const Now now = loop_.turn();
  // The share ignores the time of handshakes, or a storm of them would raise its own share.
  const auto clock_us = [this] { return monotonic_us() - loop_.connections().handshake_us(); };
  for (std::uint64_t left = share_.take(clock_us()); left > 0; --left) {
    switch (accept_one(now)) {
      case Outcome::accepted:
        break;
      case Outcome::empty:
        return;
      case Outcome::failed:
      case Outcome::no_descriptors:
        return pause(failure_pause);
      case Outcome::over_rate:
        return pause(shared_->rate.pause());
    }
  }
  share_.used_up(clock_us());
}

Acceptor::Outcome Acceptor::accept_one(Now now) {
  if (scarce_ && !has_descriptor(now)) return Outcome::no_descriptors;
  if (!shared_->rate.take(now.mono)) return Outcome::over_rate;
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  UniqueFd fd(
      ::accept4(fd_.get(), reinterpret_cast<sockaddr*>(&address), &size, SOCK_NONBLOCK | SOCK_CLOEXEC));
  if (fd) {
    scarce_ = fd.get() + 1 >= shared_->options.descriptors_max;
    std::string peername = address.ss_family == AF_UNIX ? peer_name(fd.get()) : format_address(address);
    if (allowed(address, peername)) admit(std::move(fd), std::move(peername));
    return Outcome::accepted;
  }
  const int error = errno;
  shared_->rate.give_back();
  switch (error) {
    case EAGAIN:
      return Outcome::empty;
    // The client has already disconnected, or a network error affects only this connection (accept(2)).
    case EINTR:
    case ECONNABORTED:
    case EPROTO:
    case ENETDOWN:
    case ENOPROTOOPT:
    case EHOSTDOWN:
    case ENONET:
    case EHOSTUNREACH:
    case EOPNOTSUPP:
    case ENETUNREACH:
      return Outcome::accepted;
    default:
      report_failure(error, now);
      return Outcome::failed;
  }
}

bool Acceptor::allowed(const sockaddr_storage& address, const std::string& peername) {
  const front::AccessRules& rules = shared_->options.access;
  if (rules.empty() || address.ss_family == AF_UNIX || rules.allow(raw_address(address))) return true;
  shared_->ledger->refused.fetch_add(1, std::memory_order_relaxed);
  shared_->log.about({{}, peername, {}}, LogLevel::warning, "Listener {}: {} refused by an access rule",
                     shared_->options.name, peername);
  return false;
}

void Acceptor::admit(UniqueFd fd, std::string peername) {
  const ListenerOptions& options = shared_->options;
  ListenerLedger& ledger = *shared_->ledger;
  const std::size_t connections_max = shared_->connections_max.load(std::memory_order_relaxed);
  if (ledger.connections.fetch_add(1, std::memory_order_relaxed) >= connections_max) {
    ledger.connections.fetch_sub(1, std::memory_order_relaxed);
    ledger.refused.fetch_add(1, std::memory_order_relaxed);
    shared_->log.about({{}, peername, {}}, LogLevel::warning,
                       "Listener {}: {} refused: max_connections = {} is reached", options.name, peername,
                       connections_max);
    return;
  }
  ledger.accepted.fetch_add(1, std::memory_order_relaxed);
  auto transport = options.make_stage ? std::make_unique<Transport>(options.make_stage()) : nullptr;
  loop_.connections().adopt({.fd = std::move(fd),
                             .peername = std::move(peername),
                             .unread = {},
                             .ledger = shared_->ledger,
                             .transport = std::move(transport)});
}

bool Acceptor::has_descriptor(Now now) {
  const UniqueFd next(::fcntl(fd_.get(), F_DUPFD_CLOEXEC, 0));
  const int descriptors_max = shared_->options.descriptors_max;
  scarce_ = !next || next.get() >= descriptors_max;
  if (scarce_ && may_log(now)) {
    shared_->log.error(
        "Listener {}: cannot accept clients: {} file descriptors are in use and the rest are reserved for "
        "administration and other nodes; raise the limit of open files (ulimit -n)",
        shared_->options.name, descriptors_max);
  }
  return !scarce_;
}

void Acceptor::report_failure(int error, Now now) {
  if (!may_log(now)) return;
  const char* advice =
      error == EMFILE || error == ENFILE ? "; raise the limit of open files (ulimit -n)" : "";
  shared_->log.error("Listener {}: cannot accept connections: {}{}", shared_->options.name,
                     std::generic_category().message(error), advice);
}

/// A flood of clients is no flood of lines.
bool Acceptor::may_log(Now now) {
  constexpr auto interval = std::chrono::minutes(1);
  if (now.mono < log_next_) return false;
  log_next_ = now.mono + interval;
  return true;
}

}  // namespace meshmq::net
