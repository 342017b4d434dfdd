#include "http/url.hpp"

#include <gtest/gtest.h>

namespace meshmq::http {
namespace {

std::string parsed(const char* text) {
  const auto url = Url::parse(text);
  return url ? url->origin() : url.error().message;
}

TEST(UrlTest, HasAHostAndAPort) {
  EXPECT_EQ(parsed("http://127.0.0.1:2379"), "http://127.0.0.1:2379");
  EXPECT_EQ(parsed("https://etcd.example/"), "https://etcd.example:443");
  EXPECT_EQ(Url::parse("http://[::1]:2379")->host, "::1");
  EXPECT_EQ(parsed("http://[::1]:2379"), "http://[::1]:2379");
}

TEST(UrlTest, MayHaveAPath) {
  EXPECT_EQ(parsed("https://auth.example/mqtt/"), "https://auth.example:443");
  EXPECT_EQ(Url::parse("https://auth.example/mqtt/")->target("/x"), "/mqtt/x");
  EXPECT_EQ(Url::parse("https://auth.example/mqtt/")->target(), "/mqtt/");
  EXPECT_EQ(Url::parse("https://auth.example?key=1")->target("?user=ann"), "/?key=1&user=ann");
}

TEST(UrlTest, MistakesAreNamed) {
  for (const char* text : {"127.0.0.1:2379", "http://:2379", "http://a:b", "http://a:99999", "ftp://a/"})
    EXPECT_TRUE(parsed(text).starts_with("expected http://HOST")) << text;
  EXPECT_EQ(parsed("http://ann:secret@a/"), "expected a URL without user name or password");
}

}  // namespace
}  // namespace meshmq::http
