#pragma once
// Accepts connections on an inter-node port. Includes Asio, so it is internal to this module.

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/fair_slots.hpp"
#include "base/log.hpp"
#include "base/result.hpp"

namespace meshmq::mesh {

/// Never stops accepting: when slots or descriptors run out, it evicts a silent connection, first from the
/// address with the most of them. Peers without the cookie therefore cannot lock out operators and members.
/// Thread rule: the loop's thread.
class Acceptor : public std::enable_shared_from_this<Acceptor> {
 public:
  using Caller = std::uint64_t;
  struct Events {
    std::function<void(Caller, boost::asio::ip::tcp::socket)> comes;
    /// Called when a connection is evicted.
    std::function<void(Caller)> goes;
  };
  /// `name` is for the log. A descriptor of number `scarce_from` or above is one of the last.
  /// Callers are numbered from `last` + 1.
  Acceptor(boost::asio::io_context& io, std::string name, std::size_t places, int scarce_from, Logger log,
           Caller last = 0)
      : name_(std::move(name)),
        scarce_from_(scarce_from),
        log_(log),
        acceptor_(io),
        pause_(io),
        slots_(places),
        last_(last) {}

  /// The listening socket, which the owner binds and puts into the listening state.
  boost::asio::ip::tcp::acceptor& socket() { return acceptor_; }
  /// Listens on the first free port of the range (0..0: any) and returns it.
  Result<std::uint16_t> listen(const boost::asio::ip::address& address, std::uint16_t port_min,
                               std::uint16_t port_max);
  void open(Events events);
  void close();
  /// Frees the slot of a connection that has closed or authenticated.
  void leave(Caller caller) { slots_.leave(caller); }

 private:
  void accept();
  void admit(boost::asio::ip::tcp::socket socket);
  void accept_later(const std::string& reason);

  const std::string name_;
  const int scarce_from_;
  const Logger log_;
  boost::asio::ip::tcp::acceptor acceptor_;
  boost::asio::steady_timer pause_;
  FairSlots<Caller> slots_;
  Events events_;
  Caller last_;
  bool told_ = false;  ///< the failure to accept has been logged
};

}  // namespace meshmq::mesh
