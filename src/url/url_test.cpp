#include "url/url.hpp"

#include <gtest/gtest.h>

namespace meshmq::url {
namespace {

TEST(UrlParts, AreSplitAndDecoded) {
  const auto parts = parse("HTTPS://ann%40home:p%3Aq@[::1]:8443/a%20b/?x=1&y=%26#top");
  ASSERT_TRUE(parts);
  EXPECT_EQ(parts->scheme, "https");
  EXPECT_EQ(parts->user, "ann@home");
  EXPECT_EQ(parts->password, "p:q");
  EXPECT_EQ(parts->host, "::1");
  EXPECT_EQ(parts->port, 8443);
  EXPECT_EQ(parts->path, "/a%20b/");
  EXPECT_EQ(parts->query, "x=1&y=%26");
}

TEST(UrlParts, AHostMayBeginWithAnAddress) {
  for (const std::string host : {"10.0.0.1", "10.0.0.1.example.org", "10-0-0-1.pod", "3com", "auth_service"})
    EXPECT_EQ(parse("http://" + host + ":80/").value_or(Parts()).host, host);
}

TEST(UrlParts, IllegalCharactersAreEncoded) {
  const auto parts = parse("http://a@b:50%^[@h/\xC3\xA9|?k[]={1}");
  ASSERT_TRUE(parts);
  EXPECT_EQ(parts->user, "a@b");
  EXPECT_EQ(parts->password, "50%^[");
  EXPECT_EQ(parts->path, "/%C3%A9%7C");
  EXPECT_EQ(parts->query, "k%5B%5D=%7B1%7D");
  EXPECT_EQ(parse("mqtt://u:#?@h/a?/#", "#?").value_or(Parts()).path, "/a%3F/%23");
}

TEST(UrlParts, ABadHostOrPortIsRefused) {
  for (const char* text : {"h:80", "http://", "http://:80", "http://h:0", "http://h:65536", "http://h:x",
                           "http://[::1", "http://a b/", "http://a%2Fb/", "http://a%40b/"})
    EXPECT_FALSE(parse(text)) << text;
}

TEST(PercentEncoding, RoundTrips) {
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
  EXPECT_EQ(decode(encode(bytes)), bytes);
  EXPECT_EQ(decode(encode_form(bytes), true), bytes);
  EXPECT_EQ(encode("a@b/c d", "@"), "a@b%2Fc%20d");
  EXPECT_EQ(encode_form("a b+"), "a+b%2B");
  EXPECT_EQ(decode("a+b"), "a+b");
  for (const char* broken : {"%", "a%4", "%zz", "%4z"}) EXPECT_FALSE(decode(broken)) << broken;
}

}  // namespace
}  // namespace meshmq::url
