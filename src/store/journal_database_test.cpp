// A database whose rows are in segments.

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <future>

#include "node/segments/layout.hpp"
#include "store/database.hpp"

namespace meshmq::store {
namespace {

class JournalDatabase : public ::testing::Test {
 protected:
  JournalDatabase() {
    for (std::uint64_t row = 0; row < 100; ++row) {
      query.keys.push_back(node::segments::Series{query.area, "\5"}.key(row));
      rows.push_back({query.area, query.keys.back(), std::string(100, 'x')});
    }
    EXPECT_TRUE(open()->write({&rows, 1}, Sync::no));
  }
  ~JournalDatabase() override { std::filesystem::remove_all(path); }

  std::unique_ptr<Database> open() const { return Database::open(path, "n@h", Contents::journal).value(); }

  const std::string path = ::testing::TempDir() + "meshmq-journal-" + std::to_string(::getpid());
  node::StoreQuery query;
  node::StoreBatch rows;
};

TEST_F(JournalDatabase, AReaderWithoutSegmentsIsRefusedUntilADowngrade) {
  ASSERT_TRUE(open()->downgrade(1000));
  const auto refused = Database::open(path, "n@h");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::unsupported);
  ASSERT_TRUE(open()->downgrade());
  EXPECT_TRUE(Database::open(path, "n@h").value()->read(query)->rows == rows);
}

TEST_F(JournalDatabase, AReadThatWaitsDoesNotSeeLaterWrites) {
  std::promise<void> erased;
  std::vector<node::StoreBatch> answers;
  const auto collect = [&](Result<node::StorePage> page) { answers.push_back(page.value().rows); };
  const auto database = open();
  ASSERT_TRUE(database->read(query));
  database->read(query, [&](const Result<node::StorePage>&) { erased.get_future().wait(); });
  database->read(query, collect);
  node::StoreBatch none = rows;
  for (node::StoreChange& row : none) row.value.reset();
  EXPECT_TRUE(database->write({&none, 1}, Sync::no));
  erased.set_value();
  database->read({.to = "\xFF"}, collect);
  EXPECT_TRUE(answers == (std::vector<node::StoreBatch>{rows, {}}));
}

}  // namespace
}  // namespace meshmq::store
