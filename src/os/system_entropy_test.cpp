#include "os/system_entropy.hpp"

#include <gtest/gtest.h>

#include <set>

namespace meshmq::os {
namespace {

TEST(SystemEntropy, RepeatsNothingAcrossRefillsAndInstances) {
  SystemEntropy one;
  SystemEntropy other;
  std::set<std::uint64_t> seen;
  for (int n = 0; n < 500; ++n) seen.insert({one.next(), other.next()});
  EXPECT_EQ(seen.size(), 1000U);
}

TEST(SystemEntropy, EveryByteOfASecretVaries) {
  SystemEntropy entropy;
  for (std::size_t position = 0; position < 19; ++position) {
    std::set<char> seen;
    for (int n = 0; n < 1000; ++n) seen.insert(entropy.bytes(19).at(position));
    EXPECT_GT(seen.size(), 200U) << position;
  }
}

}  // namespace
}  // namespace meshmq::os
