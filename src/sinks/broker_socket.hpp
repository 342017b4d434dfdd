#pragma once
// One connection to a remote broker or a hook server, plain or under TLS.

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "rule/actions/params.hpp"
#include "tls/options.hpp"

namespace boost::asio {
class io_context;
}

namespace meshmq::sinks {

struct BrokerTls {
  tls::Options options{};
  std::string server_name{};  ///< empty: the host of the address; `disable`: none is sent or verified
  bool verify_name = true;
  std::string psk_identity{};
  std::string psk{};
};

struct BrokerDial {
  rule::ServerAddress address{};
  std::string bind_address{};  ///< empty: any
  std::optional<BrokerTls> tls{};
  std::string peer = "the remote broker";  ///< for error messages
  bool nodelay = true;
  bool keepalive = false;
  int receive_buffer = 0;  ///< 0: the system's default
  int send_buffer = 0;
  /// Which of the host's sorted addresses is tried first, modulo their number. 0: the resolver's order
  /// applies.
  std::size_t first_address = 0;
};

/// Callbacks come from the loop, and none comes after `failed` or the end of this object.
class BrokerSocket {
 public:
  struct Callbacks {
    std::function<void()> opened{};
    std::function<void(std::string_view bytes)> received{};
    /// `partly`: the socket has not taken all bytes yet.
    std::function<void(bool partly)> sent{};
    std::function<void(const std::string& error)> failed{};
  };

  /// Begins to connect. The owner limits the time.
  BrokerSocket(boost::asio::io_context& io, BrokerDial dial, Callbacks callbacks);
  /// Bytes that write() has just taken get a moment to leave.
  ~BrokerSocket();
  BrokerSocket(const BrokerSocket&) = delete;
  BrokerSocket& operator=(const BrokerSocket&) = delete;

  /// Asks for one `received`, unless that has been done.
  void read();
  /// Takes all of `bytes`, unless the socket is not open or still writing.
  void write(std::string& bytes);

 private:
  class State;
  std::shared_ptr<State> state_;
};

}  // namespace meshmq::sinks
