#include "server/disk/former_name.hpp"

#include <gtest/gtest.h>

#include "cluster/contract/membership.hpp"

namespace meshmq::server {
namespace {

using cluster::ClusterId;
using cluster::Membership;

TEST(FormerName, OnlyAnotherAddressIsTheSameNode) {
  EXPECT_TRUE(only_address_differs("meshmq@10.0.0.2", "meshmq@10.0.0.1"));
  EXPECT_TRUE(only_address_differs("meshmq@fd00::2", "meshmq@10.0.0.1"));
  EXPECT_FALSE(only_address_differs("meshmq@10.0.0.2", "other@10.0.0.1"));
  EXPECT_FALSE(only_address_differs("meshmq@10.0.0.2", "meshmq@host.lan"));
  EXPECT_FALSE(only_address_differs("meshmq@host.lan", "meshmq@10.0.0.1"));
  EXPECT_FALSE(only_address_differs("meshmq@one.lan", "meshmq@two.lan"));
  EXPECT_TRUE(
      only_address_differs("m@10-1-2-3.space.pod.cluster.local", "m@10-1-9-9.space.pod.cluster.local"));
  EXPECT_TRUE(only_address_differs("m@fd00--3.space.pod.cluster.local", "m@fd00--9.space.pod.cluster.local"));
  EXPECT_FALSE(
      only_address_differs("m@10-1-2-3.blue.pod.cluster.local", "m@10-1-9-9.green.pod.cluster.local"));
}

TEST(FormerName, KeepsItsPlaceInTheCluster) {
  Membership before("a@10.0.0.1", ClusterId(7));
  before.join("b@h", {1000, "a@10.0.0.1"});
  // The address was another node's once, which an operator removed.
  before.join("a@10.0.0.2", {2000, "b@h"});
  before.remove("a@10.0.0.2", {UINT64_MAX / 2, "b@h"});
  const auto after =
      Membership::restore(renamed_membership(before.image(), "a@10.0.0.1", "a@10.0.0.2", 1), "a@10.0.0.2");
  ASSERT_TRUE(after);
  EXPECT_EQ(after->id(), ClusterId(7));
  EXPECT_TRUE(after->is_member("a@10.0.0.2"));
  EXPECT_EQ(after->others(), (std::vector<std::string>{"a@10.0.0.1", "b@h"}));
  // Who still thinks it removed takes its word.
  EXPECT_TRUE(before.merge(after->records()));
  EXPECT_TRUE(before.is_member("a@10.0.0.2"));
}

TEST(FormerName, AloneItLeavesNobodyBehind) {
  const Membership before("a@10.0.0.1", ClusterId(7));
  const auto after =
      Membership::restore(renamed_membership(before.image(), "a@10.0.0.1", "a@10.0.0.2", 1), "a@10.0.0.2");
  ASSERT_TRUE(after);
  EXPECT_TRUE(after->alone());
  EXPECT_TRUE(after->is_member("a@10.0.0.2"));
  EXPECT_EQ(renamed_membership("rubbish", "a@10.0.0.1", "a@10.0.0.2", 1), "");
}

}  // namespace
}  // namespace meshmq::server
