#include "mesh/mesh.hpp"

#include <fmt/format.h>

#include <boost/asio/post.hpp>

#include "mesh/mesh_impl.hpp"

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
using CalledBack = Mesh::CalledBack;

}  // namespace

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
  // A dial that began during the peer's handshake would replace this link, which looks like a partition.
  if (const auto late = dials_.extract(node)) late.mapped()->cancel({LinkError::closed, ""});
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

/// An idle worker ticks within three eighths of the tick time. A long tick time must not delay a failover.
bool Mesh::Impl::workers_respond(const std::string& node) const {
  const auto it = links_.find(node);
  const Duration recently = std::min<Duration>(options_.tick_time * 3 / 8, std::chrono::seconds(3));
  return it != links_.end() && read_now().mono - it->second->heard_by_workers()->get() <= recently;
}

void Mesh::Impl::hang_up(const std::string& node) {
  const auto it = links_.find(node);
  if (it != links_.end()) it->second->hang_up();
}

bool Mesh::Impl::is_congested(const std::string& node, std::function<void()> relieved) {
  const auto it = links_.find(node);
  return it != links_.end() && it->second->is_congested(std::move(relieved));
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

bool Mesh::Impl::rpc_is_awaited(MeshHandler::RpcId id) const {
  return foreign_.contains(id.link);
}

std::optional<erldist::Services> Mesh::Impl::rpc_detach(MeshHandler::RpcId id) {
  const auto it = foreign_.find(id.link);
  return it == foreign_.end() ? std::nullopt : std::optional(it->second.services.detach(id.call));
}

void Mesh::Impl::rpc_send(MeshHandler::RpcId id, std::string frames) {
  if (const auto it = foreign_.find(id.link); it != foreign_.end())
    it->second.link->send_large(std::move(frames));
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
bool Mesh::workers_respond(const std::string& node) const {
  return impl_->workers_respond(node);
}
void Mesh::hang_up(const std::string& node) {
  impl_->hang_up(node);
}
bool Mesh::is_congested(const std::string& node, std::function<void()> relieved) {
  return impl_->is_congested(node, std::move(relieved));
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
bool Mesh::rpc_is_awaited(MeshHandler::RpcId id) const {
  return impl_->rpc_is_awaited(id);
}
std::optional<erldist::Services> Mesh::rpc_detach(MeshHandler::RpcId id) {
  return impl_->rpc_detach(id);
}
void Mesh::rpc_send(MeshHandler::RpcId id, std::string frames) {
  impl_->rpc_send(id, std::move(frames));
}
void Mesh::rpc_refuse(MeshHandler::RpcId id, std::string_view reason) {
  impl_->rpc_refuse(id, reason);
}

}  // namespace meshmq::mesh
