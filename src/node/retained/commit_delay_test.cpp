#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "node/retained/publisher_pace.hpp"
#include "node/tables/store_writer.hpp"

namespace meshmq::node {
namespace {

/// Starts with a batch committed at 1000 ms.
class CommitDelayTest : public ::testing::Test, public StorePort {
 protected:
  void SetUp() override {
    deferred("first");
    ASSERT_EQ(committed_at(1000), 1U) << "an idle store does not wait";
  }
  void store(StoreBatch batch) override { submitted = std::move(batch); }
  static TimePoint at(int ms) { return TimePoint(Duration(ms)); }
  std::uint64_t urgent(const std::string& key) { return writer.write(StoreArea::rows, key, "v"); }
  void deferred(const std::string& key) { writer.defer(urgent(key)); }
  std::size_t committed_at(int ms) {
    writer.end_of_turn({at(ms), 0});
    if (!submitted.empty()) writer.stored({}, {at(ms), 0});
    return std::exchange(submitted, {}).size();
  }

  StoreBatch submitted;
  StoreWriter writer{*this, Logger(), Duration(5)};
  PublisherPace pace{Duration(5)};
};

TEST_F(CommitDelayTest, DeferredChangesShareOneBatch) {
  deferred("a");
  EXPECT_EQ(committed_at(1001), 0U);
  deferred("b");
  EXPECT_EQ(committed_at(1004), 0U);
  EXPECT_FALSE(writer.idle());
  EXPECT_EQ(writer.deferred_until(), at(1005));
  EXPECT_EQ(committed_at(1005), 2U);
  EXPECT_FALSE(writer.deferred_until());
}

TEST_F(CommitDelayTest, AnUrgentChangeNeverWaits) {
  deferred("a");
  urgent("b");
  EXPECT_EQ(committed_at(1001), 2U);
  urgent("c");
  deferred("d");
  EXPECT_EQ(committed_at(1002), 2U);
}

TEST_F(CommitDelayTest, ALargeBatchDoesNotWait) {
  for (std::uint64_t i = 0; i < StoreWriter::deferred_max; ++i) deferred(std::to_string(i));
  EXPECT_EQ(committed_at(1001), StoreWriter::deferred_max);
}

TEST_F(CommitDelayTest, AFailingDiskAsksForNoEarlyTurns) {
  deferred("a");
  writer.end_of_turn({at(1005), 0});
  writer.stored({fail(Errc::io, "full"), std::exchange(submitted, {})}, {at(1005), 0});
  EXPECT_FALSE(writer.deferred_until());
  EXPECT_EQ(committed_at(2005), 1U);
}

TEST_F(CommitDelayTest, TheFirstDeadlineHoldsForAllChanges) {
  writer.defer_after(urgent("a") - 1, at(2020));
  writer.defer_after(urgent("b") - 1, at(2030));
  EXPECT_EQ(committed_at(2019), 0U);
  EXPECT_EQ(committed_at(2020), 2U);
}

TEST_F(CommitDelayTest, ALaterDeadlineDoesNotDelayWhatIsUrgent) {
  writer.defer_after(urgent("a") - 1, at(2020));
  writer.hurry();
  writer.defer_after(urgent("b") - 1, at(2020));
  EXPECT_EQ(committed_at(2000), 2U);
  urgent("c");
  writer.defer_after(urgent("d") - 1, at(2020));
  EXPECT_EQ(committed_at(2000), 2U);
}

TEST_F(CommitDelayTest, OnlyPublishersThatWereSilentAreOccasional) {
  EXPECT_TRUE(pace.note("a", at(1000)));
  EXPECT_TRUE(pace.note("b", at(1001)));
  EXPECT_FALSE(pace.note("a", at(1049)));
  EXPECT_TRUE(pace.note("b", at(1051)));
  EXPECT_FALSE(pace.note("a", at(1098)));
}

TEST_F(CommitDelayTest, PublishersBeyondTheLimitDoNotWait) {
  for (std::size_t i = 0; i < PublisherPace::publishers_max; ++i) pace.note(std::to_string(i), at(1000));
  EXPECT_FALSE(pace.note("new", at(1001)));
  EXPECT_TRUE(pace.note("new", at(1100)));
}

}  // namespace
}  // namespace meshmq::node
