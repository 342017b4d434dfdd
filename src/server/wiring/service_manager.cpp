#include "server/wiring/service_manager.hpp"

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
  if (last.size() != turns.size()) return true;
  return std::equal(turns.begin(), turns.end(), last.begin(), std::not_equal_to<>());
}

ServiceManager::ServiceManager(boost::asio::io_context& io, std::function<std::vector<std::uint64_t>()> turns)
    : turns_(std::move(turns)), timer_(io), interval_(watchdog_time() / 2) {}

void ServiceManager::ready(const std::string& status) {
  notify(fmt::format("READY=1\nSTATUS={}", status));
  if (interval_.count() > 0 && !std::exchange(armed_, true)) arm_watchdog();
}

void ServiceManager::reloading() {
  notify("RELOADING=1\nSTATUS=Reloading the configuration");
}

void ServiceManager::stopping() {
  notify("STOPPING=1\nSTATUS=Handing over or saving sessions");
}

void ServiceManager::status(const std::string& text) {
  notify("STATUS=" + text);
}

void ServiceManager::arm_watchdog() {
  timer_.expires_after(interval_);
  timer_.async_wait([this](boost::system::error_code error) {
    if (error) return;
    if (pulse_.goes_on(turns_())) notify("WATCHDOG=1");
    arm_watchdog();
  });
}

}  // namespace meshmq::server
