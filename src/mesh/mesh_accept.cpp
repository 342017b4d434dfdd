// Handshakes that other nodes begin.

#include <fmt/format.h>

#include "mesh/mesh_impl.hpp"

namespace meshmq::mesh {

using boost::asio::ip::tcp;
using boost::system::error_code;
using cluster::LinkError;

namespace {

constexpr char tls_handshake_record = 0x16;

}  // namespace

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
  incoming->wire->socket().async_receive(
      boost::asio::buffer(&incoming->first_byte, 1), tcp::socket::message_peek,
      [self = shared_from_this(), incoming](error_code, std::size_t) {
        if (self->stopped_ || !self->incoming_.contains(incoming->caller)) return;
        incoming->first_byte == tls_handshake_record ? self->secure(incoming)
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

/// Starts the handshake and its timeout.
void Mesh::Impl::begin_handshake(const IncomingPtr& incoming) {
  erldist::Identity self = identity(options_.node, erldist::flag::meshmq);
  if (incoming->is_local()) self = {self.name, local_.key, self.flags, self.creation};
  incoming->handshake = erldist::Handshake::accept(
      std::move(self), random_challenge(), incoming->wire->is_secure(), read_now(), options_.setup_time);
}

void Mesh::Impl::secure(const IncomingPtr& incoming) {
  incoming->wire->secure(options_.tls->accept(), [self = shared_from_this(), incoming](error_code error) {
    if (self->stopped_ || !self->incoming_.contains(incoming->caller)) return;
    // Of two nodes that dial each other, one hangs up. A caller without TLS is recognized by what it sends.
    if (error == boost::asio::error::eof || error == boost::asio::error::connection_reset) {
      self->forget(*incoming);
      incoming->wire->close();
      return self->log_.debug("{} closed the connection during the TLS handshake", incoming->from);
    }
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

}  // namespace meshmq::mesh
