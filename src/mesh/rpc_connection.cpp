#include "mesh/rpc_connection.hpp"

#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <optional>

#include "erldist/peer.hpp"
#include "erldist/services.hpp"
#include "mesh/dial.hpp"
#include "mesh/link.hpp"

namespace meshmq::mesh {

namespace asio = boost::asio;
using cluster::LinkError;

namespace {

constexpr Duration tick_time = std::chrono::seconds(60);

using Answer = tl::expected<erldist::Term, DialError>;

/// The node itself has spoken: there is no other to try.
bool was_reached(const Answer& answer) {
  if (answer) return true;
  const LinkError error = answer.error().error;
  return error != LinkError::unreachable && error != LinkError::not_registered &&
         error != LinkError::unknown_host;
}

MeshOptions rpc_options(const RpcTarget& target, const std::string& address) {
  MeshOptions options;
  options.epmd = target.epmd;
  options.epmd_port = target.epmd_port;
  options.port_min = target.dist_port;
  options.ipv6 = target.ipv6;
  options.tls = target.tls;
  options.allow_plaintext = target.allow_plaintext;
  options.dial_address = address;
  if (!address.empty() && target.port_here != 0) {
    options.epmd = false;
    options.port_min = target.port_here;
  }
  return options;
}

/// Tries the ways to a node in turn. An empty address stands for the host in its name.
Answer call_by_any_route(
    const RpcTarget& target,
    const std::function<Answer(const RpcTarget&, const std::string& address)>& call_once) {
  if (!target.here) return call_once(target, {});
  const char* loopback = target.ipv6 ? "::1" : "127.0.0.1";
  if (target.local.port != 0) {
    const RpcTarget local{
        .node = target.node, .cookie = target.local.key, .ipv6 = target.ipv6, .port_here = target.local.port};
    Answer answer = call_once(local, loopback);
    if (was_reached(answer)) return answer;
  }
  Answer here = call_once(target, loopback);
  // Without a known port, the node that answers on the loopback address can be another one of this host.
  const bool may_be_another = !here && here.error().error == LinkError::tls_failed && target.port_here == 0;
  if (was_reached(here) && !may_be_another) return here;
  // Its data directory may be seen from outside of a container that has a network of its own.
  Answer elsewhere = call_once(target, {});
  const bool silent = !elsewhere && elsewhere.error().error == LinkError::timed_out;
  return may_be_another || (was_reached(elsewhere) && !silent) ? elsewhere : here;
}

}  // namespace

/// One socket, and an event loop that runs only during a call.
class RpcConnection::Channel {
 public:
  Channel(const RpcTarget& target, const std::string& address, const std::string& host)
      : options_(rpc_options(target, address)), self_("meshmq_ctl" + std::to_string(getpid()) + "@" + host) {
    const erldist::Identity identity{self_, target.cookie, erldist::flag::ours, creation_,
                                     target.previous_cookie};
    std::make_shared<Dial>(io_, options_, identity, target.node, std::bind_front(&Channel::connected, this))
        ->start();
  }
  ~Channel() {
    if (link_) link_->close(LinkError::closed, "done");
  }

  Answer call(std::string_view module, std::string_view function, const std::vector<erldist::Term>& arguments,
              Duration wait, const std::function<bool()>& is_cancelled) {
    std::string request = client_.call(module, function, arguments);
    for (const TimePoint deadline = read_now().mono + wait; !answer_;) {
      if (is_cancelled()) return tl::unexpected<DialError>({LinkError::closed, "cancelled"});
      if (deadline <= read_now().mono)
        return tl::unexpected<DialError>({LinkError::timed_out, "timed out waiting for a response"});
      if (link_ && !request.empty()) link_->send(std::exchange(request, {}));
      if (link_) link_->tick(read_now());
      io_.run_one_for(std::chrono::milliseconds(100));
    }
    return *std::exchange(answer_, std::nullopt);
  }

 private:
  void connected(tl::expected<Called, DialError> called) {
    if (!called) return (void)answer_.emplace(tl::unexpected(called.error()));
    link_ = std::make_shared<Link>(std::move(called->wire), called->peer, options_, tick_time);
    Link::Events events;
    events.frame = [this](std::string_view body) {
      const auto message = erldist::decode_control(body);
      if (message && client_.handle(*message, link_->output())) answer_.emplace(client_.result());
      link_->sent();
    };
    events.down = [this](LinkError error, const std::string& detail) {
      answer_.emplace(tl::unexpected<DialError>({error, detail}));
    };
    link_->start(std::move(events), std::move(called->rest));
  }

  asio::io_context io_;
  const MeshOptions options_;
  const std::string self_;
  const std::uint32_t creation_ = random_challenge() | 1;
  erldist::RpcClient client_{self_, creation_};
  std::shared_ptr<Link> link_;
  std::optional<Answer> answer_;
};

RpcConnection::RpcConnection(RpcTarget target, std::function<bool()> is_cancelled)
    : target_(std::move(target)), is_cancelled_(std::move(is_cancelled)) {}
RpcConnection::~RpcConnection() = default;

Answer RpcConnection::call(std::string_view module, std::string_view function,
                           const std::vector<erldist::Term>& arguments, Duration wait) {
  const auto name = erldist::parse_node_name(target_.node);
  if (!name)
    return tl::unexpected<DialError>({LinkError::unknown_host, "'" + target_.node + "' is not name@host"});
  const auto call_once = [&](const RpcTarget& route, const std::string& address) {
    if (!channel_) channel_ = std::make_unique<Channel>(route, address, name->host);
    Answer answer = channel_->call(module, function, arguments, wait, is_cancelled_);
    if (!answer) channel_.reset();
    return answer;
  };
  return channel_ ? call_once(target_, {}) : call_by_any_route(target_, call_once);
}

Answer rpc_call(const RpcTarget& target, std::string_view module, std::string_view function,
                const std::vector<erldist::Term>& arguments, Duration wait) {
  return RpcConnection(target).call(module, function, arguments, wait);
}

}  // namespace meshmq::mesh
