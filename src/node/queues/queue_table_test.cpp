#include "node/queues/queue_table.hpp"

#include <gtest/gtest.h>

namespace meshmq::node {
namespace {

class QueueRows : public ::testing::Test {
 protected:
  void write(const QueueTable::Row& row) { table.apply(row.id, row.value); }

  void write(const std::vector<QueueTable::Row>& rows) {
    for (const QueueTable::Row& row : rows) write(row);
  }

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
          0,
          broker::QueueOverflow::refuse};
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

TEST_F(QueueRows, ARevivedGenerationHandsItsMessagesToTheLatest) {
  const QueueTable::Row first = table.declaration(jobs);
  write(first);
  const std::string revived = table.find("jobs")->lane;
  for (int i = 0; i < 10; ++i) {
    write(table.deletion("jobs"));
    write(table.declaration(jobs));
  }
  const broker::QueueCatalogPtr before = table.catalog();
  write(first);
  EXPECT_EQ(table.find("jobs")->lane, before->find("jobs")->lane);
  EXPECT_EQ(table.catalog()->of_lane(revived)->successor_lane, before->find("jobs")->lane);
  write(table.deletion("jobs"));
  EXPECT_TRUE(table.catalog()->empty());
  EXPECT_EQ(table.catalog()->changes_since(*before).size(), 2U);
}

TEST_F(QueueRows, ConcurrentDeclarationsLoseNoLane) {
  write(table.declaration(jobs));
  jobs.deliveries_max = 3;
  write(QueueTable().declaration(jobs));
  EXPECT_EQ(table.size(), 1U);
  jobs.filter = "other";
  write(QueueTable().declaration(jobs));
  write(table.update(*table.catalog()->find("jobs~2")));
  EXPECT_EQ(table.renamed(), std::set<std::string>{"jobs~2"});
  write(table.deletion("jobs~2"));
  EXPECT_EQ(table.size(), 1U);
}

}  // namespace
}  // namespace meshmq::node
