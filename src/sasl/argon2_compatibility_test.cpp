// Releases up to 0.4.0 hash with libargon2 alone, and share their users with this one.

#include <argon2.h>
#include <gtest/gtest.h>

#include "sasl/foreign_hash.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::sasl {
namespace {

struct ReferenceHash {
  std::uint32_t memory_kib = 64;
  std::uint32_t iterations = 1;
  std::uint32_t lanes = 1;
  std::string salt = "0123456789abcdef";
  std::size_t tag_bytes = 32;
  std::uint32_t version = ARGON2_VERSION_13;

  std::string of(const std::string& password) const {
    char text[512] = {};
    EXPECT_EQ(argon2_hash(iterations, memory_kib, lanes, password.data(), password.size(), salt.data(),
                          salt.size(), nullptr, tag_bytes, text, sizeof text, Argon2_id, version),
              ARGON2_OK);
    return text;
  }
};

TEST(Argon2Compatibility, NewHashesEqualThoseOfTheReference) {
  for (const ReferenceHash& how : {ReferenceHash{8192}, {64, 3}, {67}}) {
    for (const std::string& password : {std::string(), std::string("a\0b", 3), std::string(65535, 'x')})
      EXPECT_EQ(hash_password({"argon2id", how.memory_kib, how.iterations}, password, how.salt),
                how.of(password));
  }
}

TEST(Argon2Compatibility, AllHashesOfTheReferenceStayValid) {
  const ReferenceHash variants[] = {{.memory_kib = 8},
                                    {.iterations = 3, .lanes = 4},
                                    {.salt = "12345678"},
                                    {.salt = std::string(64, 's'), .tag_bytes = 128},
                                    {.tag_bytes = 15},
                                    {.tag_bytes = 16},
                                    {.version = ARGON2_VERSION_10}};
  for (const ReferenceHash& how : variants) {
    const std::string stored = how.of("right");
    EXPECT_TRUE(password_fits(stored, "right")) << stored;
    EXPECT_FALSE(password_fits(stored, "wrong")) << stored;
  }
}

TEST(PasswordStrength, SingleDigestsAreFast) {
  for (const std::string scheme : {"plain", "md5", "sha256", "argon2id"})
    EXPECT_EQ(is_fast_hash(hash_password({scheme, 64}, "pw", "0123456789abcdef")), scheme != "argon2id");
  EXPECT_TRUE(is_fast_hash(*import_hash("salt,md5", std::string(32, 'a'), "salt")));
  EXPECT_FALSE(is_fast_hash(*import_hash("bcrypt", "$2a$05$x", "")));
}

TEST(PasswordStrength, TheIdentityOfASlowHashCoversSchemeHashAndSalt) {
  const std::string identity = foreign_hash("pbkdf2,sha256,9,1", "aa", "s")->identity;
  EXPECT_NE(foreign_hash("pbkdf2,sha256,8,1", "aa", "s")->identity, identity);
  EXPECT_NE(foreign_hash("pbkdf2,sha256,9,1", "ab", "s")->identity, identity);
  EXPECT_NE(foreign_hash("pbkdf2,sha256,9,1", "aa", "t")->identity, identity);
}

}  // namespace
}  // namespace meshmq::sasl
