// Evenly paced unary gRPC calls on nghttp2 and nothing else: the baseline of exhook.py.
//
// usage: bare_grpc PORT PATH COUNT RATE IN_FLIGHT < BODY

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <nghttp2/nghttp2.h>
#include <poll.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <iterator>
#include <string>
#include <string_view>

namespace {

void require(bool holds, const char* what) {
  if (holds) return;
  std::cerr << "bare_grpc: cannot " << what << '\n';
  std::_Exit(1);
}

nghttp2_nv header(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

class Client {
 public:
  Client(std::uint16_t port, std::string body) : body_(std::move(body)) {
    const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
    require(connect(fd_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0, "connect");
    const int on = 1;
    setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_client_new(&session_, callbacks, this);
    nghttp2_session_callbacks_del(callbacks);
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, nullptr, 0);
  }

  void call(std::string_view path) {
    const nghttp2_nv headers[] = {header(":method", "POST"),
                                  header(":scheme", "http"),
                                  header(":path", path),
                                  header(":authority", "localhost"),
                                  header("content-type", "application/grpc"),
                                  header("te", "trailers"),
                                  header("grpc-timeout", "5000m")};
    const nghttp2_data_provider provider{{.fd = 0}, read_body};
    nghttp2_submit_request(session_, nullptr, headers, std::size(headers), &provider, nullptr);
  }
  /// Sends the calls, and waits up to `seconds` (below 1) for responses.
  void exchange(double seconds) {
    std::string output;
    const std::uint8_t* bytes = nullptr;
    for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_, &bytes)) > 0;)
      output.append(bytes, bytes + size);
    require(output.empty() || write(fd_, output.data(), output.size()) == std::ssize(output), "write");
    pollfd socket{fd_, POLLIN, 0};
    const timespec timeout{0, static_cast<long>(seconds * 1e9)};
    if (ppoll(&socket, 1, &timeout, nullptr) <= 0) return;
    std::uint8_t input[65536];
    const ssize_t size = read(fd_, input, sizeof input);
    require(size > 0 && nghttp2_session_mem_recv(session_, input, static_cast<std::size_t>(size)) > 0,
            "read");
  }
  int answered() const { return answered_; }

 private:
  /// `source->fd` is the offset into the body.
  static ssize_t read_body(nghttp2_session*, std::int32_t, std::uint8_t* to, std::size_t room,
                           std::uint32_t* flags, nghttp2_data_source* source, void* self) {
    const std::string& body = static_cast<Client*>(self)->body_;
    const auto size =
        static_cast<int>(body.copy(reinterpret_cast<char*>(to), room, static_cast<std::size_t>(source->fd)));
    source->fd += size;
    if (source->fd == std::ssize(body)) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return size;
  }
  static int on_header(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name, std::size_t size,
                       const std::uint8_t* value, std::size_t, std::uint8_t, void* self) {
    if (std::string_view(reinterpret_cast<const char*>(name), size) != "grpc-status") return 0;
    require(value[0] == '0', "complete a call");
    ++static_cast<Client*>(self)->answered_;
    return 0;
  }

  const std::string body_;
  const int fd_ = ::socket(AF_INET, SOCK_STREAM, 0);
  nghttp2_session* session_ = nullptr;
  int answered_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  require(argc == 6, "run without PORT PATH COUNT RATE IN_FLIGHT");
  Client client(static_cast<std::uint16_t>(std::stoi(argv[1])),
                {std::istreambuf_iterator<char>(std::cin), {}});
  const int count = std::stoi(argv[3]);
  const double rate = std::stod(argv[4]);
  const int in_flight = std::stoi(argv[5]);
  const auto began = std::chrono::steady_clock::now();
  for (int sent = 0; client.answered() < count;) {
    const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - began;
    const auto may_send = [&] { return sent < count && sent - client.answered() < in_flight; };
    for (; may_send() && sent / rate <= elapsed.count(); ++sent) client.call(argv[2]);
    client.exchange(may_send() ? sent / rate - elapsed.count() : 0.5);
  }
}
