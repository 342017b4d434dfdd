#include <gtest/gtest.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <optional>
#include "http/server_thread.hpp"

namespace meshmq::http {
namespace {

class ServerThreadTest : public ::testing::Test {
 protected:
  ServerThreadTest() {
    const auto keep = [this](Request received, Respond answer) {
      EXPECT_EQ(std::this_thread::get_id(), owner_id);
      request = std::move(received);
      respond = std::move(answer);
    };
    const auto pass = [this, keep](Request received, Respond answer) {
      EXPECT_NE(std::this_thread::get_id(), owner_id);
      thread->pass_request(std::move(received), std::move(answer), keep);
    };
    const ServerOptions options{
        .host = "127.0.0.1", .body_bytes_max = 2, .streams_body = [](const Request&) { return true; }};
    server = thread->listen(options, pass, Logger()).value();
    client.connect({boost::asio::ip::make_address("127.0.0.1"), server->port()});
    const std::string bytes = "POST / HTTP/1.1\r\nHost: h\r\nContent-Length: 5\r\n\r\nhello";
    boost::asio::write(client, boost::asio::buffer(bytes));
    run_until([this] { return respond != nullptr; });
  }

  void run_until(const std::function<bool()>& condition) {
    const auto work = boost::asio::make_work_guard(owner);
    owner.restart();
    for (int i = 0; i < 3000 && !condition(); ++i) owner.run_for(std::chrono::milliseconds(10));
    EXPECT_TRUE(condition());
  }
  std::string received_until_closed() {
    std::string text;
    boost::system::error_code end;
    boost::asio::read(client, boost::asio::dynamic_buffer(text), end);
    return text;
  }

  const std::thread::id owner_id = std::this_thread::get_id();
  boost::asio::io_context owner;
  boost::asio::ip::tcp::socket client{owner};
  Request request;
  Respond respond;
  std::optional<ServerThread> thread{std::in_place, owner};
  std::shared_ptr<const Server> server;
};

TEST_F(ServerThreadTest, StreamsCrossBothWaysAndAreDestroyedByTheirOwner) {
  std::thread::id destroyed_by;
  std::shared_ptr<void> witness(nullptr, [&](void*) { destroyed_by = std::this_thread::get_id(); });
  respond({.body = "echo ",
           .stream = [this, held = std::move(witness)](BodyPiece done) { request.stream(std::move(done)); },
           .stream_bytes = 5});
  run_until([&] { return destroyed_by == owner_id; });
  EXPECT_TRUE(received_until_closed().ends_with("\r\n\r\necho hello"));
}

TEST_F(ServerThreadTest, ARequestIsAbandonedWhenItsClientLeaves) {
  EXPECT_FALSE(*request.abandoned);
  client.close();
  run_until([this] { return request.abandoned->load(); });
  request = {};
  respond = nullptr;
  run_until([this] { return server->connections() == 0; });
}

TEST_F(ServerThreadTest, AClientThatOnlyStopsSendingGetsALateResponse) {
  client.shutdown(boost::asio::ip::tcp::socket::shutdown_send);
  run_until([this] { return client.available() >= 2; });
  EXPECT_FALSE(*request.abandoned);
  respond({.body = "rows"});
  const std::string response = received_until_closed();
  EXPECT_TRUE(response.starts_with("HTTP/1.1 200 OK\r\n")) << response;
  EXPECT_TRUE(response.ends_with("\r\n\r\nrows")) << response;
}

TEST_F(ServerThreadTest, ARequestMayOutliveTheThread) {
  server.reset();
  thread.reset();
  respond({});
  EXPECT_EQ(received_until_closed(), "");
}

}  // namespace
}  // namespace meshmq::http
