#include "sasl/foreign_hash.hpp"

#include <gtest/gtest.h>

#include "sasl/base64.hpp"

namespace meshmq::sasl {
namespace {

/// The password is `public`, the salt `salt`.
constexpr std::pair<const char*, const char*> foreign_vectors[] = {
    {"plain", "public"},
    {"md5", "4c9184f37cff01bcdc32dc486ec36961"},
    {"sha", "61c9b2b17db77a27841bbeeabff923448b0f6388"},
    {"sha256", "efa1f375d76194fa51a3556a97e641e61685f914d446979da50a551a4333ffd7"},
    {"sha512",
     "d32997e9747b65a3ecf65b82533a4c843c4e16dd30cf371e8c81ab60a341de00"
     "051da422d41ff29c55695f233a1e06fac8b79aeb0a4d91ae5d3d18c8e09b8c73"},
    {"salt,md5", "c91e85973ceee05f005996584f067a72"},
    {"md5,salt", "b8fe9a6d76f4fa94adda07a7833e6402"},
    {"salt,sha", "54625c8c5d22e86e9a3d2732bf48d0f43d343366"},
    {"sha,salt", "43e71834067d59d83ae934bb80670178b810b9be"},
    {"salt,sha256", "f2ef7f9aedb2c3b5040bc16691a1177758a92ad91e1ee77770215a332bf6099f"},
    {"sha256,salt", "f4a8615be301fbaf6213df33cfe5f22953aafc0c31beb8f2daef55b127444d27"},
    {"salt,sha512",
     "82112846414ba6fd95be5ac402188c3a7cf1a178485e937fded30f9e398c9409"
     "4d2d742a41dd0982febd36484be12f19d3cf9130fe2d903d61b5c7ae9a327185"},
    {"sha512,salt",
     "7ffaf674fc0b94835d6cdba9f3e80b7d7dc8efe5fe7cfe9f01d38d309718cef3"
     "39fc3014fb007d2133d65d6fea8e904817670aeb69ca47a74554804c15e1bd4f"},
    {"pbkdf2,sha256,1000,20", "5a21f11c597da1447641c0a5ba58b856a76f1084"},
    {"pbkdf2,sha512,1000,20", "87d9624dd999b355e0bd606f6c22bd9a19e148dd"},
    {"bcrypt", "$2b$10$abcdefghijklmnopqrstuuqB133muLbebjZ9nczmeCmyhpAaUpSbK"},
    {"salt,bcrypt", "$2b$10$abcdefghijklmnopqrstuuqB133muLbebjZ9nczmeCmyhpAaUpSbK"},
    {"bcrypt,salt", "$2b$10$abcdefghijklmnopqrstuuqB133muLbebjZ9nczmeCmyhpAaUpSbK"},
    {"bcrypt", "$2a$10$abcdefghijklmnopqrstuuqB133muLbebjZ9nczmeCmyhpAaUpSbK"},
    {"pbkdf2,md4,10,20", "D4B7B0C4A1FF897CCA42BAB2BBEF5F805B44AF3D"},
    {"pbkdf2,ripemd160,10,20", "2EC9A7EC372FF8736BEB0CEBF48D61C303640ED8"},
};

TEST(ForeignHash, OfEachSchemeFitsItsPasswordAndNoOther) {
  for (const auto& [scheme, stored] : foreign_vectors) {
    EXPECT_TRUE(check_foreign_scheme(scheme)) << scheme;
    const ForeignHash hash = foreign_hash(scheme, stored, "salt").value();
    EXPECT_EQ(hash.slow, stored[0] == '$' || std::string_view(scheme).starts_with("pbkdf2")) << scheme;
    EXPECT_TRUE(hash.fits("public")) << scheme;
    EXPECT_FALSE(hash.fits("Public")) << scheme;
    EXPECT_FALSE(hash.fits(std::string_view("public\0x", 8))) << scheme;
    EXPECT_FALSE(foreign_hash(scheme, "", "salt").value().fits("public")) << scheme;
  }
}

TEST(ForeignHash, MayBeInCapitalsAndFilledUpWithBlanks) {
  const auto hash =
      foreign_hash("pbkdf2,sha,1,16", "CDEDB5281BB2F801565A1122B2563515  ", "ATHENA.MIT.EDUraeburn");
  EXPECT_TRUE(hash.value().fits("password"));
}

TEST(ForeignHash, NeedsTheSaltThatItsSchemeNames) {
  EXPECT_FALSE(foreign_hash("salt,md5", "00", std::nullopt));
  EXPECT_FALSE(foreign_hash("pbkdf2,sha,1,16", "00", std::nullopt));
  EXPECT_TRUE(foreign_hash("md5", "00", std::nullopt));
}

TEST(ForeignHash, RefusesSchemesThatMeanNothing) {
  for (const char* scheme : {"", "a,b,c", "salt, sha256", "salt,salt", "sha3", "pbkdf2,sha,0,16",
                             "pbkdf2,sha,1,x", "pbkdf2,plain,1,16"}) {
    EXPECT_FALSE(check_foreign_scheme(scheme)) << scheme;
  }
}

TEST(ForeignHash, OfADirectoryNamesItsScheme) {
  for (const char* stored :
       {"{SHA}YcmysX23eieEG77qv/kjRIsPY4g=", "{SSHA}Q+cYNAZ9Wdg66TS7gGcBeLgQub5zYWx0",
        "{MD5}TJGE83z/AbzcMtxIbsNpYQ==", "{SHA256}76HzdddhlPpRo1Vql+ZB5haF+RTURpedpQpVGkMz/9c=",
        "{CRYPT}$2b$10$abcdefghijklmnopqrstuuqB133muLbebjZ9nczmeCmyhpAaUpSbK"}) {
    EXPECT_TRUE(directory_hash(stored).value().fits("public")) << stored;
    EXPECT_FALSE(directory_hash(stored).value().fits("other")) << stored;
    EXPECT_TRUE(directory_hash(to_base64(stored)).value().fits("public")) << stored;
  }
  for (const char* stored : {"", "public", "{SASL}ann", "{SSHA}c2hvcnQ=", "{SHA"}) {
    EXPECT_FALSE(directory_hash(stored)) << stored;
  }
}

}  // namespace
}  // namespace meshmq::sasl
