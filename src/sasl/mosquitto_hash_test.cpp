#include "sasl/mosquitto_hash.hpp"

#include <gtest/gtest.h>
#include <openssl/evp.h>

#include <string>

#include "sasl/digest.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::sasl {
namespace {

// mosquitto_passwd of 2.0.11 has written them.
const std::string ann =
    "$7$101$8WtWuZEu174hf6CL$26dsJtuAjuQe9MnGSwqYmAGBfzgxRuR0b4kHPKfuR9TJEZerDX4TBVKAGNm+BmKNj4QdG4T/"
    "5kMsi0KvMrbEJA==";
const std::string bob =
    "$6$9oeS5iXEMWYomDK2$3t8zAk8h6qTLdzC7pDaICKgUJGq+CBSpY+0/xIIUkoFtYtqkod+a3Hhxp1EhDMqN/"
    "K0QUs0dHhBtmPVt5LNaeA==";

TEST(MosquittoHash, OnlyThePasswordFits) {
  EXPECT_TRUE(password_fits(ann, "secret"));
  EXPECT_TRUE(password_fits(bob, "pä ss"));
  for (const char* wrong : {"", "Secret", "secret ", "pä ss "}) {
    EXPECT_FALSE(password_fits(ann, wrong));
    EXPECT_FALSE(password_fits(bob, wrong));
  }
}

TEST(Pbkdf2, EqualsThatOfOpenSslAroundEveryBlockBoundary) {
  std::string bytes;
  for (int n = 0; n < 600; ++n) bytes += static_cast<char>(n * 37);
  const auto* salt = reinterpret_cast<const unsigned char*>(bytes.data()) + 300;
  for (std::size_t length = 0; length <= 260; ++length) {
    for (const std::size_t salt_length : {length, 260 - length}) {
      for (const unsigned iterations : {1U, 2U, 101U}) {
        std::string expected(64, '\0');
        ASSERT_EQ(PKCS5_PBKDF2_HMAC(bytes.data(), static_cast<int>(length), salt,
                                    static_cast<int>(salt_length), static_cast<int>(iterations), EVP_sha512(),
                                    64, reinterpret_cast<unsigned char*>(expected.data())),
                  1);
        ASSERT_EQ(pbkdf2(Digest::sha512, bytes.substr(0, length), bytes.substr(300, salt_length), iterations),
                  expected)
            << length << ' ' << salt_length << ' ' << iterations;
      }
    }
  }
}

TEST(MosquittoHash, WhatCannotBeReadFitsNothing) {
  std::string slow = ann;
  slow.replace(3, 3, "4000000000");
  for (const std::string& hash : {std::string("$7$"), std::string("$6$"), std::string("$7$101"),
                                  std::string("$7$101$"), "$7$0" + ann.substr(6), "$7$x" + ann.substr(6),
                                  ann.substr(0, ann.size() - 4), ann.substr(3), slow, std::string("$6$$")}) {
    EXPECT_FALSE(is_mosquitto_hash(hash)) << hash;
    EXPECT_FALSE(password_fits(hash, "secret")) << hash;
    EXPECT_FALSE(password_fits(hash, "")) << hash;
  }
}

}  // namespace
}  // namespace meshmq::sasl
