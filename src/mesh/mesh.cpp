#include "mesh/mesh.hpp"

#include <fmt/format.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "erldist/frame.hpp"
#include "erldist/handshake.hpp"
#include "erldist/peer.hpp"
#include "mesh/acceptor.hpp"
#include "mesh/dial.hpp"
#include "mesh/epmd_service.hpp"
#include "mesh/link.hpp"
#include "mesh/wire.hpp"

namespace meshmq::mesh {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using cluster::LinkError;

namespace {

constexpr std::string_view control_process = "meshmq_cluster";
constexpr auto tick_interval = std::chrono::milliseconds(250);
constexpr auto easy_tick_interval = std::chrono::seconds(1);
/// A real Erlang node ticks every quarter of its own net_ticktime (60 s unless told otherwise).
constexpr Duration foreign_tick_time = std::chrono::seconds(75);
constexpr std::size_t handshakes_max = 256;
/// Callers of the loopback port are numbered above this.
constexpr Acceptor::Caller local_callers = Acceptor::Caller{1} << 63;
constexpr char tls_handshake_record = 0x16;
using CalledBack = Mesh::CalledBack;

}  // namespace

class Mesh::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(asio::io_context& io, MeshOptions options, MeshHandler& handler, Logger log)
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
  void hang_up(const std::string& node);
  void send(const std::string& node, std::string_view frame);
  void dial_forward(std::uint16_t worker, const std::string& node, ForwardDone done);
  void call_back(const std::string& node, CalledBack done);
  void rpc_answer(MeshHandler::RpcId id, std::string_view output, const erldist::Term& value);
  void rpc_refuse(MeshHandler::RpcId id, std::string_view reason);

 private:
  /// A handshake that another node began.
  struct Incoming {
    Incoming(Acceptor::Caller number, tcp::socket socket)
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
  void accept(Acceptor::Caller caller, tcp::socket socket);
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

  asio::io_context& io_;
  MeshOptions options_;
  MeshHandler& handler_;
  Logger log_;
  std::shared_ptr<Acceptor> acceptor_;
  std::shared_ptr<Acceptor> local_acceptor_;
  LocalAccess local_;
  asio::steady_timer timer_;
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

// ---------------------------------------------------------------- life

Result<void> Mesh::Impl::start() {
  if (auto result = listen(); !result) return result;
  if (options_.epmd) {
    const auto name = erldist::parse_node_name(options_.node);
    if (!name) return fail(Errc::invalid_argument, "node.name '" + options_.node + "' is not name@host");
    epmd_ = std::make_unique<EpmdService>(io_, options_, name->alive, port_, log_);
    if (auto result = epmd_->start(); !result) return result;
  }
  open(*acceptor_);
  return options_.tls ? listen_locally() : Result<void>();
}

Result<void> Mesh::Impl::listen() {
  const auto port = acceptor_->listen(listen_address(options_), options_.port_min, options_.port_max);
  if (port) port_ = *port;
  if (port) return {};
  return fail(Errc::io, fmt::format("no free port for other nodes in node.dist_listen_min..max = {}..{}: {}",
                                    options_.port_min, options_.port_max, port.error().message));
}

Result<void> Mesh::Impl::listen_locally() {
  const auto port = local_acceptor_->listen(
      listen_address({.node = "", .cookie = "", .loopback_only = true, .ipv6 = options_.ipv6}), 0, 0);
  if (!port) return fail(Errc::io, "cannot open a loopback port for meshmq_ctl: " + port.error().message);
  local_.port = *port;
  for (int i = 0; i < 4; ++i) local_.key += fmt::format("{:08x}", random_challenge());
  open(*local_acceptor_);
  return {};
}

void Mesh::Impl::open(Acceptor& acceptor) {
  acceptor.open(
      {.comes = [this](Acceptor::Caller caller, tcp::socket socket) { accept(caller, std::move(socket)); },
       .goes = [this](Acceptor::Caller caller) { make_room(caller); }});
}

void Mesh::Impl::stop() {
  stopped_ = true;
  acceptor_->close();
  local_acceptor_->close();
  timer_.cancel();
  if (epmd_) epmd_->stop();
  for (const auto& [node, link] : links_) link->close(LinkError::closed, "this node is stopping");
  for (const auto& [id, f] : foreign_) f.link->close(LinkError::closed, "this node is stopping");
  for (const auto& [caller, incoming] : incoming_) incoming->wire->close();
  links_.clear();
  foreign_.clear();
  incoming_.clear();
}

Duration Mesh::Impl::tick_pace(Now now) const {
  const auto at_ease = [&](const auto& item) { return item.second->at_ease(now); };
  const bool easy = options_.tick_time >= 8 * easy_tick_interval && incoming_.empty() &&
                    std::all_of(links_.begin(), links_.end(), at_ease);
  return easy ? easy_tick_interval : tick_interval;
}

void Mesh::Impl::arm_timer() {
  const bool alone = links_.empty() && foreign_.empty() && incoming_.empty();
  if (alone || std::exchange(ticking_, true)) return;
  // The clock's next multiple is when the thread's other timers wake it too.
  const Now from = read_now();
  const Duration pace = tick_pace(from);
  timer_.expires_at(std::chrono::steady_clock::time_point((from.mono.time_since_epoch() / pace + 1) * pace));
  timer_.async_wait([self = shared_from_this()](error_code error) {
    if (error || self->stopped_) return;
    const Now now = read_now();
    const Duration earlier = self->tick_pace(now) - tick_interval;
    for (const auto& [node, link] : std::map(self->links_)) link->tick(now, earlier);
    for (const auto& [id, f] : self->foreign_) f.link->tick(now);
    for (const auto& [caller, incoming] : std::map(self->incoming_)) {
      incoming->handshake->tick(now);
      if (incoming->handshake->failed()) self->step_handshake(incoming);
    }
    self->ticking_ = false;
    self->arm_timer();
  });
}

// ---------------------------------------------------------------- accepting

void Mesh::Impl::accept(Acceptor::Caller caller, tcp::socket socket) {
  auto incoming = std::make_shared<Incoming>(caller, std::move(socket));
  error_code ignored;
  incoming->wire->socket().set_option(tcp::no_delay(true), ignored);
  const auto endpoint = incoming->wire->socket().remote_endpoint(ignored);
  incoming->from = fmt::format("{}:{}", endpoint.address().to_string(), endpoint.port());
  incoming_[caller] = incoming;
  arm_timer();
  begin_handshake(incoming);
  if (!options_.tls || incoming->is_local()) return read_handshake(incoming);
  options_.allow_plaintext ? detect_tls(incoming) : secure(incoming);
}

void Mesh::Impl::detect_tls(const IncomingPtr& incoming) {
  incoming->wire->socket().async_receive(asio::buffer(&incoming->first_byte, 1), tcp::socket::message_peek,
                                         [self = shared_from_this(), incoming](error_code, std::size_t) {
                                           if (self->stopped_ || !self->incoming_.contains(incoming->caller))
                                             return;
                                           incoming->first_byte == tls_handshake_record
                                               ? self->secure(incoming)
                                               : self->read_handshake(incoming);
                                         });
}

void Mesh::Impl::forget(const Incoming& incoming) {
  (incoming.is_local() ? local_acceptor_ : acceptor_)->leave(incoming.caller);
  incoming_.erase(incoming.caller);
}

void Mesh::Impl::make_room(Acceptor::Caller caller) {
  const auto gone = incoming_.extract(caller);
  if (!gone) return;
  const IncomingPtr& incoming = gone.mapped();
  incoming->wire->close();
  log_.about({{}, incoming->from, {}}, LogLevel::warning,
             "Refused {}: handshake not completed while other connections were waiting", incoming->from);
}

/// Its time begins now.
void Mesh::Impl::begin_handshake(const IncomingPtr& incoming) {
  erldist::Identity self = identity(options_.node, erldist::flag::meshmq);
  if (incoming->is_local()) self = {self.name, local_.key, self.flags, self.creation};
  incoming->handshake = erldist::Handshake::accept(
      std::move(self), random_challenge(), incoming->wire->is_secure(), read_now(), options_.setup_time);
}

void Mesh::Impl::secure(const IncomingPtr& incoming) {
  incoming->wire->secure(options_.tls->accept(), [self = shared_from_this(), incoming](error_code error) {
    if (self->stopped_ || !self->incoming_.contains(incoming->caller)) return;
    if (error) return self->refused(incoming);
    self->begin_handshake(incoming);
    self->read_handshake(incoming);
  });
}

void Mesh::Impl::read_handshake(const IncomingPtr& incoming) {
  incoming->wire->read([self = shared_from_this(), incoming](error_code error, std::string_view bytes) {
    if (self->stopped_ || !self->incoming_.contains(incoming->caller)) return;
    if (error) {
      incoming->handshake->closed();
    } else {
      incoming->handshake->feed(bytes, read_now());
    }
    self->step_handshake(incoming);
  });
}

void Mesh::Impl::step_handshake(const IncomingPtr& incoming) {
  erldist::Handshake& handshake = *incoming->handshake;
  if (handshake.wants_welcome()) {
    const bool wrong_port = incoming->is_local() && (handshake.peer().flags & erldist::flag::meshmq) != 0;
    handshake.welcome(wrong_port ? erldist::Welcome::not_allowed : welcome(handshake.peer()), read_now());
  }
  incoming->output = handshake.take_output();
  if (incoming->output.empty()) {
    if (handshake.failed()) return refused(incoming);
    if (handshake.done()) return settled(incoming);
    return read_handshake(incoming);
  }
  incoming->wire->write(incoming->output, [self = shared_from_this(), incoming](error_code error) {
    if (self->stopped_ || !self->incoming_.contains(incoming->caller)) return;
    if (error) incoming->handshake->closed();
    if (incoming->handshake->failed()) return self->refused(incoming);
    if (incoming->handshake->done()) return self->settled(incoming);
    self->read_handshake(incoming);
  });
}

erldist::Welcome Mesh::Impl::welcome(const erldist::RemoteIdentity& caller) {
  if (caller.name == options_.node) {
    log_.error("Rejected a connection from a node with this node's own name '{}'", caller.name);
    return erldist::Welcome::not_allowed;
  }
  if (erldist::parse_forward_name(caller.name) || (caller.flags & erldist::flag::meshmq) == 0) {
    return erldist::Welcome::ok;
  }
  if (const auto it = links_.find(caller.name); it != links_.end()) {
    // Another start of that node is no return of the one we are linked to: there are two, or that one just
    // died.
    const bool other_start = it->second->peer().creation != caller.creation;
    return other_start && it->second->lively(read_now()) ? erldist::Welcome::duplicate
                                                         : erldist::Welcome::alive;
  }
  if (const auto it = dials_.find(caller.name); it != dials_.end()) {
    // [otp] Of two calls at once the one of the greater name goes on, but only if it has got through.
    if (options_.node > caller.name && it->second->has_reached_peer()) return erldist::Welcome::nok;
    const auto dial = it->second;
    dials_.erase(it);
    dial->cancel({LinkError::closed, ""});
    return erldist::Welcome::ok_simultaneous;
  }
  return erldist::Welcome::ok;
}

void Mesh::Impl::refused(const IncomingPtr& incoming) {
  forget(*incoming);
  incoming->wire->close();
  const LogContext whom{{}, incoming->from, {}};
  if (const std::string& why = incoming->wire->tls_error(); !why.empty())
    return log_.about(whom, LogLevel::warning, "Refused {}: TLS: {}", incoming->from, why);
  const auto error = incoming->handshake->error();
  if (error == erldist::HandshakeError::simultaneous) return;
  // Our own dial finds out why the two nodes cannot link.
  if (const std::string& node = incoming->handshake->peer().name; yielded_.erase(node) != 0) dial(node);
  log_.about(whom, LogLevel::warning, "Refused {}: {}", incoming->from, incoming->handshake->reason());
}

void Mesh::Impl::settled(const IncomingPtr& incoming) {
  forget(*incoming);
  const erldist::RemoteIdentity& peer = incoming->handshake->peer();
  std::string rest = incoming->handshake->take_rest();
  if ((peer.flags & erldist::flag::meshmq) == 0) return add_foreign(incoming->wire, peer, std::move(rest));
  if (const auto forward = erldist::parse_forward_name(peer.name)) {
    auto socket = incoming->wire->release(std::move(rest));
    if (!socket) return;
    if (const auto it = links_.find(forward->node); it != links_.end())
      socket->heard = it->second->heard_by_workers();
    return handler_.forward_accepted(forward->node, forward->worker, std::move(*socket));
  }
  add_control(incoming->wire, peer, std::move(rest));
}

// ---------------------------------------------------------------- control links

void Mesh::Impl::add_control(std::shared_ptr<Wire> wire, const erldist::RemoteIdentity& peer,
                             std::string rest) {
  const std::string node = peer.name;
  yielded_.erase(node);
  if (const auto old = links_.find(node); old != links_.end()) {
    // Replaced on the caller's word: its end of the old one is gone.
    const auto link = old->second;
    links_.erase(old);
    link->close(LinkError::closed, "replaced by a new connection");
    handler_.link_down(node, LinkError::closed, "replaced by a new connection");
  }
  auto link = std::make_shared<Link>(std::move(wire), peer, options_, options_.tick_time);
  links_[node] = link;
  arm_timer();
  senders_.insert_or_assign(
      node, erldist::BinarySender(erldist::make_pid(options_.node, 1, 0, identity("", 0).creation),
                                  control_process));
  const std::weak_ptr<Impl> weak = weak_from_this();
  const std::weak_ptr<Link> weak_link = link;
  Link::Events events;
  events.frame = [weak, node](std::string_view body) {
    if (const auto self = weak.lock()) self->control_frame(node, body);
  };
  events.down = [weak, node, weak_link](LinkError error, const std::string& detail) {
    const auto self = weak.lock();
    if (!self || self->stopped_) return;
    const auto it = self->links_.find(node);
    if (it == self->links_.end() || it->second != weak_link.lock()) return;
    self->links_.erase(it);
    self->handler_.link_down(node, error, detail);
  };
  handler_.link_up(node);
  link->start(std::move(events), std::move(rest));
}

void Mesh::Impl::control_frame(const std::string& node, std::string_view body) {
  const auto message = erldist::decode_control(body);
  const auto it = links_.find(node);
  if (it == links_.end()) return;
  if (!message) return it->second->close(LinkError::malformed, message.error().message);
  const bool ours = message->operation == erldist::Operation::reg_send && message->fields.size() == 3 &&
                    message->fields[2].is_atom(control_process);
  const auto payload = ours ? erldist::binary_of(*message) : std::nullopt;
  if (payload) handler_.link_frame(node, *payload);
}

void Mesh::Impl::dial(const std::string& node) {
  if (links_.contains(node) || dials_.contains(node) || stopped_) return;
  const std::weak_ptr<Impl> weak = weak_from_this();
  auto dial = std::make_shared<Dial>(io_, options_, identity(options_.node, erldist::flag::meshmq), node,
                                     [weak, node](tl::expected<Called, DialError> result) {
                                       const auto self = weak.lock();
                                       if (self && !self->stopped_) self->dial_done(node, std::move(result));
                                     });
  dials_[node] = dial;
  dial->start();
}

void Mesh::Impl::dial_done(const std::string& node, tl::expected<Called, DialError> result) {
  dials_.erase(node);
  if (result) {
    if ((result->peer.flags & erldist::flag::meshmq) == 0) {
      return handler_.link_down(node, LinkError::not_allowed,
                                "'" + node + "' is an Erlang node, but not a MeshMQ broker");
    }
    return add_control(std::move(result->wire), result->peer, std::move(result->rest));
  }
  if (links_.contains(node)) return;  // it called us meanwhile
  const DialError error = result.error();
  const bool simultaneous = error.detail.empty() || error.detail.find("same time") != std::string::npos;
  if (!simultaneous) return handler_.link_down(node, error.error, error.detail);
  // Both called; if the other call comes to nothing, the owner must not wait for ever.
  yielded_.insert(node);
  auto timer = std::make_shared<asio::steady_timer>(io_, options_.setup_time + std::chrono::seconds(1));
  timer->async_wait([self = shared_from_this(), node, timer](error_code) {
    if (self->stopped_ || self->yielded_.erase(node) == 0 || self->dials_.contains(node)) return;
    self->handler_.link_down(node, LinkError::timed_out,
                             "both nodes connected simultaneously and neither attempt succeeded");
  });
}

void Mesh::Impl::hang_up(const std::string& node) {
  const auto it = links_.find(node);
  if (it != links_.end()) it->second->hang_up();
}

void Mesh::Impl::send(const std::string& node, std::string_view frame) {
  const auto it = links_.find(node);
  if (it == links_.end()) return;
  senders_.at(node).append(frame, it->second->output());
  it->second->sent();
}

// ---------------------------------------------------------------- forwarding links

void Mesh::Impl::dial_forward(std::uint16_t worker, const std::string& node, ForwardDone done) {
  const std::string name = erldist::forward_name(options_.node, worker);
  auto dial = std::make_shared<Dial>(
      io_, options_, identity(name, erldist::flag::meshmq), node,
      [done = std::move(done)](tl::expected<Called, DialError> result) {
        if (!result) return done(tl::unexpected<DialError>(result.error()));
        auto socket = result->wire->release(std::move(result->rest));
        if (!socket)
          return done(tl::unexpected<DialError>(DialError{LinkError::closed, socket.error().message}));
        done(std::move(*socket));
      });
  dial->start();
}

void Mesh::Impl::call_back(const std::string& node, CalledBack done) {
  const auto link = links_.find(node);
  const std::uint32_t creation = link == links_.end() ? 0 : link->second->peer().creation;
  auto dial = std::make_shared<Dial>(
      io_, options_, identity(erldist::forward_name(options_.node, 0), erldist::flag::meshmq), node,
      [done = std::move(done), node, creation](tl::expected<Called, DialError> result) {
        if (!result) return done(result.error());
        error_code ignored;
        const auto there = result->wire->socket().remote_endpoint(ignored);
        result->wire->close();
        if (creation == 0 || result->peer.creation == creation) return done(std::nullopt);
        done(DialError{LinkError::duplicate_name,
                       fmt::format("another node named '{}' is running at {}:{}", node,
                                   there.address().to_string(), there.port())});
      });
  dial->start();
}

// ---------------------------------------------------------------- foreign nodes

void Mesh::Impl::add_foreign(std::shared_ptr<Wire> wire, const erldist::RemoteIdentity& peer,
                             std::string rest) {
  const std::uint64_t id = ++last_foreign_;
  log_.info("Erlang node '{}' connected", peer.name);
  auto link = std::make_shared<Link>(std::move(wire), peer, options_,
                                     std::max(foreign_tick_time, options_.tick_time));
  foreign_.emplace(id, Foreign{link, erldist::Services(options_.node, identity("", 0).creation), peer.name});
  arm_timer();
  const std::weak_ptr<Impl> weak = weak_from_this();
  Link::Events events;
  events.frame = [weak, id](std::string_view body) {
    if (const auto self = weak.lock()) self->foreign_frame(id, body);
  };
  events.down = [weak, id, name = peer.name](LinkError error, const std::string& detail) {
    const auto self = weak.lock();
    if (!self || self->foreign_.erase(id) == 0) return;
    const LogLevel level = error == LinkError::closed ? LogLevel::info : LogLevel::warning;
    self->log_.log(level, "Erlang node '{}' disconnected: {}", name, detail);
  };
  link->start(std::move(events), std::move(rest));
}

void Mesh::Impl::foreign_frame(std::uint64_t id, std::string_view body) {
  const auto it = foreign_.find(id);
  if (it == foreign_.end()) return;
  const auto message = erldist::decode_control(body);
  if (!message) {
    return it->second.link->close(LinkError::malformed, message.error().message);
  }
  std::vector<erldist::RpcCall> calls;
  it->second.services.handle(*message, it->second.link->output(), calls);
  it->second.link->sent();
  // A call may end the link.
  const std::string caller = it->second.name;
  for (erldist::RpcCall& call : calls) {
    call.caller = caller;
    handler_.rpc_call({id, call.id}, call);
  }
}

void Mesh::Impl::rpc_answer(MeshHandler::RpcId id, std::string_view output, const erldist::Term& value) {
  const auto it = foreign_.find(id.link);
  if (it == foreign_.end()) return;
  std::string& out = it->second.link->output();
  if (!output.empty()) it->second.services.print(id.call, output, out);
  it->second.services.answer(id.call, value, out);
  it->second.link->sent();
}

void Mesh::Impl::rpc_refuse(MeshHandler::RpcId id, std::string_view reason) {
  const auto it = foreign_.find(id.link);
  if (it == foreign_.end()) return;
  it->second.services.refuse(id.call, reason, it->second.link->output());
  it->second.link->sent();
}

// ---------------------------------------------------------------- Mesh

Mesh::Mesh(asio::io_context& io, MeshOptions options, MeshHandler& handler, Logger log)
    : impl_(std::make_shared<Impl>(io, std::move(options), handler, log)) {}
Mesh::~Mesh() {
  impl_->stop();
}
void Mesh::secure(std::shared_ptr<erldist::SecureChannels> tls) {
  impl_->secure(std::move(tls));
}
Result<void> Mesh::start() {
  return impl_->start();
}
void Mesh::stop() {
  impl_->stop();
}
std::uint16_t Mesh::port() const {
  return impl_->port();
}
const LocalAccess& Mesh::local_access() const {
  return impl_->local_access();
}
bool Mesh::serves_epmd() const {
  return impl_->serves_epmd();
}
void Mesh::dial(const std::string& node) {
  impl_->dial(node);
}
void Mesh::hang_up(const std::string& node) {
  impl_->hang_up(node);
}
void Mesh::send(const std::string& node, std::string_view frame) {
  impl_->send(node, frame);
}
void Mesh::dial_forward(std::uint16_t worker, const std::string& node, ForwardDone done) {
  impl_->dial_forward(worker, node, std::move(done));
}
void Mesh::call_back(const std::string& node, CalledBack done) {
  impl_->call_back(node, std::move(done));
}
void Mesh::rpc_answer(MeshHandler::RpcId id, std::string_view output, const erldist::Term& value) {
  impl_->rpc_answer(id, output, value);
}
void Mesh::rpc_refuse(MeshHandler::RpcId id, std::string_view reason) {
  impl_->rpc_refuse(id, reason);
}

}  // namespace meshmq::mesh
