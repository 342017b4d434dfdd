#include "sinks/broker_socket.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <utility>
#include <vector>

#include "tls/ciphers.hpp"
#include "tls/context.hpp"

namespace meshmq::sinks {

namespace {

int broker_tls_index() {
  static const int index = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, nullptr);
  return index;
}

unsigned offer_psk(SSL* ssl, const char* /*hint*/, char* identity, unsigned identity_bytes_max,
                   unsigned char* psk, unsigned psk_bytes_max) {
  const auto& given = *static_cast<const BrokerTls*>(SSL_get_ex_data(ssl, broker_tls_index()));
  if (given.psk_identity.size() >= identity_bytes_max || given.psk.size() > psk_bytes_max) return 0;
  std::copy_n(given.psk_identity.c_str(), given.psk_identity.size() + 1, identity);
  std::ranges::copy(given.psk, psk);
  return static_cast<unsigned>(given.psk.size());
}

/// `given` must outlive the result.
tls::SslPtr make_broker_ssl(const tls::Context& context, BrokerTls& given, const std::string& host) {
  const std::string& name = given.server_name.empty() ? host : given.server_name;
  tls::SslPtr ssl = context.make_ssl(name == "disable" ? std::string() : name);
  if (ssl == nullptr) return ssl;
  if (!given.verify_name) {
    X509_VERIFY_PARAM_set1_host(SSL_get0_param(ssl.get()), nullptr, 0);
    X509_VERIFY_PARAM_set1_ip(SSL_get0_param(ssl.get()), nullptr, 0);
  }
  std::string protocols;
  for (const std::string& one : tls::split_names(given.options.alpn))
    protocols.append(1, static_cast<char>(one.size())).append(one);
  if (!protocols.empty()) {
    SSL_set_alpn_protos(ssl.get(), reinterpret_cast<const unsigned char*>(protocols.data()),
                        static_cast<unsigned>(protocols.size()));
  }
  if (!given.psk.empty()) {
    SSL_set_ex_data(ssl.get(), broker_tls_index(), &given);
    SSL_set_psk_client_callback(ssl.get(), offer_psk);
    // TLS 1.3 treats the key as a session without an ID context, and refuses it if the connection has one.
    SSL_set_session_id_context(ssl.get(), reinterpret_cast<const unsigned char*>(""), 0);
  }
  return ssl;
}

}  // namespace

class BrokerSocket::State : public std::enable_shared_from_this<State> {
 public:
  State(boost::asio::io_context& io, BrokerDial dial, Callbacks callbacks)
      : dial_(std::move(dial)), callbacks_(std::move(callbacks)), resolver_(io), socket_(io), timer_(io) {}

  void resolve() {
    resolver_.async_resolve(
        dial_.address.host, std::to_string(dial_.address.port), Tcp::resolver::numeric_service,
        [self = shared_from_this()](Code error, const Tcp::resolver::results_type& found) {
          if (error) return self->fail(error);
          self->set_endpoints(found);
          self->connect(self->endpoints_.begin(), boost::asio::error::host_not_found);
        });
  }

  void read() {
    if (!open_ || std::exchange(reading_, true)) return;
    auto done = [self = shared_from_this()](Code error, std::size_t size) {
      self->reading_ = false;
      if (error) return self->fail(error);
      if (!self->ended_) self->callbacks_.received({self->input_.data(), size});
    };
    const auto buffer = boost::asio::buffer(input_);
    tls_ ? tls_->async_read_some(buffer, std::move(done)) : socket_.async_read_some(buffer, std::move(done));
  }

  void write(std::string& bytes) {
    if (!open_ || !output_.empty() || bytes.empty()) return;
    output_.swap(bytes);
    write_from(0);
  }

  void close() {
    ended_ = true;
    if (output_.empty()) return close_now();
    timer_.expires_after(std::chrono::milliseconds(200));
    timer_.async_wait([self = shared_from_this()](Code) { self->close_now(); });
  }

 private:
  using Tcp = boost::asio::ip::tcp;
  using Code = boost::system::error_code;
  using Endpoint = std::vector<Tcp::endpoint>::const_iterator;

  void set_endpoints(const Tcp::resolver::results_type& found) {
    for (const auto& entry : found) endpoints_.push_back(entry.endpoint());
    if (dial_.first_address == 0 || endpoints_.empty()) return;
    // Name servers shuffle their answers.
    std::sort(endpoints_.begin(), endpoints_.end());
    const auto first = static_cast<std::ptrdiff_t>(dial_.first_address % endpoints_.size());
    std::rotate(endpoints_.begin(), endpoints_.begin() + first, endpoints_.end());
  }

  void connect(const Endpoint& endpoint, Code last_error) {
    if (ended_ || endpoint == endpoints_.end()) return fail(last_error);
    if (const Code error = open_socket(endpoint->protocol())) return connect(std::next(endpoint), error);
    // A silent address must leave time for the name's other ones.
    if (std::next(endpoint) != endpoints_.end()) {
      timer_.expires_after(std::chrono::seconds(3));
      timer_.async_wait([self = shared_from_this()](Code cancelled) {
        if (!cancelled && !self->tls_ && !self->open_) self->socket_.cancel(cancelled);
      });
    }
    socket_.async_connect(*endpoint, [self = shared_from_this(), endpoint](Code error) {
      self->timer_.cancel();
      if (error || self->ended_) return self->connect(std::next(endpoint), error);
      self->dial_.tls ? self->handshake(*self->dial_.tls) : self->opened();
    });
  }

  Code open_socket(const Tcp& protocol) {
    Code error;
    socket_.close(error);
    socket_.open(protocol, error);
    if (!error) socket_.set_option(Tcp::no_delay(dial_.nodelay), error);
    if (!error && dial_.keepalive) enable_keepalive(error);
    if (!error && dial_.receive_buffer != 0)
      socket_.set_option(Tcp::socket::receive_buffer_size(dial_.receive_buffer), error);
    if (!error && dial_.send_buffer != 0)
      socket_.set_option(Tcp::socket::send_buffer_size(dial_.send_buffer), error);
    if (error || dial_.bind_address.empty()) return error;
    const auto local = boost::asio::ip::make_address(dial_.bind_address, error);
    if (!error) socket_.bind({local, 0}, error);
    return error;
  }

  /// Firewalls forget an idle connection long before the system's default of two hours.
  void enable_keepalive(Code& error) {
    constexpr int interval_s = 30;
    for (const int option : {TCP_KEEPIDLE, TCP_KEEPINTVL})
      ::setsockopt(socket_.native_handle(), IPPROTO_TCP, option, &interval_s, sizeof interval_s);
    socket_.set_option(Tcp::socket::keep_alive(true), error);
  }

  /// The files are read for each connection, so a renewed certificate needs no restart.
  void handshake(BrokerTls& given) {
    auto loaded = tls::Context::load(given.options);
    if (!loaded) return fail(loaded.error().message);
    context_ = std::move(loaded->context);
    tls::SslPtr ssl = make_broker_ssl(*context_, given, dial_.address.host);
    if (ssl == nullptr) return fail("TLS cannot be set up for this server name");
    SSL* const handle = ssl.release();
    tls_ = std::make_unique<Tls>(socket_, handle);
    tls_->async_handshake(Tls::client, [self = shared_from_this(), handle](Code error) {
      if (!error) return self->opened();
      const long verdict =
          SSL_get_verify_mode(handle) == SSL_VERIFY_NONE ? X509_V_OK : SSL_get_verify_result(handle);
      self->fail("TLS handshake failed: " + (verdict == X509_V_OK
                                                 ? error.message()
                                                 : std::string(X509_verify_cert_error_string(verdict))));
    });
  }

  void opened() {
    if (ended_) return;
    open_ = true;
    callbacks_.opened();
  }

  void write_from(std::size_t offset) {
    auto done = [self = shared_from_this(), offset](Code error, std::size_t size) {
      if (error) return self->fail(error);
      self->written(offset + size);
    };
    const boost::asio::const_buffer buffer(output_.data() + offset, output_.size() - offset);
    tls_ ? tls_->async_write_some(buffer, std::move(done))
         : socket_.async_write_some(buffer, std::move(done));
  }

  void written(std::size_t total) {
    const bool partly = total < output_.size();
    partly ? write_from(total) : output_.clear();
    if (!ended_) return callbacks_.sent(partly);
    if (!partly) close_now();
  }

  void fail(Code error) {
    const bool closed =
        error == boost::asio::error::eof || error == boost::asio::ssl::error::stream_truncated;
    fail(closed ? dial_.peer + " closed the connection" : error.message());
  }

  void fail(const std::string& error) {
    close_now();
    if (!std::exchange(ended_, true)) callbacks_.failed(error);
  }

  void close_now() {
    open_ = false;
    Code ignored;
    resolver_.cancel();
    timer_.cancel();
    socket_.close(ignored);
  }

  using Tls = boost::asio::ssl::stream<Tcp::socket&>;

  BrokerDial dial_;
  Callbacks callbacks_;
  Tcp::resolver resolver_;
  std::vector<Tcp::endpoint> endpoints_;
  Tcp::socket socket_;
  boost::asio::steady_timer timer_;
  std::shared_ptr<const tls::Context> context_;
  std::unique_ptr<Tls> tls_;
  std::array<char, std::size_t{64} * 1024> input_{};
  std::string output_;
  bool open_ = false;
  bool reading_ = false;
  bool ended_ = false;  ///< no more callbacks
};

BrokerSocket::BrokerSocket(boost::asio::io_context& io, BrokerDial dial, Callbacks callbacks)
    : state_(std::make_shared<State>(io, std::move(dial), std::move(callbacks))) {
  state_->resolve();
}

BrokerSocket::~BrokerSocket() {
  state_->close();
}

void BrokerSocket::read() {
  state_->read();
}

void BrokerSocket::write(std::string& bytes) {
  state_->write(bytes);
}

}  // namespace meshmq::sinks
