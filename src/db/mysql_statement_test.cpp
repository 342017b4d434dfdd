#include "db/mysql_statement.hpp"

#include <gtest/gtest.h>

namespace meshmq::db {
namespace {

TEST(MysqlStatement, RepeatsOnlyTheTuple) {
  const MysqlStatement insert(
      "INSERT INTO d.`T` (a, `B`) VALUES (f(?, ')?'), ?) ON DUPLICATE KEY UPDATE a = VALUES(a)");
  EXPECT_EQ(insert.for_rows(2),
            "INSERT INTO d.`T` (a, `B`) VALUES (f(?, ')?'), ?),(f(?, ')?'), ?) ON DUPLICATE KEY UPDATE a = "
            "VALUES(a)");
  EXPECT_EQ(insert.table, "d.`T`");
  ASSERT_EQ(insert.targets.size(), 1U);
  EXPECT_EQ(insert.targets[0].column, "b");
  EXPECT_EQ(insert.targets[0].parameter, 1U);
}

TEST(MysqlStatement, LeavesAloneWhatItCannotJoin) {
  for (const char* sql :
       {"", "insert", "insert t values (?", "insert t (a", "insert t values ('", "call p(?)",
        "update t set a = ?", "insert t values (?), (?)", "insert t values (?) on duplicate key update a = ?",
        "insert t values ((select max(a) from t), ?)", "insert t values (?) -- )",
        R"(insert t values ('\')', ?))"})
    EXPECT_FALSE(MysqlStatement(sql).takes_many_rows()) << sql;
}

}  // namespace
}  // namespace meshmq::db
