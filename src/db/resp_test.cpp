#include "db/resp.hpp"

#include <gtest/gtest.h>

#include "db/redis.hpp"

namespace meshmq::db {
namespace {

/// Gives its bytes one at a time, then ends.
class Trickle final : public Stream {
 public:
  explicit Trickle(std::string_view bytes) : bytes_(bytes) {}
  Result<std::size_t> read(std::span<char> into) override {
    if (bytes_.empty()) return fail(Errc::unreachable, "closed");
    bytes_.remove_prefix(bytes_.copy(into.data(), 1));
    return 1;
  }
  Result<void> write(std::string_view) override { return {}; }
  int descriptor() const override { return -1; }

 private:
  std::string_view bytes_;
};

Result<Reply> reply_in(std::string_view bytes) {
  return RespClient(std::make_unique<Trickle>(bytes)).call({"PING"});
}

TEST(Resp, IsReadHoweverItIsCutAndFailsWhereverItEnds) {
  const std::string_view bytes = "*3\r\n$4\r\na\r\nb\r\n$-1\r\n*1\r\n:7\r\n";
  const Reply reply = reply_in(bytes).value();
  EXPECT_EQ(reply.items.at(0).text, "a\r\nb");
  EXPECT_EQ(reply.items.at(1).kind, Reply::Kind::nil);
  EXPECT_EQ(reply.items.at(2).items.at(0).text, "7");
  for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(reply_in(bytes.substr(0, size)));
}

TEST(Resp, RefusesWhatIsNoReply) {
  std::string deep;
  for (int i = 0; i < 100; ++i) deep += "*1\r\n";
  for (const char* bytes :
       {"HTTP/1.1 400\r\n", "\r\n", "$-2\r\n", "$1x\r\n", "*99999999999\r\n", deep.c_str()}) {
    EXPECT_EQ(reply_in(bytes).error().code, Errc::malformed) << bytes;
  }
}

TEST(RedisSlot, IsThatOfTheKeyOrOfItsTag) {
  EXPECT_EQ(redis_slot("123456789"), 0x31C3U);
  EXPECT_EQ(redis_slot("user:{123456789}:{x}"), 0x31C3U);
  EXPECT_NE(redis_slot("{}{123456789}"), 0x31C3U);
}

}  // namespace
}  // namespace meshmq::db
