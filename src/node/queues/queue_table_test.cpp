#include "node/queues/queue_table.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

class QueueRows : public ::testing::Test {
 protected:
  void write(const QueueTable::Row& row) { table.apply(row.id, row.value); }

  QueueTable table;
  broker::QueueDefinition jobs{.name = "jobs", .filter = "jobs/#"};
};

TEST_F(QueueRows, EverySettingIsStored) {
  jobs = {"jobs",
          "a/+",
          Duration(1500),
          broker::DispatchStrategy::hash_topic,
          7,
          1025,
          broker::QueueOverflow::drop_oldest,
          Duration(60'000),
          Duration(0),
          0};
  write(table.declaration(jobs));
  EXPECT_TRUE(jobs == *table.catalog()->find("jobs"));
}

TEST_F(QueueRows, AQueueThatIsDeclaredAgainHasNewLanes) {
  write(table.declaration(jobs));
  const broker::DeclaredQueue former = *table.catalog()->find("jobs");
  write(table.deletion("jobs"));
  EXPECT_TRUE(table.catalog()->all().empty());
  write(table.declaration(jobs));
  EXPECT_TRUE(table.is_deleted(former.lane) && table.is_deleted(former.partner_lane));
  EXPECT_FALSE(table.is_deleted(table.catalog()->find("jobs")->lane));
}

TEST_F(QueueRows, ConcurrentDeclarationsLoseNoLane) {
  write(table.declaration(jobs));
  jobs.deliveries_max = 3;
  write(QueueTable().declaration(jobs));
  EXPECT_EQ(table.size(), 1U);
  jobs.filter = "other";
  write(QueueTable().declaration(jobs));
  write(table.update(*table.catalog()->find("jobs~2")));
  EXPECT_EQ(table.renamed(), std::vector<std::string>{"jobs~2"});
  write(table.deletion("jobs~2"));
  EXPECT_EQ(table.size(), 1U);
}

}  // namespace
}  // namespace meshmq::node
