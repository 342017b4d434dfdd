// The floor under every broker: the system calls that a message needs, and next to nothing else. One thread
// passes each PUBLISH on, as it is, to the one subscriber of its topic. No sessions, no checks: this serves
// the loads of meshmq_bench on the loopback, and nobody else.

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace {

using namespace std::string_view_literals;

std::size_t byte_at(std::string_view bytes, std::size_t at) {
  return static_cast<unsigned char>(bytes.at(at));
}

std::string_view string_at(std::string_view bytes, std::size_t at) {
  return bytes.substr(at + 2, byte_at(bytes, at) << 8 | byte_at(bytes, at + 1));
}

class Relay {
 public:
  explicit Relay(int listener) : listener_(listener) { watch(listener); }

  void turn() {
    const int count = epoll_wait(epoll_, events_.data(), static_cast<int>(events_.size()), -1);
    if (count < 0) return;
    for (const epoll_event& event : std::span(events_).first(static_cast<std::size_t>(count)))
      event.data.fd == listener_ ? watch(accept(listener_, nullptr, nullptr)) : read_from(event.data.fd);
    for (const int fd : dirty_) {
      std::string& output = clients_[fd].output;
      send(fd, output.data(), output.size(), MSG_NOSIGNAL);
      output.clear();
    }
    dirty_.clear();
  }

 private:
  struct Client {
    std::string input;
    std::string output;
  };
  enum Type { connect = 1, publish = 3, subscribe = 8, pingreq = 12 };

  void watch(int fd) {
    clients_[fd] = {};
    epoll_event event{.events = EPOLLIN, .data = {.fd = fd}};
    epoll_ctl(epoll_, EPOLL_CTL_ADD, fd, &event);
  }

  void read_from(int fd) {
    const ssize_t size = recv(fd, buffer_.data(), buffer_.size(), 0);
    if (size <= 0) {
      close(fd);
      return;
    }
    std::string& input = clients_[fd].input.append(buffer_.data(), static_cast<std::size_t>(size));
    std::string_view rest = input;
    while (const std::size_t used = take_packet(fd, rest)) rest.remove_prefix(used);
    input.erase(0, input.size() - rest.size());
  }

  /// Returns the packet's size, or 0 if it is not whole.
  std::size_t take_packet(int fd, std::string_view bytes) {
    std::size_t length = 0;
    for (std::size_t at = 1; at < bytes.size() && at <= 4; ++at) {
      length |= (byte_at(bytes, at) & 0x7f) << 7 * (at - 1);
      if (byte_at(bytes, at) >= 0x80) continue;
      if (bytes.size() <= at + length) return 0;
      handle(fd, bytes.substr(0, at + 1 + length), bytes.substr(at + 1, length));
      return at + 1 + length;
    }
    return 0;
  }

  void handle(int fd, std::string_view packet, std::string_view body) {
    const std::size_t type = byte_at(packet, 0) >> 4;
    if (type == publish) {
      const auto found = subscribers_.find(topic_.assign(string_at(body, 0)));
      output_of(found == subscribers_.end() ? last_subscriber_ : found->second) += packet;
      const bool acknowledged = (byte_at(packet, 0) & 0x06) != 0;
      if (acknowledged) output_of(fd).append("\x40\x02").append(body.substr(2 + topic_.size(), 2));
    } else if (type == subscribe) {
      subscribers_[std::string(string_at(body, 2))] = last_subscriber_ = fd;
      output_of(fd).append("\x90\x03").append(body.substr(0, 2)) += body.back();
    } else if (type == connect) {
      output_of(fd) += "\x20\x02\0\0"sv;
    } else if (type == pingreq) {
      output_of(fd) += "\xd0\0"sv;
    }
  }

  std::string& output_of(int fd) {
    std::string& output = clients_[fd].output;
    if (output.empty()) dirty_.push_back(fd);
    return output;
  }

  int listener_;
  int epoll_ = epoll_create1(0);
  std::unordered_map<int, Client> clients_;
  std::unordered_map<std::string, int> subscribers_;
  int last_subscriber_ = -1;  ///< gets what matches no topic: that stands for a wildcard
  std::vector<int> dirty_;
  std::string topic_;
  std::array<epoll_event, 256> events_{};
  std::array<char, 65536> buffer_{};
};

}  // namespace

int main(int argc, char** argv) {
  unsigned short port = 0;
  if (argc != 2 || std::sscanf(argv[1], "%hu", &port) != 1) {
    std::fputs("usage: bare_relay PORT\n", stderr);
    return 2;
  }
  const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  const int on = 1;
  setsockopt(listener, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  if (bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      listen(listener, SOMAXCONN) != 0) {
    std::perror("bare_relay");
    return 1;
  }
  for (Relay relay(listener);;) relay.turn();
}
