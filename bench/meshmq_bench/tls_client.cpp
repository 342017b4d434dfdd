#include "bench/meshmq_bench/tls_client.hpp"

#include <openssl/err.h>

namespace meshmq::bench {
namespace {

constexpr std::size_t record_bytes_max = 16 * 1024;

}  // namespace

TlsClient::TlsClient(int fd, SSL* ssl) : ssl_(ssl) {
  SSL_set_fd(ssl_.get(), fd);
  SSL_set_connect_state(ssl_.get());
}

TlsClient::Outcome TlsClient::write(std::string_view& bytes) {
  while (!bytes.empty()) {
    ERR_clear_error();
    std::size_t size = 0;
    const int result = SSL_write_ex(ssl_.get(), bytes.data(), bytes.size(), &size);
    if (result != 1) return judge(result);
    bytes.remove_prefix(size);
  }
  return Outcome::done;
}

TlsClient::Outcome TlsClient::read(char* buffer, std::size_t size, std::size_t& got) {
  got = 0;
  while (size - got >= record_bytes_max) {
    ERR_clear_error();
    std::size_t more = 0;
    const int result = SSL_read_ex(ssl_.get(), buffer + got, size - got, &more);
    if (result != 1) return judge(result);
    got += more;
  }
  return Outcome::done;
}

TlsClient::Outcome TlsClient::judge(int result) const {
  switch (SSL_get_error(ssl_.get(), result)) {
    case SSL_ERROR_WANT_READ:
      return Outcome::wants_input;
    case SSL_ERROR_WANT_WRITE:
      return Outcome::wants_room;
    default:
      return Outcome::broken;
  }
}

}  // namespace meshmq::bench
