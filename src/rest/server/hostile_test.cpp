// Whatever comes in has exactly one answer, and every answer of the API is JSON.

#include <gtest/gtest.h>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include "admin/context/context_harness.hpp"
#include "base/random.hpp"
#include "rest/server/api_server.hpp"
#include "sasl/base64.hpp"

namespace meshmq::rest {
namespace {

class HostileTest : public admin::testing::ContextTest {
 protected:
  HostileTest() { context_->defaults = {.application = {"admin", "own"}, .user = {"boss", "public"}}; }

  std::size_t below(std::size_t limit) { return static_cast<std::size_t>(random_.below(limit)); }

  /// A value for a parameter, a level of a path or a member.
  std::string word() {
    constexpr const char* words[] = {"",
                                     "a",
                                     "%2F",
                                     "%",
                                     "%zz",
                                     "a/b",
                                     "+",
                                     "#",
                                     "$share/g/t",
                                     "\xff",
                                     "known",
                                     "-1",
                                     "0",
                                     "99999999999999999999",
                                     "1",
                                     "[",
                                     "true",
                                     "10.0.0.1",
                                     "clientid",
                                     "meshmq@127.0.0.1",
                                     "other@127.0.0.1"};
    return words[below(std::size(words))];
  }
  std::string target_of(const Endpoint& endpoint) {
    std::string target;
    for (const char c : full_path(endpoint)) target += c;
    for (std::size_t at = 0; (at = target.find(':', at)) != std::string::npos;) {
      const std::size_t end = std::min(target.find('/', at), target.size());
      target.replace(at, end - at, word());
    }
    target += '?';
    for (const Parameter& parameter : endpoint.query) {
      if (below(2) == 0) target.append(parameter.name).append("=").append(word()).append("&");
    }
    return target;
  }
  std::string value() {
    constexpr const char* values[] = {
        "1",         "-5",      "null",  "true",     "[]",         "{}",   "1e300",
        "\"known\"", "\"a/+\"", "\"t\"", "\"AQI=\"", "\"base64\"", "\"\"", "9223372036854775807"};
    return values[below(std::size(values))];
  }
  std::string object() {
    constexpr const char* names[] = {"topic",  "topics",   "payload", "encoding", "qos",
                                     "retain", "clientid", "who",     "as",       "until",
                                     "app_id", "expired",  "status",  "tags",     "name"};
    std::string text = "{";
    for (std::size_t count = below(6); count > 0; --count)
      text.append(text.size() > 1 ? "," : "").append("\"") +=
          std::string(names[below(std::size(names))]) + "\":" + value();
    return text + "}";
  }
  std::string body() {
    std::string text = below(3) == 0 ? "[" + object() + "," + object() + "," + value() + "]" : object();
    if (below(8) == 0 && !text.empty()) text[below(text.size())] = static_cast<char>(below(256));
    return text;
  }

  Random random_{7};
  ApiServer api_{*context_, {.rows_max = 100, .hosts = {}, .zones = {"external"}}, Logger()};
};

/// Commands that take their time end otherwise: who joins waits for the other node.
bool takes_its_time(const Endpoint& endpoint) {
  return endpoint.path.find("/cluster/") != std::string_view::npos || endpoint.path == "/auth" ||
         endpoint.path == "/login" || endpoint.path.starts_with("/change_pwd") ||
         endpoint.path.starts_with("/users") || endpoint.path.starts_with("/auth_");
}

TEST_F(HostileTest, WhateverComesHasOneAnswer) {
  broker::ClientInfo client;
  client.client_id = "known";
  worker_replies_[1].clients.push_back(client);
  worker_replies_[1].subscriptions.push_back({"known", "a/+", mqtt::QoS::at_least_once});
  const http::Headers headers = {{"authorization", "Basic " + sasl::to_base64("admin:own")}};
  std::vector<const Endpoint*> endpoints = all_endpoints();
  for (const Endpoint* endpoint : v5_endpoints()) endpoints.push_back(endpoint);
  for (int round = 0; round < 60; ++round) {
    for (const Endpoint* endpoint : endpoints) {
      if (takes_its_time(*endpoint)) continue;
      const http::Request request{.method = std::string(endpoint->method),
                                  .target = target_of(*endpoint),
                                  .headers = headers,
                                  .body = body(),
                                  .peer = "10.0.0.1"};
      int answers = 0;
      api_.handle(request, now_, [&](const http::Response& response) {
        ++answers;
        EXPECT_NE(response.status, 401U) << request.target;
        if (response.status == 204 || response.content_type != "application/json") return;
        boost::system::error_code error;
        boost::json::parse(response.body, error);
        EXPECT_FALSE(error) << response.body;
      });
      settle();
      EXPECT_EQ(answers, 1) << request.method << " " << request.target << " " << request.body;
    }
  }
}

}  // namespace
}  // namespace meshmq::rest
