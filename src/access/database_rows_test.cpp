#include "access/database_rows.hpp"

#include <gtest/gtest.h>

#include "broker/acl/client_acl.hpp"

namespace meshmq::access {
namespace {

db::Row cells(std::initializer_list<const char*> texts) {
  db::Row row;
  for (const char* text : texts) row.push_back(text == nullptr ? db::Cell{} : db::Cell{text});
  return row;
}

/// Of the client `c1` at 10.1.1.1, who may do what no rule speaks of.
broker::ClientAclPtr rights_by(const node::AuthAnswer& answer, std::string_view username = "ann") {
  return broker::ClientAcl::make({&answer.rules, 1}, {"c1", username, "\x0a\x01\x01\x01"}, true);
}

TEST(DatabaseRows, OfSqlHoldForWhoFitsAllThatTheyName) {
  const auto answer = sql_rules_answer({cells({"0", "10.0.0.0/8", "ann", "c1", "2", "all"}),
                                        cells({"0", "10.0.0.0/16", "ann", nullptr, "2", "address"}),
                                        cells({"0", "", "ann", "c2", "2", "id"}),
                                        cells({"f", "192.0.2.1", "$all", "c2", "2", "everybody"})});
  EXPECT_FALSE(rights_by(answer)->may_publish("all"));
  EXPECT_TRUE(rights_by(answer)->may_subscribe("all"));
  EXPECT_TRUE(rights_by(answer)->may_publish("address"));
  EXPECT_TRUE(rights_by(answer)->may_publish("id"));
  EXPECT_FALSE(rights_by(answer)->may_publish("everybody"));
  EXPECT_EQ(answer.rules->front().row, 4U);
}

TEST(DatabaseRows, OfSqlThatCannotBeReadAllowNothing) {
  for (const db::Row& row :
       {cells({"1", "", "", "", "3", "#"}), cells({"1", "here", "ann", "", "3", "#"}),
        cells({"1", "", "ann", "", "4", "#"}), cells({"1", "", "ann", "", "3", "#/a"})}) {
    const auto answer = sql_rules_answer({row});
    EXPECT_TRUE(answer.rules->empty());
    EXPECT_NE(answer.why.find("skipped the ACL rule"), std::string::npos);
  }
  for (const db::Row& row :
       {cells({"0", "", "ann", "", "4", "#"}), cells({"0", "", "ann", "", "3", "secret/#/"}),
        cells({"no", "", "ann", "", "3", "#"}), cells({"1", "#"})}) {
    EXPECT_EQ(sql_rules_answer({row}).decision, node::AuthAnswer::Decision::failed);
  }
}

TEST(DatabaseRows, OfRedisAndMongoAreAWhitelistInWhichNoNameIsAWildcard) {
  for (const auto& answer : {redis_rules_answer(cells({"x-%u", "2", "a/%u", "3"})),
                             mongo_rules_answer({cells({"x-%u", nullptr, "a/%u"})})}) {
    EXPECT_TRUE(rights_by(answer)->may_publish("x-ann"));
    EXPECT_FALSE(rights_by(answer)->may_subscribe("x-ann"));
    EXPECT_TRUE(rights_by(answer)->may_subscribe("a/ann"));
    EXPECT_FALSE(rights_by(answer, "#")->may_subscribe("a/ann"));
  }
  EXPECT_TRUE(rights_by(redis_rules_answer({}))->may_publish("any"));
  EXPECT_TRUE(
      rights_by(directory_rules_answer(cells({"uid=ann", "a", nullptr, nullptr})))->may_publish("any"));
}

TEST(DatabaseRows, WithoutAPasswordRefuse) {
  EXPECT_EQ(password_answer("plain", cells({nullptr})).decision, node::AuthAnswer::Decision::deny);
  EXPECT_EQ(directory_password_answer({}).decision, node::AuthAnswer::Decision::deny);
  EXPECT_TRUE(directory_password_answer({"plain", "{CRYPT}$2b$"}).password.slow);
}

}  // namespace
}  // namespace meshmq::access
