#include "access/exact_names.hpp"

#include <gtest/gtest.h>

namespace meshmq::access {
namespace {

std::string exact(const std::string& statement) {
  return with_exact_conditions(statement, "same({},{})");
}

TEST(ExactNames, EveryWholeConditionGetsATest) {
  EXPECT_EQ(exact("select p from t WHERE t.`name`='%u' limit 1"),
            "select p from t WHERE (t.`name` = '%u' and same(t.`name`,'%u')) limit 1");
  EXPECT_EQ(exact("where a = '%u' or b = '%c' or ('${username}' = c)"),
            "where (a = '%u' and same(a,'%u')) or (b = '%c' and same(b,'%c')) or "
            "((c = '${username}' and same(c,'${username}')))");
}

TEST(ExactNames, OtherExpressionsStayAsTheyAre) {
  for (const std::string text :
       {"call login('%u')", "where lower(a) = '%u'", "where a = '%u' || '@home'", "where a || b = '%u'",
        "where a = '%a'", "where 7 = '%u'", "where a != '%u'"})
    EXPECT_EQ(exact(text), text);
}

TEST(ExactNames, OnlyDenyRowsAreWidened) {
  db::Rows rows = {{{"0"}, {}, {"ann"}, {}}, {{"1"}, {}, {"ann"}, {}}, {{"0"}, {}, {"bob"}, {"C1"}}};
  const std::string name = "ANN ";
  widen_deny_rows(rows, &name, nullptr);
  EXPECT_EQ(rows,
            (db::Rows{{{"0"}, {}, {"ANN "}, {}}, {{"1"}, {}, {"ann"}, {}}, {{"0"}, {}, {"bob"}, {"C1"}}}));
}

TEST(ExactNames, AttributesAreThoseComparedWithTheWholeName) {
  EXPECT_EQ(name_attributes("(|(mail=${user})(cn=x-${user})(sn=${user}@home))uid=${user},ou=a"),
            (std::vector<std::string>{"mail", "uid"}));
}

}  // namespace
}  // namespace meshmq::access
