#pragma once
// Connecting to another node: name resolution, EPMD lookup, connect, handshake. Includes Asio, so it is
// internal to this module.

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "erldist/handshake.hpp"
#include "mesh/mesh.hpp"
#include "mesh/wire.hpp"

namespace meshmq::mesh {

Now read_now();
/// Unpredictable 32 bits.
std::uint32_t random_challenge();

/// Where the port for other nodes is bound.
boost::asio::ip::address listen_address(const MeshOptions& options);

/// The result of a successful dial.
struct Called {
  std::shared_ptr<Wire> wire;
  erldist::RemoteIdentity peer;
  std::string rest;
};
using CallDone = std::function<void(tl::expected<Called, DialError>)>;

/// One attempt; keeps itself alive until `done` was called, exactly once, from the loop. Limit:
/// MeshOptions::setup_time for each step. The addresses of a name are tried in turn, until the node's port
/// answers at one. The previous cookie and plain TCP are tried after a rejection, if the options allow them.
class Dial : public std::enable_shared_from_this<Dial> {
 public:
  Dial(boost::asio::io_context& io, const MeshOptions& options, erldist::Identity self, std::string node,
       CallDone done);
  void start();
  /// Cancels the attempt; `done` receives `reason`.
  void cancel(DialError reason) { finish(tl::unexpected<DialError>(std::move(reason))); }
  const std::string& node() const { return node_; }
  /// Whether the peer may have seen this attempt. One that has not got so far may be going to a stale
  /// address.
  bool has_reached_peer() const { return handshake_.has_value(); }

 private:
  using Endpoints = boost::asio::ip::tcp::resolver::results_type;

  struct Candidate {
    boost::asio::ip::address address;
    /// A first try among several is short, so that a silent address does not use up the time of a join. It
    /// gets the whole time when the others have failed.
    bool brief = false;
  };
  static constexpr Duration brief_time = std::chrono::seconds(1);
  static constexpr Duration lookup_interval = std::chrono::seconds(2);

  void arm(std::string what);
  void resolve(const std::string& host);
  /// Until the node is found, looks whether its name has moved away from the address that is being tried.
  void watch_name(const std::string& host);
  void follow_name(const std::string& host, const Endpoints& found);
  void try_addresses(const Endpoints& found);
  void try_next_address();
  /// Handlers of an address that was given up are still called.
  bool is_over(unsigned turn) const { return !done_ || turn != turn_; }
  void ask_epmd();
  void read_epmd();
  void connect(std::uint16_t port);
  /// Connects once more, after a change of cookie or transport.
  void reconnect();
  void secure();
  void shake_hands();
  void read_handshake();
  void step();
  void fail(cluster::LinkError error, const std::string& detail);
  void finish(tl::expected<Called, DialError> result);
  std::string where(std::uint16_t port) const;

  boost::asio::io_context& io_;
  MeshOptions options_;
  erldist::Identity self_;
  std::string node_;
  CallDone done_;
  boost::asio::ip::tcp::resolver resolver_;
  std::shared_ptr<Wire> wire_;
  boost::asio::steady_timer timer_;
  boost::asio::steady_timer lookup_timer_{io_};
  bool connected_ = false;
  Candidate current_;
  std::deque<Candidate> untried_;
  unsigned turn_ = 0;     ///< counts the addresses tried
  std::string failures_;  ///< of the addresses before this one
  std::uint16_t port_ = 0;
  std::optional<erldist::Handshake> handshake_;
  std::string output_;
  std::string input_;
};

cluster::LinkError to_link_error(erldist::HandshakeError error);

}  // namespace meshmq::mesh
