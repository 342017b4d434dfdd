// The cost of listings, counted in slices.

#include "rest/server/paging.hpp"

#include <fmt/format.h>

#include <boost/json/parse.hpp>

#include "admin/commands/command_table.hpp"
#include "admin/context/context_harness.hpp"
#include "node/access/access_admin.hpp"
#include "node/retained_and_delayed.hpp"
#include "sasl/base64.hpp"

namespace meshmq::rest {
namespace {

class LargeTables : public admin::testing::ContextTest {
 protected:
  static constexpr std::int64_t table_rows = 2 * node::Jobs::slice_units + 100;

  LargeTables() {
    context_->defaults = {.application = {"admin", "secret"}};
    node::AccessTables& tables = control_->access().tables();
    for (std::int64_t n = 0; n < table_rows; ++n) {
      const node::Subject user{node::SubjectKind::username, fmt::format("n{:04}", n)};
      retain(user.name);
      tables.put_user(user, {}, now_);
      tables.put_acl_rule(user, "t", {.created_at = n}, now_);
      tables.put_acl_list(user, {}, now_);
      tables.put_ban(user, {}, now_);
      control_->messages().delayed().add(mqtt::Message::make({.topic = user.name}), now_.wall + n, now_);
    }
    retain("$other/topic");
    tables.put_user({node::SubjectKind::client_id, "other"}, {}, now_);
  }

  void count_slices() {
    for (slices_ = 0; !control_->jobs().idle(); ++slices_) control_->jobs().run_slice(now_);
    settle();
  }
  boost::json::object get(const std::string& target) {
    std::string body;
    const http::Headers headers = {{"authorization", "Basic " + sasl::to_base64("admin:secret")}};
    api_.handle({"GET", target, headers, "", "127.0.0.1"}, now_,
                [&](const http::Response& response) { body = response.body; });
    count_slices();
    return boost::json::parse(body).as_object();
  }

  ApiServer api_{*context_, {}, Logger()};
  std::size_t slices_ = 0;
};

TEST_F(LargeTables, AFirstPageTakesOneSliceAndCountsAllRows) {
  for (const char* list : {"v4/retained?_", "v4/delayed?_", "v4/auth_username?_", "v4/acl/username?_",
                           "v5/authentication/password_based:built_in_database/users?",
                           "v5/authorization/sources/built_in_database/rules/users?"}) {
    SCOPED_TRACE(list);
    const auto page = get(fmt::format("/api/{}limit=10", list));
    EXPECT_EQ(slices_, 1U);
    EXPECT_EQ(page.at("data").as_array().size(), 10U);
    EXPECT_EQ(page.at("meta").at("count").as_int64(), table_rows);
  }
}

TEST_F(LargeTables, ExpiredBansAreNotCounted) {
  control_->access().tables().put_ban({node::SubjectKind::username, "z"}, {.until_s = now_.wall / 1000 + 1},
                                      now_);
  EXPECT_EQ(get("/api/v4/banned?_limit=1").at("meta").at("count").as_int64(), table_rows + 1);
  pass(std::chrono::seconds(1));
  EXPECT_EQ(get("/api/v4/banned?_limit=1").at("meta").at("count").as_int64(), table_rows);
}

TEST_F(LargeTables, LatePagesAndSearchesTakeSeveralSlices) {
  EXPECT_EQ(get("/api/v4/retained?_limit=10&_page=410").at("data").at(9).at("topic"), "n4099");
  EXPECT_EQ(slices_, 3U);
  EXPECT_EQ(get("/api/v4/acl/username?_limit=10&_page=410").at("data").at(9).at("username"), "n0000");
  EXPECT_EQ(get("/api/v5/banned?like_username=999&limit=1").at("meta").at("count").as_int64(), 4);
  EXPECT_EQ(slices_, 3U);
  EXPECT_TRUE(get("/api/v4/auth_username?_limit=10&_page=411").at("data").as_array().empty());
}

TEST_F(LargeTables, CommandsWorkThroughTablesInSlices) {
  admin::CommandTable commands(*context_);
  std::string text;
  const auto run = [&](const std::vector<std::string>& words) {
    commands.run(words, {.json = true}, now_, [&](const admin::Answer& answer) { text = answer.text; });
    count_slices();
    EXPECT_GT(slices_, 10U) << words[0];
    return boost::json::parse(text);
  };
  for (const char* table : {"user", "acl", "banned", "delayed"})
    EXPECT_EQ(std::ssize(run({table, "list"}).as_array()), table_rows);
  EXPECT_EQ(std::ssize(run({"retainer", "topics"}).as_array()), table_rows);
  EXPECT_EQ(run({"retainer", "clean"}).at("cleaned").as_int64(), table_rows);
  EXPECT_EQ(control_->stats().retained, 1U);
}

}  // namespace
}  // namespace meshmq::rest
