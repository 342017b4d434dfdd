#include "http/server_thread.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <future>
#include <utility>

#include "os/thread.hpp"

namespace meshmq::http {

/// Lives as long as any object of the server's thread, because sockets need their loop to close.
class LoopPair {
 public:
  explicit LoopPair(boost::asio::io_context& owner_loop) : owner(owner_loop) {}

  boost::asio::io_context& owner;
  boost::asio::io_context server{1};
  bool stopped = false;  ///< set when only the owner's thread is left
};

namespace {

/// One of the two threads.
struct LoopSide {
  std::shared_ptr<LoopPair> loops;
  bool is_server = false;

  LoopSide other() const { return {loops, !is_server}; }
  template <class Work>
  void post(Work work) const {
    if (!loops->stopped) boost::asio::post(is_server ? loops->server : loops->owner, std::move(work));
  }
  /// Any thread may hold the result. The value is destroyed on this side.
  template <class T>
  std::shared_ptr<T> confine(T value) const {
    return {new T(std::move(value)),
            [home = *this](T* held) { home.post([owned = std::unique_ptr<T>(held)] {}); }};
  }
  /// Makes a callback of this side callable from the other.
  template <class Value>
  std::function<void(Value)> remote(std::function<void(Value)> callback) const {
    return [home = *this, held = confine(std::move(callback))](Value value) {
      home.post([held, moved = std::move(value)]() mutable { (*held)(std::move(moved)); });
    };
  }
  BodyStream remote_stream(BodyStream stream) const {
    if (!stream) return nullptr;
    return [reader = other(), read = remote(std::move(stream))](BodyPiece done) {
      read(reader.remote(std::move(done)));
    };
  }
};

/// The owner's end of a WebSocket.
class RemoteSocket final : public WebSocket {
 public:
  RemoteSocket(LoopSide server, std::shared_ptr<WebSocket> socket)
      : server_(std::move(server)), socket_(server_.confine(std::move(socket))) {}

  void serve(WebSocketEvents events) override {
    const LoopSide owner = server_.other();
    server_.post([socket = socket_, owner, held = owner.confine(std::move(events))] {
      const auto text = [owner, held](std::string_view bytes) {
        owner.post([held, copy = std::string(bytes)] { held->text(copy); });
      };
      const auto closed = [owner, held] {
        owner.post([held] {
          if (held->closed) held->closed();
        });
      };
      (*socket)->serve({text, closed});
    });
  }
  void send(std::string text) override {
    server_.post(
        [socket = socket_, moved = std::move(text)]() mutable { (*socket)->send(std::move(moved)); });
  }
  void close(std::uint16_t code, std::string_view reason) override {
    server_.post([socket = socket_, code, copy = std::string(reason)] { (*socket)->close(code, copy); });
  }
  std::size_t waiting() const override { return (*socket_)->waiting(); }
  const std::string& peer() const override { return (*socket_)->peer(); }

 private:
  const LoopSide server_;
  const std::shared_ptr<std::shared_ptr<WebSocket>> socket_;
};

}  // namespace

ServerThread::ServerThread(boost::asio::io_context& owner) : loops_(std::make_shared<LoopPair>(owner)) {}

Result<std::shared_ptr<const Server>> ServerThread::listen(const ServerOptions& options, Handler handler,
                                                           Logger log) {
  if (loops_->stopped) return fail(Errc::io, "the node is stopping");
  if (!thread_.joinable()) {
    auto started = os::start_thread("http", [&io = loops_->server] {
      const auto keep_running = boost::asio::make_work_guard(io);
      io.run();
    });
    if (!started) return tl::unexpected(started.error());
    thread_ = *std::move(started);
  }
  Result<std::unique_ptr<Server>> server;
  run_and_wait([&] { server = Server::start(loops_->server, options, std::move(handler), log); });
  if (!server) return tl::unexpected(server.error());
  return std::shared_ptr<const Server>(
      server->release(), [this](const Server* released) { run_and_wait([released] { delete released; }); });
}

/// The server's thread never waits for the owner, so this cannot deadlock.
void ServerThread::run_and_wait(const std::function<void()>& work) {
  const auto task = std::make_shared<std::packaged_task<void()>>(work);
  std::future<void> finished = task->get_future();
  post([task] { (*task)(); });
  finished.get();
}

void ServerThread::post(std::function<void()> work) {
  LoopSide{loops_, true}.post(std::move(work));
}

void ServerThread::stop() {
  loops_->server.stop();
  if (thread_.joinable()) thread_.join();
  loops_->stopped = true;
  // Cancelled operations still own their connections.
  loops_->server.restart();
  loops_->server.poll();
}

void ServerThread::pass_request(Request request, Respond respond, Handler handler) const {
  const LoopSide server{loops_, true};
  request.stream = server.remote_stream(std::move(request.stream));
  Respond relay = [owner = server.other(), send = server.remote(std::move(respond))](Response response) {
    response.stream = owner.remote_stream(std::move(response.stream));
    send(std::move(response));
  };
  server.other().post([call = std::bind_front(std::move(handler), std::move(request),
                                              std::move(relay))]() mutable { std::move(call)(); });
}

void ServerThread::pass_socket(std::shared_ptr<WebSocket> socket, WebSocketOpened opened) const {
  const LoopSide server{loops_, true};
  server.other().post(
      std::bind_front(std::move(opened), std::make_shared<RemoteSocket>(server, std::move(socket))));
}

}  // namespace meshmq::http
