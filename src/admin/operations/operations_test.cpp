// The operations behind meshmq_ctl and both APIs.

#include <gtest/gtest.h>

#include "admin/context/context_harness.hpp"
#include "admin/operations/acl.hpp"
#include "admin/operations/administrators.hpp"
#include "admin/operations/api_keys.hpp"
#include "admin/operations/clients.hpp"
#include "admin/operations/messages.hpp"
#include "admin/operations/traces.hpp"
#include "admin/operations/users.hpp"
#include "node/access/access_admin.hpp"

namespace meshmq::admin {

namespace {

using namespace std::chrono_literals;

class Operations : public testing::ContextTest {
 protected:
  Operations() { context_->defaults = {.application = {"key", "s"}, .user = {"boss", "first"}}; }

  /// Runs an asynchronous operation to its end.
  template <class Value, class Operation, class... Arguments>
  Value finish(Operation operation, const Arguments&... arguments) {
    std::vector<Value> results;
    operation(*context_, arguments..., [&](const Value& result) { results.push_back(result); });
    settle();
    EXPECT_EQ(results.size(), 1U);
    return results.at(0);
  }
  Checked<void> change(const std::string& name, const AdministratorChange& wanted) {
    return finish<Checked<void>>(put_administrator, name, wanted, now_);
  }
  std::string token_of(const std::string& name, const std::string& password) {
    return finish<std::optional<LoginToken>>(log_in, name, password, 1h, now_).value().token;
  }
  bool is_valid(const std::string& token) { return find_login(*context_, token, now_).has_value(); }
  node::AccessTables& tables() { return control_->access().tables(); }

  const node::Subject ann_{node::SubjectKind::username, "ann"};
  const std::string too_long_ = std::string(65536, 'x');
};

TEST_F(Operations, AShortStringFitsSixteenBits) {
  EXPECT_EQ(ShortString::of(too_long_.substr(1), "tags").value().str().size(), 65535U);
  EXPECT_EQ(ShortString::of(too_long_, "tags").error().message, "tags must be at most 65535 bytes long");
}

TEST_F(Operations, AUserNeedsANameThatAClientCanSend) {
  const auto add = [&](const std::string& name) {
    return finish<Result<node::UserRow>>(put_user, node::Subject{ann_.kind, name},
                                         UserChange{.password = "p", .add = true}, now_);
  };
  for (const std::string& name : {std::string(), too_long_, std::string("a\0b", 3)}) EXPECT_FALSE(add(name));
  EXPECT_EQ(context_->write_count(), 0U);
  EXPECT_TRUE(add("ann"));
  EXPECT_EQ(add("ann").error().code, Errc::already_exists);
  EXPECT_TRUE(remove_user(*context_, ann_, now_));
  EXPECT_FALSE(remove_user(*context_, ann_, now_));
}

TEST_F(Operations, AScramUserExistsForAllMechanismsOrNone) {
  const auto put = [&](const ScramUserChange& wanted) {
    return finish<Result<void>>(put_scram_user, wanted, now_);
  };
  EXPECT_EQ(put({"ann", "p"}).error().code, Errc::not_found);
  EXPECT_FALSE(put({"ann", "p", 1, true}));
  EXPECT_TRUE(put({"ann", "p", {}, true}));
  EXPECT_TRUE(tables().scram_user(sasl::Digest::sha512, "ann"));
  EXPECT_TRUE(remove_scram_user(*context_, "ann", now_));
  EXPECT_FALSE(tables().is_scram_user("ann"));
}

TEST_F(Operations, AnInvalidAclRuleNamesItsField) {
  EXPECT_EQ(NewAclRule::of({ann_, "a/#/b", "pub", "allow"}).error().field, "topic");
  EXPECT_EQ(NewAclRule::of({ann_, "a", "read", "allow"}).error().field, "action");
  EXPECT_EQ(NewAclRule::of({ann_, "a", "pub", "yes"}).error().field, "access");
  for (const std::string& name : {std::string(), too_long_})
    EXPECT_FALSE(NewAclRule::of({{ann_.kind, name}, "a", "pub", "allow"}));
}

TEST_F(Operations, TheLaterAclRuleWinsWithinAMillisecond) {
  for (const char* filter : {"b", "c", "a"}) {
    add_acl_rules(*context_, std::vector{NewAclRule::of({ann_, filter, "pub", "deny"}).value()}, now_);
    EXPECT_EQ(tables().rules_of(ann_).front().first.topic, filter);
  }
}

TEST_F(Operations, AclListsAreAddedAllOrNone) {
  const node::AclListEntry list{ann_, broker::AclRules(1, {.allow = true, .everywhere = true})};
  EXPECT_FALSE(add_acl_lists(*context_, std::vector{list, list}, now_));
  EXPECT_FALSE(tables().acl_list(ann_));
  EXPECT_TRUE(add_acl_lists(*context_, {&list, 1}, now_));
  EXPECT_EQ(put_or_remove_acl_list(*context_, {ann_, {}}, false, now_).error().code, Errc::already_exists);
  EXPECT_TRUE(put_or_remove_acl_list(*context_, {ann_, {}}, true, now_));
  EXPECT_FALSE(tables().acl_list(ann_));
}

TEST_F(Operations, AnApiKeyKeepsWhatIsNotChanged) {
  const auto added =
      add_api_key(*context_, "ops", {}, {.name = "Ops", .role = node::Role::viewer}, now_).value();
  EXPECT_EQ(add_api_key(*context_, "ops", "mine", {}, now_).error().code, Errc::already_exists);
  EXPECT_TRUE(update_api_key(*context_, "ops", {.enabled = false}, now_));
  const auto stored = application_of(*context_, "ops").value();
  EXPECT_EQ(std::tie(stored.secret, stored.name, stored.role),
            std::tie(added.secret, added.name, added.role));
  EXPECT_FALSE(stored.enabled);
}

TEST_F(Operations, TheConfiguredAccountsStayAdministrators) {
  EXPECT_FALSE(update_api_key(*context_, "key", {.role = node::Role::viewer}, now_));
  EXPECT_TRUE(update_api_key(*context_, "key", {.role = node::Role::administrator}, now_));
  EXPECT_EQ(change("boss", {.password = "second", .role = node::Role::viewer}).error().field, "role");
  EXPECT_FALSE(remove_administrator(*context_, "boss", true, now_));
  EXPECT_EQ(context_->write_count(), 0U);
}

TEST_F(Operations, TheLastAdministratorIsDeletedOnlyOnRequest) {
  context_->defaults.user = {};
  ASSERT_TRUE(change("ann", {.password = "p", .add = true}));
  EXPECT_FALSE(change("ann", {.role = node::Role::viewer}));
  EXPECT_FALSE(remove_administrator(*context_, "ann", false, now_));
  EXPECT_TRUE(remove_administrator(*context_, "ann", true, now_));
}

TEST_F(Operations, ALoginEndsByLogoutExpiryOrAnotherConfiguredPassword) {
  const std::string first = token_of("boss", "first");
  const std::string second = token_of("boss", "first");
  log_out(*context_, first, now_);
  EXPECT_FALSE(is_valid(first));
  EXPECT_TRUE(is_valid(second));
  pass(1h);
  EXPECT_FALSE(is_valid(second));
  const std::string third = token_of("boss", "first");
  context_->defaults.user.secret = "another";
  EXPECT_FALSE(is_valid(third));
}

TEST_F(Operations, RestoringAnOldPasswordRevivesNoLogin) {
  ASSERT_TRUE(change("ann", {.password = "old", .add = true}));
  const auto before = administrator_of(*context_, "ann").value();
  const std::string token = token_of("ann", "old");
  ASSERT_TRUE(change("ann", {.password = "new"}));
  control_->access().accounts().put_administrator("ann", before, now_);
  EXPECT_FALSE(is_valid(token));
}

TEST_F(Operations, ManyLoginsOfOneUserEndOnlyItsOwn) {
  const std::string token = token_of("boss", "first");
  node::LoginTokens& tokens = control_->access().accounts().tokens();
  for (WallMillis i = 0; i < WallMillis{node::LoginTokens::tokens_max}; ++i)
    tokens.add(std::to_string(i), {.expires_at = 2 * now_.wall + i, .username = "script"}, now_);
  EXPECT_TRUE(is_valid(token));
  EXPECT_FALSE(tokens.find("0", now_));
  EXPECT_TRUE(tokens.find("1", now_));
}

TEST_F(Operations, OnlyAValidSubscriptionReachesTheWorkers) {
  const auto apply = [&](const SubscriptionChange& wanted) {
    return finish<Checked<void>>(change_subscription, wanted, now_);
  };
  for (const std::string& filter :
       {std::string("a/#/b"), std::string("$share/g"), "$share/" + too_long_ + "/t"})
    EXPECT_EQ(apply({.client_id = "known", .filter = filter}).error().field, "topic");
  EXPECT_EQ(apply({.client_id = "known", .filter = "$share/g/t", .no_local = true}).error().field, "nl");
  EXPECT_TRUE(changes_.empty());
  EXPECT_TRUE(apply({.client_id = "known", .filter = "t", .no_local = true}));
  EXPECT_TRUE(changes_.at(0).no_local);
  EXPECT_EQ(apply({.client_id = "other", .filter = "t"}).error().code, Errc::not_found);
}

TEST_F(Operations, AKickReportsWhetherTheClientExisted) {
  EXPECT_TRUE(finish<bool>(kick_client, "known", now_));
  EXPECT_FALSE(finish<bool>(kick_client, "other", now_));
}

TEST_F(Operations, AnInvalidMessageNamesItsField) {
  const std::pair<MessageRequest, std::string_view> cases[] = {
      {{.topic = too_long_}, "topic"},
      {{.topic = "$delayed/soon/t"}, "topic"},
      {{.topic = "t", .publisher = "a\0"}, "clientid"},
      {{.topic = "t", .content_type = "\xff"}, "content_type"},
      {{.topic = "t", .response_topic = "#"}, "response_topic"},
      {{.topic = "t", .user_properties = {{"k", "\0"}}}, "user_properties"}};
  for (const auto& [request, field] : cases)
    EXPECT_EQ(make_message(*control_, request, now_).error().field, field);
  EXPECT_TRUE(make_message(*control_, {.topic = "t", .correlation_data = "\0\xff"}, now_));
}

TEST_F(Operations, OnlyCleaningTakesAFilterOfRetainedMessages) {
  for (const char* name : {"a/1", "a/2", "a/3", "b"}) retain(name);
  EXPECT_EQ(remove_retained(*context_, "a/#", now_).error().code, Errc::invalid_argument);
  EXPECT_FALSE(finish<Result<std::size_t>>(clean_retained, "a/#/1"));
  EXPECT_FALSE(context_->has_written_since(0));
  EXPECT_TRUE(remove_retained(*context_, "a/1", now_));
  EXPECT_TRUE(context_->has_written_since(0));
  EXPECT_EQ(finish<Result<std::size_t>>(clean_retained, "a/#").value(), 2U);
}

TEST_F(Operations, TracesOfOneClientGetDistinctNamesAndStopTogether) {
  for (const char* name : {"clientid-a_b", "clientid-a_b-2"})
    EXPECT_EQ(start_trace(*context_, "", {.value = "a/b"}, 1min, now_).value(), name);
  EXPECT_TRUE(stop_traces(*context_, broker::TraceKind::client_id, "a/b", now_));
  EXPECT_FALSE(stop_traces(*context_, broker::TraceKind::client_id, "a/b", now_));
}

}  // namespace

}  // namespace meshmq::admin
