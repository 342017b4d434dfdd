#include "http/client.hpp"

#include <gtest/gtest.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "http/server.hpp"
#include "tls/context.hpp"
#include "tls/testing/test_authority.hpp"

namespace meshmq::http {
namespace {

using namespace std::chrono_literals;
using tls::testing::TestAuthority;

Request get(std::string target) {
  Request request;
  request.method = "GET";
  request.target = std::move(target);
  return request;
}

/// A client and its server on one loop. The server answers with what it was asked.
class ClientTest : public ::testing::Test {
 protected:
  void serve(const ServerOptions& options) {
    auto started = Server::start(
        io_, options, [this](const Request& request, const Respond& respond) { answer(request, respond); },
        Logger());
    ASSERT_TRUE(started) << started.error().message;
    server_ = std::move(*started);
    url_.host = "127.0.0.1";
    url_.port = std::to_string(server_->port());
  }
  void SetUp() override { serve({.host = "127.0.0.1"}); }

  void answer(const Request& request, const Respond& respond) {
    ++asked_;
    if (request.target == "/never") {
      unanswered_ = respond;
      return;
    }
    if (request.target == "/moved")
      return respond({.status = 302, .body = {}, .headers = {{"location", location_}}});
    if (request.target == "/credentials")
      return respond({.body = std::string(request.header("authorization"))});
    Response response;
    response.status = request.target == "/missing" ? 404 : 200;
    response.body = request.target == "/large" ? std::string(5000, 'x')
                                               : request.method + " " + request.target + " " + request.body;
    respond(std::move(response));
  }

  /// Its status and body, or why there was no answer.
  std::string ask(Client& client, Request request) {
    std::optional<std::string> said;
    client.send(url_, std::move(request), [&](const Result<Response>& got) {
      said = got ? std::to_string(got->status) + " " + got->body : got.error().message;
    });
    EXPECT_FALSE(said) << "from within the call";
    const auto end = std::chrono::steady_clock::now() + 10s;
    while (!said && std::chrono::steady_clock::now() < end) io_.run_one_for(100ms);
    return said.value_or("nothing");
  }

  boost::asio::io_context io_;
  std::unique_ptr<Server> server_;
  Url url_;
  Respond unanswered_;
  std::string location_;
  int asked_ = 0;
};

TEST_F(ClientTest, HearsWhatTheServerSays) {
  Client client(io_, {});
  EXPECT_EQ(ask(client, get("/a?b=1")), "200 GET /a?b=1 ");
  EXPECT_EQ(ask(client, get("/missing")), "404 GET /missing ");
  Request post = get("/p");
  post.method = "POST";
  post.body = "body";
  EXPECT_EQ(ask(client, std::move(post)), "200 POST /p body");
  url_.path = "/api";
  EXPECT_EQ(ask(client, get("/x")), "200 GET /api/x ");
  EXPECT_EQ(ask(client, get("")), "200 GET /api ");
}

TEST_F(ClientTest, KeepsItsConnectionForTheNextRequest) {
  Client client(io_, {});
  for (int i = 0; i < 3; ++i) ask(client, get("/"));
  EXPECT_EQ(server_->connections(), 1U);
  // One that the server has closed meanwhile is not used.
  server_->stop();
  serve({.host = "127.0.0.1", .port = server_->port()});
  EXPECT_EQ(ask(client, get("/again")), "200 GET /again ");
}

TEST_F(ClientTest, ClosesWhatNobodyNeeds) {
  Client client(io_, {.idle_timeout = 20ms});
  ask(client, get("/"));
  for (int i = 0; i < 100 && server_->connections() > 0; ++i) io_.run_for(50ms);
  EXPECT_EQ(server_->connections(), 0U);
}

TEST_F(ClientTest, LetsRequestsWaitThatAreTooMany) {
  Client client(io_, {.connections_max = 2});
  int heard = 0;
  for (int i = 0; i < 5; ++i)
    client.send(url_, get("/"), [&](const Result<Response>& got) { heard += got ? 1 : 0; });
  while (heard < 5) io_.run_one_for(100ms);
  EXPECT_EQ(server_->connections(), 2U);
}

TEST_F(ClientTest, HasLimitsOfTimeAndSize) {
  Client hasty(io_, {.timeout = 50ms});
  EXPECT_TRUE(ask(hasty, get("/never")).ends_with(": timed out after 50 ms"));
  Client client(io_, {.body_bytes_max = 1000});
  EXPECT_EQ(ask(client, get("/large")), url_.origin() + ": the response body exceeds 1000 bytes");
  url_.port = "1";
  EXPECT_EQ(ask(client, get("/")), url_.origin() + ": connect: Connection refused");
}

TEST_F(ClientTest, RefusesAHeaderWithALineBreak) {
  Client client(io_, {});
  Request request = get("/");
  request.headers = {{"x-name", "ann\r\nx-role: chief"}};
  EXPECT_EQ(ask(client, request), url_.origin() + ": a request header contains a line break");
  EXPECT_EQ(asked_, 0);
}

TEST_F(ClientTest, FollowsRedirectsOnRequestAndKeepsCredentialsAtTheirOrigin) {
  Request request = get("/moved");
  request.headers = {{"authorization", "secret"}};
  location_ = "/credentials";
  Client plain(io_, {});
  EXPECT_EQ(ask(plain, request), "302 ");
  Client client(io_, {.redirects_max = 2});
  EXPECT_EQ(ask(client, request), "200 secret");
  location_ = "http://localhost:" + url_.port + "/credentials";
  EXPECT_EQ(ask(client, request), "200 ");
  location_ = "/moved";
  EXPECT_EQ(ask(client, request), url_.origin() + ": more than 2 redirects");
  location_ = "ftp://127.0.0.1:" + url_.port + "/";
  EXPECT_NE(ask(client, request).find("redirect refused"), std::string::npos);
}

TEST_F(ClientTest, HearsNothingOfWhatItHasCancelled) {
  Client client(io_, {.timeout = 50ms});
  int heard = 0;
  const Cancel cancel = client.send(url_, get("/"), [&](const Result<Response>&) { ++heard; });
  cancel();
  io_.run_for(100ms);
  EXPECT_EQ(heard, 0);
}

TEST_F(ClientTest, TellsALineAsSoonAsItsChunkIsThere) {
  boost::asio::ip::tcp::acceptor entry_point(io_, {boost::asio::ip::make_address("127.0.0.1"), 0});
  boost::asio::ip::tcp::socket socket(io_);
  entry_point.async_accept(socket, [&](boost::system::error_code) {
    const std::string begin = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\none\n\r\n";
    boost::asio::write(socket, boost::asio::buffer(begin));
  });
  url_.port = std::to_string(entry_point.local_endpoint().port());
  Client client(io_, {});
  std::string line;
  const Cancel cancel = client.follow(
      url_, get("/"), 10s, [&](std::string_view said) { line = said; }, [](const Result<Response>&) {});
  io_.run_for(200ms);
  EXPECT_EQ(line, "one");
  cancel();
}

TEST_F(ClientTest, TellsTheLinesOfAnAnswerThatGrows) {
  boost::asio::ip::tcp::acceptor entry_point(io_, {boost::asio::ip::make_address("127.0.0.1"), 0});
  boost::asio::ip::tcp::socket socket(io_);
  entry_point.async_accept(socket, [&](boost::system::error_code) {
    boost::asio::write(socket, boost::asio::buffer(std::string("HTTP/1.1 200 OK\r\n\r\none\ntw")));
  });
  url_.port = std::to_string(entry_point.local_endpoint().port());
  Client client(io_, {});
  std::vector<std::string> lines;
  bool ended = false;
  client.follow(
      url_, get("/"), 10s, [&](std::string_view line) { lines.emplace_back(line); },
      [&](const Result<Response>& got) { ended = got.has_value(); });
  while (lines.empty()) io_.run_one_for(100ms);
  boost::asio::write(socket, boost::asio::buffer(std::string("o\nthree\n")));
  while (lines.size() < 3) io_.run_one_for(100ms);
  EXPECT_EQ(lines, (std::vector<std::string>{"one", "two", "three"}));
  EXPECT_FALSE(ended);
  socket.shutdown(boost::asio::ip::tcp::socket::shutdown_send);
  io_.run_for(50ms);
  EXPECT_TRUE(ended);
}

/// The same over TLS.
class TlsClientTest : public ClientTest {
 protected:
  void SetUp() override {
    tls::Options options;
    const auto files = ca_.issue({.cn = "server", .dns = {"localhost"}});
    options.certificate = {.certfile = files.cert, .keyfile = files.key};
    auto loaded = tls::Context::load(options);
    ASSERT_TRUE(loaded) << loaded.error().message;
    serve({.host = "127.0.0.1", .make_tls = [context = loaded->context] {
             return TlsSession{context->make_ssl().release(), context};
           }});
    url_.tls = true;
    url_.host = "localhost";
  }

  TestAuthority ca_{"Ours"};
  TestAuthority other_{"Others"};
};

TEST_F(TlsClientTest, AsksOnlyWhomItTrusts) {
  Client client(io_, {.tls = tls::client_options("x", ca_.cacert())});
  EXPECT_EQ(ask(client, get("/")), "200 GET / ");
  EXPECT_EQ(ask(client, get("/")), "200 GET / ");
  EXPECT_EQ(server_->connections(), 1U);
  url_.host = "127.0.0.1";
  EXPECT_NE(ask(client, get("/")).find("certificate verify failed"), std::string::npos) << "another host";
  url_.host = "localhost";
  Client unknown_peer(io_, {.tls = tls::client_options("x", other_.cacert())});
  EXPECT_NE(ask(unknown_peer, get("/")).find("certificate verify failed"), std::string::npos) << "another CA";
  EXPECT_EQ(asked_, 2);
}

TEST_F(TlsClientTest, FollowsNoRedirectToPlainHttp) {
  url_.host = "127.0.0.1";
  Client client(io_,
                {.tls = tls::client_options("x", ca_.cacert()), .tls_name = "localhost", .redirects_max = 1});
  location_ = "/new";
  EXPECT_EQ(ask(client, get("/moved")), "200 GET /new ");
  location_ = "http://" + url_.authority() + "/new";
  EXPECT_EQ(ask(client, get("/moved")), url_.origin() + ": redirect refused: it leads from https to http");
}

TEST_F(TlsClientTest, ReadsItsCertificatesAgainWhenTheyHaveChanged) {
  const std::string file = ca_.write("trusted.pem", "nothing");
  Client client(io_, {.tls = tls::client_options("cluster.k8s", file)});
  ASSERT_FALSE(client.read_certificates());
  EXPECT_EQ(client.read_certificates().error().message.find("cluster.k8s.cacertfile: " + file), 0U);
  std::filesystem::copy_file(ca_.cacert(), file, std::filesystem::copy_options::overwrite_existing);
  EXPECT_EQ(ask(client, get("/")), "200 GET / ");
  std::filesystem::copy_file(other_.cacert(), file, std::filesystem::copy_options::overwrite_existing);
  std::filesystem::last_write_time(file, std::filesystem::file_time_type::clock::now() + 1s);
  EXPECT_NE(ask(client, get("/")).find("certificate verify failed"), std::string::npos)
      << "the kept connection was to somebody who is no longer trusted";
}

}  // namespace
}  // namespace meshmq::http
