#include "http/curl_pool.hpp"

#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <system_error>
#include <utility>
#include <vector>

namespace meshmq::http {

Result<std::shared_ptr<CurlPool>> CurlPool::make(boost::asio::io_context& io, std::size_t connections_max) {
  static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  if (initialized != CURLE_OK) return fail(Errc::io, curl_easy_strerror(initialized));
  const int epoll = ::epoll_create1(EPOLL_CLOEXEC);
  if (epoll < 0) return fail(Errc::io, std::generic_category().message(errno));
  std::shared_ptr<CurlPool> pool(new CurlPool(io, epoll, curl_multi_init()));
  CURLM* const multi = pool->multi_;
  if (multi == nullptr) return fail(Errc::io, "libcurl cannot start");
  curl_multi_setopt(multi, CURLMOPT_SOCKETFUNCTION, &on_socket);
  curl_multi_setopt(multi, CURLMOPT_SOCKETDATA, pool.get());
  curl_multi_setopt(multi, CURLMOPT_TIMERFUNCTION, &on_timer);
  curl_multi_setopt(multi, CURLMOPT_TIMERDATA, pool.get());
  curl_multi_setopt(multi, CURLMOPT_MAXCONNECTS, static_cast<long>(connections_max));
  pool->await_sockets();
  return pool;
}

CurlPool::CurlPool(boost::asio::io_context& io, int epoll, CURLM* multi)
    : epoll_(io, epoll), timer_(io), multi_(multi) {}

CurlPool::~CurlPool() {
  if (multi_ != nullptr) curl_multi_cleanup(multi_);
}

Result<void> CurlPool::add(CURL* easy, std::weak_ptr<Listener> listener) {
  curl_easy_setopt(easy, CURLOPT_OPENSOCKETFUNCTION, &open_socket);
  curl_easy_setopt(easy, CURLOPT_OPENSOCKETDATA, this);
  curl_easy_setopt(easy, CURLOPT_CLOSESOCKETFUNCTION, &close_socket);
  curl_easy_setopt(easy, CURLOPT_CLOSESOCKETDATA, this);
  listeners_[easy] = std::move(listener);
  has_new_transfers_ = true;
  const CURLMcode code = curl_multi_add_handle(multi_, easy);
  if (code != CURLM_OK) return fail(Errc::io, curl_multi_strerror(code));
  return {};
}

void CurlPool::remove(CURL* easy) {
  listeners_.erase(easy);
  news_.erase(easy);
  curl_multi_remove_handle(multi_, easy);
}

void CurlPool::await_sockets() {
  epoll_.async_wait(boost::asio::posix::descriptor_base::wait_read,
                    [weak = weak_from_this()](boost::system::error_code error) {
                      const auto self = weak.lock();
                      if (!error && self) self->serve_sockets();
                    });
}

void CurlPool::serve_sockets() {
  std::array<epoll_event, 64> ready{};
  const int count = ::epoll_wait(epoll_.native_handle(), ready.data(), static_cast<int>(ready.size()), 0);
  for (int i = 0; i < count; ++i) act(ready[static_cast<std::size_t>(i)].data.fd);
  await_sockets();
  notify();
}

void CurlPool::act(curl_socket_t socket) {
  // Any call may start the transfers that were added, which then pick their connections.
  if (std::exchange(has_new_transfers_, false)) close_talking_connections();
  int count = 0;
  // Without events libcurl polls the socket itself, so one that was replaced meanwhile does no harm.
  curl_multi_socket_action(multi_, socket, 0, &count);
  try_next_addresses();
  while (const CURLMsg* message = curl_multi_info_read(multi_, &count)) {
    if (message->msg != CURLMSG_DONE) continue;
    news_[message->easy_handle] = message->data.result;
    curl_socket_t kept = CURL_SOCKET_BAD;
    curl_easy_getinfo(message->easy_handle, CURLINFO_ACTIVESOCKET, &kept);
    if (kept != CURL_SOCKET_BAD) pooled_.insert(kept);
  }
}

/// libcurl 7.88 abandons a silent address without scheduling the attempt at the next one. Running every
/// transfer once begins that attempt.
void CurlPool::try_next_addresses() {
  int count = 0;
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  while (std::exchange(connect_abandoned_, false)) curl_multi_socket_all(multi_, &count);
#pragma GCC diagnostic pop
}

void CurlPool::notify() {
  while (!news_.empty()) {
    const auto news = news_.extract(news_.begin());
    const auto found = listeners_.find(news.key());
    if (found == listeners_.end()) continue;
    if (const auto listener = found->second.lock()) listener->advanced(news.mapped());
  }
}

/// libcurl 7.88 reuses a connection on which bytes have arrived unasked, and takes them for the next
/// response: one client would be admitted on the answer about another. Drained and shut down, the connection
/// looks closed to libcurl.
void CurlPool::close_talking_connections() {
  std::vector<pollfd> idle;
  for (const int socket : pooled_) {
    if (!watched_.contains(socket)) idle.push_back({socket, POLLIN, 0});
  }
  if (idle.empty() || ::poll(idle.data(), idle.size(), 0) <= 0) return;
  for (const pollfd& one : idle) {
    if (one.revents == 0) continue;
    ::shutdown(one.fd, SHUT_RDWR);
    std::array<char, 4096> bytes{};
    while (::recv(one.fd, bytes.data(), bytes.size(), MSG_DONTWAIT) > 0) continue;
    pooled_.erase(one.fd);
  }
}

void CurlPool::watch(int socket, std::uint32_t events) {
  watched_[socket] = events;
  epoll_event event{};
  event.events = events;
  event.data.fd = socket;
  if (::epoll_ctl(epoll_.native_handle(), EPOLL_CTL_MOD, socket, &event) == 0) return;
  // A failure costs this transfer its timeout; reporting it to libcurl would abort all others too.
  ::epoll_ctl(epoll_.native_handle(), EPOLL_CTL_ADD, socket, &event);
}

int CurlPool::on_socket(CURL*, curl_socket_t socket, int what, void* self, void*) {
  auto& pool = *static_cast<CurlPool*>(self);
  if (what == CURL_POLL_REMOVE) {
    const auto watched = pool.watched_.extract(socket);
    if (watched && watched.mapped() == EPOLLOUT) pool.connect_abandoned_ = true;
    ::epoll_ctl(pool.epoll_.native_handle(), EPOLL_CTL_DEL, socket, nullptr);
    return 0;
  }
  std::uint32_t events = 0;
  if ((what & CURL_POLL_IN) != 0) events |= EPOLLIN;
  if ((what & CURL_POLL_OUT) != 0) events |= EPOLLOUT;
  pool.watch(socket, events);
  return 0;
}

int CurlPool::on_timer(CURLM*, long milliseconds, void* self) {
  auto& pool = *static_cast<CurlPool*>(self);
  if (milliseconds < 0) {
    pool.timer_.cancel();
    return 0;
  }
  pool.timer_.expires_after(std::chrono::milliseconds(milliseconds));
  pool.timer_.async_wait([weak = pool.weak_from_this()](boost::system::error_code error) {
    const auto alive = weak.lock();
    if (error || !alive) return;
    alive->act(CURL_SOCKET_TIMEOUT);
    alive->notify();
  });
  return 0;
}

curl_socket_t CurlPool::open_socket(void* self, curlsocktype, curl_sockaddr* address) {
  auto& pool = *static_cast<CurlPool*>(self);
  const int socket = ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
  // The number of a failed attempt is reused for the next address, and libcurl sees no change to report.
  if (const auto stale = pool.watched_.find(socket); stale != pool.watched_.end())
    pool.watch(socket, stale->second);
  return socket;
}

int CurlPool::close_socket(void* self, curl_socket_t socket) {
  static_cast<CurlPool*>(self)->pooled_.erase(socket);
  return ::close(socket);
}

}  // namespace meshmq::http
