#include "server/system/service_manager.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdlib>
#include <functional>
#include <string_view>
#include <utility>

#include "net/io/unique_fd.hpp"
#include "os/crash_handler.hpp"

namespace meshmq::server {

namespace {

/// Empty if it is not set. Nobody changes the environment while the node starts or runs.
std::string_view variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe)
  return value == nullptr ? std::string_view() : value;
}

/// The protocol of sd_notify(3), which is promised to stay. libsystemd would bring five more libraries along.
void notify(const std::string& text) {
  const std::string_view path = variable("NOTIFY_SOCKET");
  sockaddr_un address{};
  if (path.empty() || path.size() >= sizeof address.sun_path) return;
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, path.size());
  // An abstract address begins with a zero byte, which the environment cannot hold.
  if (path.front() == '@') address.sun_path[0] = '\0';
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
  const net::UniqueFd socket(::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ::sendto(socket.get(), text.data(), text.size(), MSG_NOSIGNAL, reinterpret_cast<const sockaddr*>(&address),
           size);
}

std::int64_t number_in(const char* name) {
  const std::string_view text = variable(name);
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

/// WatchdogSec= of this process; 0: no watchdog.
std::chrono::microseconds watchdog_time() {
  const bool others = !variable("WATCHDOG_PID").empty() && number_in("WATCHDOG_PID") != ::getpid();
  return std::chrono::microseconds(others ? 0 : number_in("WATCHDOG_USEC"));
}

}  // namespace

bool Pulse::goes_on(const std::vector<std::uint64_t>& turns) {
  const std::vector<std::uint64_t> last = std::exchange(last_, turns);
  stalled_.reset();
  if (last.size() != turns.size()) return true;
  for (std::size_t i = 0; i < turns.size() && !stalled_; ++i) {
    if (turns[i] == last[i]) stalled_ = i;
  }
  return !stalled_;
}

ServiceManager::ServiceManager(boost::asio::io_context& io, std::function<std::vector<std::uint64_t>()> turns,
                               Logger log)
    : turns_(std::move(turns)), log_(log), timer_(io), interval_(watchdog_time() / 2) {}

bool ServiceManager::starting(const std::string& status) {
  constexpr std::chrono::microseconds more_time = std::chrono::minutes(5);
  if (std::exchange(start_status_, status) == status) return false;
  notify(fmt::format("STATUS={}\nEXTEND_TIMEOUT_USEC={}", status, more_time.count()));
  return true;
}

void ServiceManager::ready(const std::string& status) {
  started_ = true;
  notify(fmt::format("READY=1\nSTATUS={}", status));
  if (interval_.count() > 0 && !std::exchange(armed_, true)) arm_watchdog();
}

void ServiceManager::reloading() {
  notify("RELOADING=1\nSTATUS=Reloading the configuration");
}

void ServiceManager::stopping(std::chrono::milliseconds handover_wait) {
  // The key has no upper bound, and microseconds would overflow.
  const std::chrono::microseconds time =
      std::min<std::chrono::milliseconds>(handover_wait, std::chrono::years(1)) + stop_wait;
  notify(fmt::format("STOPPING=1\nSTATUS=Handing over or saving sessions\nEXTEND_TIMEOUT_USEC={}",
                     time.count()));
}

void ServiceManager::status(const std::string& text) {
  notify("STATUS=" + text);
}

void ServiceManager::arm_watchdog() {
  timer_.expires_after(interval_);
  timer_.async_wait([this](boost::system::error_code error) {
    if (error) return;
    check_workers();
    arm_watchdog();
  });
}

/// Under light load, the thread of worker 0 serves the others too. So of several stalled workers, it is the
/// first whose own thread is stuck.
void ServiceManager::check_workers() {
  const auto before = pulse_.stalled();
  if (pulse_.goes_on(turns_())) notify("WATCHDOG=1");
  const auto stalled = pulse_.stalled();
  if (stalled == before) return;
  const std::string thread = stalled ? fmt::format("worker-{}", *stalled) : "";
  os::set_stalled_thread(thread);
  if (stalled)
    log_.error("The thread {} is stalled. Unless it recovers, the watchdog will abort the node", thread);
}

}  // namespace meshmq::server
