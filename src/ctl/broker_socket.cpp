#include "ctl/broker_socket.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <poll.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace meshmq::ctl {

namespace {

constexpr int connect_wait_s = 10;
constexpr int connect_pause_ms = 20;
constexpr std::size_t read_bytes = 256 * 1024;

bool is_address(const std::string& host) {
  unsigned char bytes[16];
  return ::inet_pton(AF_INET, host.c_str(), bytes) == 1 || ::inet_pton(AF_INET6, host.c_str(), bytes) == 1;
}

std::string last_error() {
  const unsigned long code = ERR_peek_last_error();
  const char* text = code == 0 ? nullptr : ERR_reason_error_string(code);
  return text == nullptr ? "no connection" : text;
}

void expect_host(SSL* ssl, const std::string& host) {
  SSL_set_verify(ssl, SSL_VERIFY_PEER, nullptr);
  if (is_address(host)) {
    X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), host.c_str());
  } else {
    SSL_set1_host(ssl, host.c_str());
    SSL_set_tlsext_host_name(ssl, host.c_str());
  }
}

}  // namespace

Result<BrokerSocket> BrokerSocket::connect(const BrokerUrl& url) {
  ERR_clear_error();
  Context context(url.tls ? SSL_CTX_new(TLS_client_method()) : nullptr, SSL_CTX_free);
  if (context) SSL_CTX_set_default_verify_paths(context.get());
  Bio bio(context ? BIO_new_ssl_connect(context.get()) : BIO_new(BIO_s_connect()), BIO_free_all);
  SSL* ssl = nullptr;
  if (context) {
    BIO_get_ssl(bio.get(), &ssl);
    expect_host(ssl, url.host);
  }
  const bool ipv6 = url.host.find(':') != std::string::npos;
  BIO_set_conn_hostname(bio.get(), (ipv6 ? "[" + url.host + "]" : url.host).c_str());
  BIO_set_conn_port(bio.get(), std::to_string(url.port).c_str());
  BIO_set_nbio(bio.get(), 1);
  if (BIO_do_connect_retry(bio.get(), connect_wait_s, connect_pause_ms) != 1) {
    const long verified = ssl == nullptr ? X509_V_OK : SSL_get_verify_result(ssl);
    const std::string why = verified == X509_V_OK ? last_error() : X509_verify_cert_error_string(verified);
    return fail(Errc::unreachable, fmt::format("cannot connect to {} port {}: {}", url.host, url.port, why));
  }
  return BrokerSocket(std::move(context), std::move(bio));
}

Result<void> BrokerSocket::exchange(std::string& out, std::string& in, Duration wait) {
  using Clock = std::chrono::steady_clock;
  const auto deadline = Clock::now() + wait;
  while (true) {
    while (!out.empty()) {
      const int sent = BIO_write(bio_.get(), out.data(), static_cast<int>(std::min(out.size(), read_bytes)));
      if (sent <= 0) break;
      out.erase(0, static_cast<std::size_t>(sent));
    }
    const std::size_t before = in.size();
    in.resize(before + read_bytes);
    const int got = BIO_read(bio_.get(), in.data() + before, static_cast<int>(read_bytes));
    in.resize(before + static_cast<std::size_t>(std::max(got, 0)));
    if (got > 0) return {};
    if (!BIO_should_retry(bio_.get())) return fail(Errc::unreachable, "the broker closed the connection");
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now()).count();
    if (left <= 0) return {};
    int descriptor = -1;
    BIO_get_fd(bio_.get(), &descriptor);
    pollfd ready{.fd = descriptor, .events = POLLIN, .revents = 0};
    if (!out.empty()) ready.events |= POLLOUT;
    ::poll(&ready, 1, static_cast<int>(left));
  }
}

}  // namespace meshmq::ctl
