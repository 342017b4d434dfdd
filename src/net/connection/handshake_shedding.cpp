#include "net/connection/handshake_shedding.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>

namespace meshmq::net {

WaitingInput waiting_input(int socket) {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return {};
  return {Duration(info.tcpi_last_data_recv), info.tcpi_state != TCP_ESTABLISHED};
}

bool HandshakeShedding::sheds(WaitingInput input, TimePoint now) {
  // Without a backlog, even a closed connection is read, so that a failed handshake is logged.
  constexpr Duration backlog_age = std::chrono::milliseconds(250);
  constexpr int departure_weight = 4;
  constexpr int departures_max = 8 * departure_weight;
  if (input.age >= backlog_age && input.peer_closed) {
    departures_ = std::min(departures_ + departure_weight, departures_max);
    if (departures_ == departures_max) {
      age_max_ = std::max(input.age * 3 / 4, backlog_age);
      age_max_expires_ = now + age_max_;
    }
    return true;
  }
  if (now < age_max_expires_ && input.age > age_max_) return true;
  departures_ = std::max(departures_ - 1, 0);
  return false;
}

}  // namespace meshmq::net
