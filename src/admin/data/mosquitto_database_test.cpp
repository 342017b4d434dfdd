#include "admin/data/mosquitto_database.hpp"

#include <gtest/gtest.h>

#include <map>
#include <string>

#include "sasl/base64.hpp"

namespace meshmq::admin {
namespace {

// Written by mosquitto 1.6.8 and 2.0.11: retained messages, a deleted one, a sleeping client and what waits
// for it.
constexpr std::string_view version_5 =
    "ALUAbW9zcXVpdHRvIGRiAAAAAAAAAAUAAAABAAAAEDoAAAAAAAAAAQgAAAAAAAAAAAACAAAAVjoAAAAAAAAAAAAAAAAAAAAAAAAF"
    "AAEAKQAAAAgHWwEAYXV0by01OUE3Q0JCMC0xM0Y2LTFEQzktMjQ3Qy02MjZBMDI5QjY3RkZxdWV1ZWQvMXdhaXRzAAAAAgAAAFA5"
    "AAAAAAAAAAAAAAAAAAAAAAAABAAAACkAAAADB1sAAWF1dG8tRTEyMTFCNDgtMUVGNy00ODc4LUUyNDgtNDVERDhCQzlDREI2Ymlu"
    "AAEC/wAAAAIAAAByNgAAAAAAAABGLfYdAQAAAAAAAAYAAQApAAAACwdbAgFhdXRvLUE5NjMzQzQzLTM5REMtNzk0RC1DOUNBLTE4"
    "MjVGNEUxNUVFM3dlcmsva8O8Y2hlMjEgwrBDFwMACnRleHQvcGxhaW4mAAR1bml0AAFDAAAAAgAAAFY1AAAAAAAAAAAAAAAAAAAA"
    "AAAABAABACkAAAAJB1sBAWF1dG8tMEFBRDAyOTItRkMxMi1EREQxLTIwQkQtNTI0NzQ1NjE2NDI5aG9tZS9kb29yb3BlbgAAAAYA"
    "AAAXAAAAAAAAAAD/////AAEAB3NsZWVwZXIAAAADAAAAFzoAAAAAAAAAAAEABwELAAFzbGVlcGVyAAAABAAAAAg1AAAAAAAAAAAA"
    "AAQAAAAINgAAAAAAAAAAAAAEAAAACDkAAAAAAAAAAAAABQAAABsAAAAAAAcACAEAAABzbGVlcGVycXVldWVkLyM=";
constexpr std::string_view version_6 =
    "ALUAbW9zcXVpdHRvIGRiAAAAAAAAAAYAAAABAAAAEDoAAAAAAAAAAQgAAAAAAAAAAAACAAAAVjoAAAAAAAAAAAAAAAAAAAAAAAAF"
    "AAEAKQAAAAgHWwEAYXV0by02MDE3QzFBRi1GMUI5LTJGODMtQTA5MS0zMDc4OTFFMTk3NURxdWV1ZWQvMXdhaXRzAAAAAgAAAFA5"
    "AAAAAAAAAAAAAAAAAAAAAAAABAAAACkAAAADB1sAAWF1dG8tMjcyNUQzMDctNUM2Ri0wNUVBLTU4NDMtMEIyRkQwMTEyRjE1Ymlu"
    "AAEC/wAAAAIAAAByNgAAAAAAAABeLfYdAQAAAAAAAAYAAQApAAAACwdbAgFhdXRvLTJDRkQ2RTlGLTJFQUItRkMzNy00MDE2LTBF"
    "MUI3MDlBMDJERXdlcmsva8O8Y2hlMjEgwrBDFwMACnRleHQvcGxhaW4mAAR1bml0AAFDAAAAAgAAAFY1AAAAAAAAAAAAAAAAAAAA"
    "AAAABAABACkAAAAJB1sBAWF1dG8tMEQyQTA4MUUtNDFFNS1BNzFCLTEzRkMtMkEyRjZFMzFENEZGaG9tZS9kb29yb3BlbgAAAAYA"
    "AAAfAAAAAAAAAAD/////AAEABwdbAAAAAAAAc2xlZXBlcgAAAAMAAAAXOgAAAAAAAAAAAQAHAQsAAXNsZWVwZXIAAAAFAAAAGwAA"
    "AAAABwAIAQAAAHNsZWVwZXJxdWV1ZWQvIwAAAAQAAAAINQAAAAAAAAAAAAAEAAAACDYAAAAAAAAAAAAABAAAAAg5AAAAAAAAAA==";
constexpr WallMillis now = 1'800'000'000'000;

TEST(MosquittoDatabase, HasTheRetainedMessages) {
  for (const std::string_view file : {version_5, version_6}) {
    const auto read = read_mosquitto_database(*sasl::from_base64(file), now);
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(read->sessions, 1U);
    EXPECT_EQ(read->expired, 0U);
    std::map<std::string, mqtt::MessagePtr> messages;
    for (const mqtt::MessagePtr& message : read->retained) messages[std::string(message->topic())] = message;
    ASSERT_EQ(messages.size(), 3U);
    EXPECT_EQ(messages["home/door"]->payload(), "open");
    EXPECT_EQ(messages["home/door"]->qos(), mqtt::QoS::at_least_once);
    EXPECT_EQ(messages["home/door"]->expiry_s(), mqtt::Message::no_expiry);
    EXPECT_TRUE(messages["home/door"]->retain());
    EXPECT_EQ(messages["bin"]->payload(), std::string_view("\0\1\2\xFF", 4));
    const mqtt::Message& kitchen = *messages["werk/küche"];
    EXPECT_EQ(kitchen.payload(), "21 °C");
    EXPECT_EQ(kitchen.properties(), std::string_view("\x03\0\x0Atext/plain&\0\4unit\0\1C", 23));
    EXPECT_GT(kitchen.expiry_s(), 2'900'000'000U);
    EXPECT_LT(kitchen.expiry_s(), 3'000'000'000U);
    const auto later = read_mosquitto_database(*sasl::from_base64(file), now + 3'000'000'000'000);
    EXPECT_EQ(later->expired, 1U);
    EXPECT_EQ(later->retained.size(), 2U);
  }
}

TEST(MosquittoDatabase, ThatIsTornBringsNothing) {
  const std::string whole = *sasl::from_base64(version_6);
  std::size_t good = 0;
  for (std::size_t size = 0; size < whole.size(); ++size) {
    // Between two records nothing tells that more should follow.
    if (read_mosquitto_database(whole.substr(0, size), now)) ++good;
  }
  EXPECT_LT(good, 12U);
  std::string other = whole;
  other[22] = 4;
  EXPECT_EQ(read_mosquitto_database(other, now).error().message,
            "mosquitto.db has format version 4, but only 5 and 6 are supported: start and stop mosquitto 2 "
            "once to upgrade the file");
  for (std::size_t i = 23; i < whole.size(); ++i) {
    other = whole;
    other[i] = static_cast<char>(~other[i]);
    (void)read_mosquitto_database(other, now);  // whatever it says, it reads nothing that is not there
  }
  EXPECT_FALSE(is_mosquitto_database("{}"));
}

}  // namespace
}  // namespace meshmq::admin
