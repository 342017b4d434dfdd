#include "tls/sealed_reply.hpp"

#include <gtest/gtest.h>

namespace meshmq::tls {
namespace {

TEST(ReplyKey, OnlyTheRequesterOpensAnIntactResponse) {
  const ReplyKey key;
  std::string sealed = ReplyKey::seal(key.public_key(), "ticket keys").value();
  EXPECT_EQ(sealed.find("ticket keys"), std::string::npos);
  EXPECT_EQ(key.open(sealed), "ticket keys");
  EXPECT_FALSE(ReplyKey().open(sealed));
  EXPECT_FALSE(key.open(sealed.substr(0, 40)));
  sealed.back() ^= 1;
  EXPECT_FALSE(key.open(sealed));
}

TEST(ReplyKey, NothingIsSealedForAnInvalidKey) {
  for (const std::string& key : {std::string(), std::string("short"), std::string(32, '\0')})
    EXPECT_FALSE(ReplyKey::seal(key, "ticket keys"));
  EXPECT_EQ(ERR_peek_error(), 0U);
}

}  // namespace
}  // namespace meshmq::tls
