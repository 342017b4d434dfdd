#pragma once
// The state of Mesh. Includes Asio, so it is internal to this module.

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "erldist/frame.hpp"
#include "erldist/handshake.hpp"
#include "erldist/peer.hpp"
#include "mesh/acceptor.hpp"
#include "mesh/dial.hpp"
#include "mesh/epmd_service.hpp"
#include "mesh/link.hpp"
#include "mesh/wire.hpp"

namespace meshmq::mesh {

class Mesh::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(boost::asio::io_context& io, MeshOptions options, MeshHandler& handler, Logger log)
      : io_(io), options_(std::move(options)), handler_(handler), log_(log), timer_(io) {
    acceptor_ =
        std::make_shared<Acceptor>(io, "Inter-node listener", handshakes_max, options_.scarce_from, log);
    local_acceptor_ = std::make_shared<Acceptor>(io, "Local listener", handshakes_max, options_.scarce_from,
                                                 log, local_callers);
  }

  void secure(std::shared_ptr<erldist::SecureChannels> tls) { options_.tls = std::move(tls); }
  Result<void> start();
  void stop();
  std::uint16_t port() const { return port_; }
  const LocalAccess& local_access() const { return local_; }
  bool serves_epmd() const { return epmd_ != nullptr && epmd_->serving(); }

  void dial(const std::string& node);
  bool workers_respond(const std::string& node) const;
  void hang_up(const std::string& node);
  void send(const std::string& node, std::string_view frame);
  bool is_congested(const std::string& node, std::function<void()> relieved);
  void dial_forward(std::uint16_t worker, const std::string& node, ForwardDone done);
  void call_back(const std::string& node, CalledBack done);
  void rpc_answer(MeshHandler::RpcId id, std::string_view output, const erldist::Term& value);
  bool rpc_is_awaited(MeshHandler::RpcId id) const;
  std::optional<erldist::Services> rpc_detach(MeshHandler::RpcId id);
  void rpc_send(MeshHandler::RpcId id, std::string frames);
  void rpc_refuse(MeshHandler::RpcId id, std::string_view reason);

 private:
  static constexpr std::size_t handshakes_max = 256;
  /// Callers of the loopback port are numbered above this.
  static constexpr Acceptor::Caller local_callers = Acceptor::Caller{1} << 63;

  /// A handshake that another node began.
  struct Incoming {
    Incoming(Acceptor::Caller number, boost::asio::ip::tcp::socket socket)
        : caller(number), wire(std::make_shared<Wire>(std::move(socket))) {}
    const Acceptor::Caller caller;
    std::shared_ptr<Wire> wire;
    std::optional<erldist::Handshake> handshake;
    std::string from;
    std::string output;
    char first_byte = 0;

    bool is_local() const { return caller > local_callers; }
  };
  using IncomingPtr = std::shared_ptr<Incoming>;
  struct Foreign {
    std::shared_ptr<Link> link;
    erldist::Services services;
    std::string name;
  };

  Result<void> listen();
  Result<void> listen_locally();
  void open(Acceptor& acceptor);
  void forget(const Incoming& incoming);
  void detect_tls(const IncomingPtr& incoming);
  void accept(Acceptor::Caller caller, boost::asio::ip::tcp::socket socket);
  void make_room(Acceptor::Caller caller);
  void secure(const IncomingPtr& incoming);
  void begin_handshake(const IncomingPtr& incoming);
  void read_handshake(const IncomingPtr& incoming);
  void step_handshake(const IncomingPtr& incoming);
  erldist::Welcome welcome(const erldist::RemoteIdentity& caller);
  void settled(const IncomingPtr& incoming);
  void refused(const IncomingPtr& incoming);
  void add_control(std::shared_ptr<Wire> wire, const erldist::RemoteIdentity& peer, std::string rest);
  void add_foreign(std::shared_ptr<Wire> wire, const erldist::RemoteIdentity& peer, std::string rest);
  void control_frame(const std::string& node, std::string_view body);
  void foreign_frame(std::uint64_t id, std::string_view body);
  void dial_done(const std::string& node, tl::expected<Called, DialError> result);
  Duration tick_pace(Now now) const;
  void arm_timer();
  erldist::Identity identity(const std::string& name, std::uint64_t extra_flags) const {
    return {name, options_.cookie, erldist::flag::ours | extra_flags, epmd_ ? epmd_->creation() : creation_,
            options_.previous_cookie};
  }

  boost::asio::io_context& io_;
  MeshOptions options_;
  MeshHandler& handler_;
  Logger log_;
  std::shared_ptr<Acceptor> acceptor_;
  std::shared_ptr<Acceptor> local_acceptor_;
  LocalAccess local_;
  boost::asio::steady_timer timer_;
  std::unique_ptr<EpmdService> epmd_;
  std::uint16_t port_ = 0;
  bool stopped_ = false;
  bool ticking_ = false;
  std::map<std::string, std::shared_ptr<Link>> links_;
  std::map<std::string, erldist::BinarySender> senders_;
  std::map<std::string, std::shared_ptr<Dial>> dials_;
  std::set<std::string> yielded_;  ///< nodes whose simultaneous dial goes on instead of ours
  std::map<std::uint64_t, Foreign> foreign_;
  std::map<Acceptor::Caller, IncomingPtr> incoming_;
  std::uint64_t last_foreign_ = 0;
  const std::uint32_t creation_ = random_challenge() | 1;  ///< without EPMD, which gives one otherwise
};

}  // namespace meshmq::mesh
