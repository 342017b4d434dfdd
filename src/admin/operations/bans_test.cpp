#include "admin/operations/bans.hpp"

#include <gtest/gtest.h>

#include "admin/context/context_harness.hpp"
#include "node/access/access_admin.hpp"

namespace meshmq::admin {
namespace {

using BanOperations = testing::ContextTest;

TEST_F(BanOperations, ARefusedRequestLeavesTheBanInPlace) {
  const Ban ban =
      add_ban(*context_, {.as = "clientid", .who = "c", .until_s = BanRequest::permanent}, now_).value();
  const BanRequest refused[] = {{.as = "clientid", .who = "c", .until_s = 3600},
                                {.as = "clientid", .who = "c", .replace = false},
                                {.as = "clientid", .who = "c", .reason = std::string(65536, 'r')},
                                {.as = "client", .who = "c"}};
  for (const BanRequest& request : refused) EXPECT_FALSE(add_ban(*context_, request, now_));
  pass(std::chrono::hours(1));
  EXPECT_TRUE(control_->access().tables().ban(ban.first, now_));
}

TEST_F(BanOperations, ABanLastsFiveMinutesAndIsRemovedOnce) {
  EXPECT_EQ(add_ban(*context_, {.as = "username", .who = "u"}, now_).value().second.until_s,
            now_.wall / 1000 + 300);
  EXPECT_TRUE(remove_ban(*context_, "username", "u", now_));
  EXPECT_EQ(remove_ban(*context_, "username", "u", now_).error().code, Errc::not_found);
}

}  // namespace
}  // namespace meshmq::admin
