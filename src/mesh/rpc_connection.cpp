#include "mesh/rpc_connection.hpp"

#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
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

Answer call_once(const RpcTarget& target, const std::string& address, std::string_view module,
                 std::string_view function, std::vector<erldist::Term> arguments, Duration wait) {
  asio::io_context io;
  const auto name = erldist::parse_node_name(target.node);
  if (!name)
    return tl::unexpected<DialError>({LinkError::unknown_host, "'" + target.node + "' is not name@host"});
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
  const std::string self = "meshmq_ctl" + std::to_string(getpid()) + "@" + name->host;
  const std::uint32_t creation = random_challenge() | 1;

  std::optional<tl::expected<erldist::Term, DialError>> result;
  const auto finish = [&](auto value) {
    if (!result) result.emplace(std::move(value));
    io.stop();
  };
  erldist::RpcClient client(self, creation);
  std::shared_ptr<Link> link;
  asio::steady_timer deadline(io, wait);
  deadline.async_wait([&](boost::system::error_code error) {
    if (!error) finish(tl::unexpected<DialError>({LinkError::timed_out, "timed out waiting for a response"}));
  });
  asio::steady_timer ticker(io);

  const auto connected = [&](tl::expected<Called, DialError> called) {
    if (!called) return finish(tl::unexpected<DialError>(called.error()));
    link = std::make_shared<Link>(std::move(called->wire), called->peer, options, tick_time);
    Link::Events events;
    events.frame = [&](std::string_view body) {
      const auto message = erldist::decode_control(body);
      if (!message) return;
      if (client.handle(*message, link->output())) return finish(client.result());
      link->sent();
    };
    events.down = [&](LinkError error, const std::string& detail) {
      finish(tl::unexpected<DialError>({error, detail}));
    };
    link->start(std::move(events), std::move(called->rest));
    link->send(client.call(module, function, std::move(arguments)));
  };
  const std::function<void(boost::system::error_code)> tick = [&](boost::system::error_code error) {
    if (error) return;
    if (link) link->tick(read_now());
    ticker.expires_after(std::chrono::seconds(1));
    ticker.async_wait(tick);
  };
  tick({});
  const erldist::Identity identity{self, target.cookie, erldist::flag::ours, creation,
                                   target.previous_cookie};
  std::make_shared<Dial>(io, options, identity, target.node, connected)->start();
  io.run();
  if (link) link->close(LinkError::closed, "done");
  return std::move(*result);
}

}  // namespace

Answer rpc_call(const RpcTarget& target, std::string_view module, std::string_view function,
                const std::vector<erldist::Term>& arguments, Duration wait) {
  if (!target.here) return call_once(target, {}, module, function, arguments, wait);
  const char* loopback = target.ipv6 ? "::1" : "127.0.0.1";
  if (target.local.port != 0) {
    const RpcTarget local{
        .node = target.node, .cookie = target.local.key, .ipv6 = target.ipv6, .port_here = target.local.port};
    Answer answer = call_once(local, loopback, module, function, arguments, wait);
    if (was_reached(answer)) return answer;
  }
  Answer here = call_once(target, loopback, module, function, arguments, wait);
  // Without a known port, the node that answers on the loopback address can be another one of this host.
  const bool may_be_another = !here && here.error().error == LinkError::tls_failed && target.port_here == 0;
  if (was_reached(here) && !may_be_another) return here;
  // Its data directory may be seen from outside of a container that has a network of its own.
  Answer elsewhere = call_once(target, {}, module, function, arguments, wait);
  const bool silent = !elsewhere && elsewhere.error().error == LinkError::timed_out;
  return may_be_another || (was_reached(elsewhere) && !silent) ? elsewhere : here;
}

}  // namespace meshmq::mesh
