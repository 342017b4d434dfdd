#include "mesh/dial.hpp"

#include <fmt/format.h>
#include <sys/random.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <chrono>
#include <utility>

#include "base/assert.hpp"
#include "erldist/epmd.hpp"
#include "erldist/peer.hpp"

namespace meshmq::mesh {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using cluster::LinkError;

Now read_now() {
  const auto mono = std::chrono::steady_clock::now().time_since_epoch();
  const auto wall = std::chrono::system_clock::now().time_since_epoch();
  return {TimePoint(std::chrono::duration_cast<Duration>(mono)),
          std::chrono::duration_cast<Duration>(wall).count()};
}

std::uint32_t random_challenge() {
  std::uint32_t value = 0;
  const ssize_t got = getrandom(&value, sizeof value, 0);
  MESHMQ_ASSERT(got == static_cast<ssize_t>(sizeof value), "the kernel has no randomness");
  return value;
}

asio::ip::address listen_address(const MeshOptions& options) {
  using asio::ip::address_v4;
  using asio::ip::address_v6;
  if (options.ipv6) return options.loopback_only ? address_v6::loopback() : address_v6::any();
  if (!options.loopback_only) return address_v4::any();
  error_code error;
  const address_v4 named = asio::ip::make_address_v4(options.node.substr(options.node.find('@') + 1), error);
  return error ? address_v4::loopback() : named;
}

LinkError to_link_error(erldist::HandshakeError error) {
  switch (error) {
    case erldist::HandshakeError::cookie_refused:
      return LinkError::cookie_refused;
    case erldist::HandshakeError::speaks_tls:
      return LinkError::tls_failed;
    case erldist::HandshakeError::duplicate:
      return LinkError::duplicate_name;
    case erldist::HandshakeError::not_allowed:
      return LinkError::not_allowed;
    case erldist::HandshakeError::timed_out:
      return LinkError::timed_out;
    case erldist::HandshakeError::wrong_name:
      return LinkError::not_registered;
    case erldist::HandshakeError::none:
    case erldist::HandshakeError::malformed:
    case erldist::HandshakeError::simultaneous:
      return LinkError::malformed;
  }
  return LinkError::malformed;
}

Dial::Dial(asio::io_context& io, const MeshOptions& options, erldist::Identity self, std::string node,
           CallDone done)
    : io_(io),
      options_(options),
      self_(std::move(self)),
      node_(std::move(node)),
      done_(std::move(done)),
      resolver_(io),
      wire_(std::make_shared<Wire>(tcp::socket(io))),
      timer_(io) {}

void Dial::start() {
  const auto parts = erldist::parse_node_name(node_);
  if (!parts)
    return fail(LinkError::unknown_host, "'" + node_ + "' is not a valid node name; expected name@host");
  error_code error;
  const std::string& host = options_.dial_address.empty() ? parts->host : options_.dial_address;
  current_.address = asio::ip::make_address(host, error);
  if (error) return resolve(host);
  ask_epmd();
}

void Dial::arm(std::string what) {
  timer_.expires_after(current_.brief ? std::min(brief_time, options_.setup_time) : options_.setup_time);
  timer_.async_wait([self = shared_from_this(), turn = turn_, what = std::move(what)](error_code error) {
    if (!error && !self->is_over(turn)) self->fail(LinkError::timed_out, what);
  });
}

std::string Dial::where(std::uint16_t port) const {
  return fmt::format("{}:{}", current_.address.to_string(), port);
}

void Dial::resolve(const std::string& host) {
  arm("resolving '" + host + "' timed out");
  const auto protocol = options_.ipv6 ? tcp::v6() : tcp::v4();
  resolver_.async_resolve(protocol, host, "",
                          [self = shared_from_this(), host](error_code error, const Endpoints& found) {
                            if (!self->done_) return;
                            if (error || found.empty())
                              return self->fail(LinkError::unknown_host, "cannot resolve '" + host + "'");
                            self->watch_name(host);
                            self->try_addresses(found);
                          });
}

void Dial::watch_name(const std::string& host) {
  lookup_timer_.expires_after(lookup_interval);
  lookup_timer_.async_wait([self = shared_from_this(), host](error_code cancelled) {
    if (cancelled || !self->done_ || self->connected_) return;
    self->resolver_.async_resolve(
        self->options_.ipv6 ? tcp::v6() : tcp::v4(), host, "",
        [self, host](error_code, const Endpoints& found) { self->follow_name(host, found); });
  });
}

/// Only one change is followed, so that the attempt ends.
void Dial::follow_name(const std::string& host, const Endpoints& found) {
  if (!done_ || connected_ || found.empty()) return;
  const auto is_current = [this](const auto& entry) {
    return entry.endpoint().address() == current_.address;
  };
  std::any_of(found.begin(), found.end(), is_current) ? watch_name(host) : try_addresses(found);
}

void Dial::try_addresses(const Endpoints& found) {
  untried_.clear();
  for (const auto& entry : found) untried_.push_back({entry.endpoint().address(), found.size() > 1});
  try_next_address();
}

void Dial::try_next_address() {
  ++turn_;
  current_ = untried_.front();
  untried_.pop_front();
  input_.clear();
  wire_->close();
  wire_ = std::make_shared<Wire>(tcp::socket(io_));
  ask_epmd();
}

void Dial::ask_epmd() {
  if (!options_.epmd) return connect(options_.port_min);
  const std::string epmd = "EPMD at " + where(options_.epmd_port);
  arm(epmd + " is not responding");
  wire_->socket().async_connect(
      {current_.address, options_.epmd_port},
      [self = shared_from_this(), turn = turn_, epmd](error_code error) {
        if (self->is_over(turn)) return;
        if (error) return self->fail(LinkError::unreachable, epmd + ": " + error.message());
        self->output_ = erldist::epmd::encode_lookup(erldist::parse_node_name(self->node_)->alive);
        self->wire_->write(self->output_, [self](error_code) {});
        self->read_epmd();
      });
}

void Dial::read_epmd() {
  wire_->read([self = shared_from_this(), turn = turn_](error_code error, std::string_view bytes) {
    if (self->is_over(turn)) return;
    self->input_ += bytes;
    if (!error && self->input_.size() < 4096) return self->read_epmd();
    const auto found = erldist::epmd::decode_lookup(self->input_);
    self->input_.clear();
    if (found) return self->connect(found->port);
    const std::string epmd = "EPMD at " + self->where(self->options_.epmd_port);
    if (found.error().code == Errc::not_found) {
      return self->fail(LinkError::not_registered, epmd + " has no registered node '" + self->node_ + "'");
    }
    self->fail(LinkError::unreachable, epmd + ": " + found.error().message);
  });
}

void Dial::connect(std::uint16_t port) {
  port_ = port;
  wire_->close();
  wire_ = std::make_shared<Wire>(tcp::socket(io_));
  arm("connecting to " + where(port) + " timed out");
  wire_->socket().async_connect(
      {current_.address, port}, [self = shared_from_this(), turn = turn_, port](error_code error) {
        if (self->is_over(turn)) return;
        if (error) return self->fail(LinkError::unreachable, self->where(port) + ": " + error.message());
        error_code ignored;
        self->wire_->socket().set_option(tcp::no_delay(true), ignored);
        // The node is found: what it answers here, it would answer at its other addresses too.
        self->connected_ = true;
        self->untried_.clear();
        self->failures_.clear();
        self->current_.brief = false;
        self->secure();
      });
}

void Dial::reconnect() {
  ++turn_;
  handshake_.reset();
  connect(port_);
}

void Dial::secure() {
  if (!options_.tls) return shake_hands();
  arm("'" + node_ + "' at " + where(port_) + " did not complete the TLS handshake");
  wire_->secure(options_.tls->connect(erldist::parse_node_name(node_)->host),
                [self = shared_from_this()](error_code error) {
                  if (!self->done_) return;
                  if (!error) return self->shake_hands();
                  // A node without TLS hangs up; one that rejects a certificate sends an alert.
                  const bool hung_up = error == asio::error::eof || error == asio::error::connection_reset;
                  if (hung_up && self->options_.allow_plaintext) {
                    self->options_.tls.reset();
                    return self->reconnect();
                  }
                  const std::string& why = self->wire_->tls_error();
                  self->fail(LinkError::tls_failed,
                             self->where(self->port_) + ": " + (why.empty() ? error.message() : why));
                });
}

void Dial::shake_hands() {
  arm("'" + node_ + "' at " + where(port_) + " did not complete the handshake");
  handshake_ = erldist::Handshake::connect(self_, node_, random_challenge(), wire_->is_secure(), read_now(),
                                           options_.setup_time);
  step();
}

void Dial::step() {
  if (handshake_->done()) return finish(Called{wire_, handshake_->peer(), handshake_->take_rest()});
  if (handshake_->error() == erldist::HandshakeError::cookie_refused && !self_.previous_cookie.empty()) {
    self_.cookie = std::exchange(self_.previous_cookie, {});
    return reconnect();
  }
  if (handshake_->failed())
    return fail(to_link_error(handshake_->error()), where(port_) + ": " + handshake_->reason());
  output_ = handshake_->take_output();
  if (output_.empty()) return read_handshake();
  wire_->write(output_, [self = shared_from_this()](error_code error) {
    if (!self->done_) return;
    // With TLS 1.3 it is only now that the other side may have refused our certificate: it has said why.
    if (error && !self->wire_->is_secure())
      return self->fail(LinkError::closed, self->where(self->port_) + ": " + error.message());
    self->read_handshake();
  });
}

void Dial::read_handshake() {
  wire_->read([self = shared_from_this()](error_code error, std::string_view bytes) {
    if (!self->done_) return;
    if (!self->wire_->tls_error().empty())
      return self->fail(LinkError::tls_failed, self->where(self->port_) + ": " + self->wire_->tls_error());
    if (error) {
      self->handshake_->closed();
    } else {
      self->handshake_->feed(bytes, read_now());
    }
    self->step();
  });
}

void Dial::fail(LinkError error, const std::string& detail) {
  if (current_.brief && error == LinkError::timed_out) {
    untried_.push_back({current_.address, false});
  } else {
    failures_ += (failures_.empty() ? "" : "; ") + detail;
  }
  if (!untried_.empty()) return try_next_address();
  finish(tl::unexpected<DialError>(DialError{error, failures_}));
}

void Dial::finish(tl::expected<Called, DialError> result) {
  if (!done_) return;
  timer_.cancel();
  lookup_timer_.cancel();
  resolver_.cancel();
  if (!result) wire_->close();
  // Always from the loop, so that whoever starts a dial is not called back while starting it.
  auto shared = std::make_shared<tl::expected<Called, DialError>>(std::move(result));
  asio::post(io_, [done = std::exchange(done_, nullptr), shared] { done(std::move(*shared)); });
}

}  // namespace meshmq::mesh
