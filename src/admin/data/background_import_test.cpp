#include "admin/context/context_harness.hpp"
#include "admin/data/user_import.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::admin {
namespace {

class BackgroundImportTest : public testing::ContextTest {
 protected:
  static node::Subject user(const std::string& name) { return {node::SubjectKind::username, name}; }
  node::AccessTables& tables() { return control_->access().tables(); }
  void start_import(std::vector<ImportedUser> users, UsersImported done) {
    store_users(*context_, std::move(users), {.overwrite = true, .background = true}, now_, std::move(done));
  }
};

TEST_F(BackgroundImportTest, ChangesAfterTheCommandAreNotUndone) {
  for (const char* name : {"deleted", "changed", "twice"})
    tables().put_user(user(name), {.hash = "old"}, now_);
  start_import({{"deleted", "pw"}, {"changed", "pw"}, {"twice", "pw"}, {"twice", "last"}},
               [&](const auto& report) {
                 EXPECT_EQ(report->pending, 4U);
                 tables().remove_user(user("deleted"), now_);
                 tables().put_user(user("changed"), {.hash = "new"}, now_);
               });
  settle();
  EXPECT_FALSE(tables().user(user("deleted")));
  EXPECT_EQ(tables().user(user("changed"))->hash, "new");
  EXPECT_TRUE(sasl::password_fits(tables().user(user("twice"))->hash, "last"));
}

TEST_F(BackgroundImportTest, OnlyOneRunsAtATime) {
  std::map<std::string, bool> accepted;
  for (const std::string name : {"first", "second", "later"}) {
    start_import({{name, "pw"}},
                 [&accepted, name](const auto& report) { accepted[name] = report.has_value(); });
    if (name != "first") settle();
  }
  EXPECT_EQ(accepted, (decltype(accepted){{"first", true}, {"second", false}, {"later", true}}));
}

}  // namespace
}  // namespace meshmq::admin
