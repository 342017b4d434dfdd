// What operators have entered goes to a document and comes back.

#include "admin/data/backup.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "admin/commands/command_table.hpp"
#include "admin/context/accounts.hpp"
#include "admin/context/audit.hpp"
#include "admin/context/context_harness.hpp"
#include "admin/data/backup_harness.hpp"
#include "admin/data/retained_import.hpp"
#include "node/access/access_admin.hpp"
#include "node/retained_and_delayed.hpp"
#include "node/tables/shared_settings.hpp"
#include "sasl/base64.hpp"
#include "sasl/digest.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::admin {
namespace {

using node::Subject;
using node::SubjectKind;

class BackupTest : public testing::ContextTest {
 protected:
  BackupTest() { context_->backups = &files_; }

  Answer run(const std::vector<std::string>& words) {
    Answer answer;
    table_.run(words, {}, now_, [&](Answer given) { answer = std::move(given); });
    settle();
    return answer;
  }
  Result<ImportReport> import(const std::string& document) {
    Result<ImportReport> result = fail(Errc::timed_out, "import_data() did not call");
    import_data(*context_, FileSource::of_text(document),
                [&](const Result<ImportReport>& report) { result = report; });
    settle();
    return result;
  }
  node::AccessTables& tables() { return control_->access().tables(); }
  node::ApiAccounts& accounts() { return control_->access().accounts(); }
  void turn() {
    for (int i = 0; i < 3; ++i) (void)control_->end_of_turn(now_);
  }

  FilesInMemory files_;

 private:
  CommandTable table_{*context_};
};

TEST_F(BackupTest, WhatWasEnteredComesBack) {
  const Subject ann{SubjectKind::username, "ann"};
  const Subject robot{SubjectKind::client_id, "robot\"1"};
  run({"user", "add", "ann", "one"});
  run({"clientid", "add", robot.name, "two"});
  run({"sasl", "scram", "add", "eve", "pencil"});
  run({"admins", "add", "root", "secret", "a remark"});
  run({"mgmt", "insert", "app1", "an app"});
  tables().put_ban({SubjectKind::client_id, "bad"}, {.by = "me", .reason = "spam", .at_s = 1}, now_);
  tables().put_acl_rule(ann, "a/+", {.created_at = 5, .action = broker::AclAction::subscribe, .allow = true},
                        now_);
  tables().put_acl_rule({SubjectKind::everybody, ""}, "b/#", {.created_at = 6, .allow = false}, now_);
  control_->shared_settings().put("log.level", "info", {}, now_);
  retain("kept/topic");
  turn();
  const auto scram = tables().scram_user(sasl::Digest::sha256, "eve");
  ASSERT_TRUE(scram);
  const auto app = accounts().applications();
  run({"data", "export"});
  const std::string document = files_.last();

  tables().remove_user(ann, now_);
  tables().remove_user(robot, now_);
  tables().remove_scram_user(sasl::Digest::sha256, "eve", now_);
  tables().remove_scram_user(sasl::Digest::sha512, "eve", now_);
  tables().remove_acl_rule(ann, "a/+", now_);
  tables().remove_acl_rule({SubjectKind::everybody, ""}, "b/#", now_);
  for (const auto& [subject, row] : tables().bans(now_)) tables().remove_ban(subject, now_);
  run({"admins", "del", "root"});
  run({"mgmt", "delete", "app1"});
  control_->messages().clean_retained("#", now_);
  turn();
  ASSERT_TRUE(control_->messages().retained("#").empty());

  pass(std::chrono::seconds(1));
  const auto report = import(document);
  ASSERT_TRUE(report) << report.error().message;
  EXPECT_TRUE(report->notes.empty()) << report->notes.front();
  turn();
  EXPECT_TRUE(sasl::password_fits(tables().user(ann).value_or(node::UserRow{}).hash, "one"));
  EXPECT_TRUE(sasl::password_fits(tables().user(robot).value_or(node::UserRow{}).hash, "two"));
  ASSERT_TRUE(tables().scram_user(sasl::Digest::sha256, "eve"));
  EXPECT_EQ(tables().scram_user(sasl::Digest::sha256, "eve")->verifier, scram->verifier);
  EXPECT_TRUE(tables().scram_user(sasl::Digest::sha512, "eve"));
  ASSERT_EQ(tables().rules(SubjectKind::username).size(), 1U);
  const auto rule = tables().rules(SubjectKind::username).front();
  EXPECT_EQ(rule.first.topic, "a/+");
  EXPECT_TRUE(rule.second.allow);
  EXPECT_EQ(rule.second.action, broker::AclAction::subscribe);
  EXPECT_EQ(rule.second.created_at, 5);
  ASSERT_EQ(tables().rules(SubjectKind::everybody).size(), 1U);
  EXPECT_FALSE(tables().rules(SubjectKind::everybody).front().second.allow);
  ASSERT_EQ(tables().bans(now_).size(), 1U);
  EXPECT_EQ(tables().bans(now_).front().second.reason, "spam");
  ASSERT_EQ(accounts().applications().size(), app.size());
  EXPECT_EQ(accounts().applications().front().second.secret, app.front().second.secret);
  EXPECT_EQ(accounts().administrators().front().second.tags, "a remark");
  ASSERT_EQ(control_->messages().retained("#").size(), 1U);
  EXPECT_EQ(control_->messages().retained("#").front()->topic(), "kept/topic");
}

TEST_F(BackupTest, EmqxDocumentIsRead) {
  const std::string salt = "\x01\x02\x03\x04";
  const auto hex = [](std::string_view bytes) {
    std::string text;
    for (const char c : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(c));
    return text;
  };
  const std::string sha256 = sasl::to_base64(salt + hex(sasl::hash(sasl::Digest::sha256, salt + "one")));
  const std::string plain = sasl::to_base64(salt + salt + "two");
  const auto report = import(fmt::format(R"({{"version":"4.3","date":"2026-11-23 11:38:26",
    "auth_mnesia":[{{"login":"ann","type":"username","password":"{}","created_at":7}},
                   {{"login":"bob","type":"clientid","password":"{}","created_at":8}},
                   {{"login":"eve","type":"clientid","password":"AAAA","created_at":8}}],
    "acl_mnesia":[{{"type":"clientid","type_value":"bob","topic":"t/#",
                    "action":"pubsub","access":"deny","created_at":1}},
                  {{"type":"all","topic":"a/#/b","action":"pub","access":"deny","created_at":1}}],
    "blacklist":[{{"who":{{"peerhost":"10.0.0.1"}},"by":"me","reason":"","at":1,"until":4000000000}}],
    "rules":[{{"id":"rule:1"}}],"apps":[],"users":[]}})",
                                         sha256, plain));
  ASSERT_TRUE(report) << report.error().message;
  EXPECT_EQ(report->imported,
            (std::map<std::string, std::size_t>{{"acl_mnesia", 1}, {"auth_mnesia", 2}, {"blacklist", 1}}));
  ASSERT_EQ(report->notes.size(), 3U);
  EXPECT_NE(report->notes[0].find("acl_mnesia, row 2"), std::string::npos) << report->notes[0];
  EXPECT_NE(report->notes[1].find("auth_mnesia, row 3"), std::string::npos) << report->notes[1];
  EXPECT_NE(report->notes[2].find("rules, rule:1: skipped"), std::string::npos) << report->notes[2];
  EXPECT_TRUE(sasl::password_fits(tables().user({SubjectKind::username, "ann"})->hash, "one"));
  EXPECT_FALSE(sasl::password_fits(tables().user({SubjectKind::username, "ann"})->hash, "two"));
  EXPECT_TRUE(sasl::password_fits(tables().user({SubjectKind::client_id, "bob"})->hash, "two"));
}

/// As Erlang writes a string that is no binary.
std::string characters(std::string_view text) {
  std::string list;
  for (const char c : text) list += fmt::format("{}{}", list.empty() ? "[" : ",", static_cast<int>(c));
  return list + "]";
}

std::string hex_of(std::string_view bytes) {
  std::string text;
  for (const char c : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(c));
  return text;
}

TEST_F(BackupTest, AddressesOfEmqxAreBanned) {
  const auto report = import(fmt::format(
      R"({{"version":"4.3","blacklist":[
          {{"who":{{"peerhost":{}}},"by":"user","reason":"","at":1,"until":"infinity"}},
          {{"who":{{"peerhost":{}}},"by":{},"reason":"","at":1,"until":4000000000}},
          {{"who":{{"clientid":"old"}},"by":"user","reason":"","at":1,"until":2}}]}})",
      characters("10.0.0.1"), characters("fe80::1"), characters("me")));
  ASSERT_TRUE(report) << report.error().message;
  EXPECT_EQ(report->notes, std::vector<std::string>());
  EXPECT_EQ(report->remarks, std::vector<std::string>({"blacklist, row 3: the ban has expired"}));
  EXPECT_TRUE(tables().ban(*Subject::of_peerhost("10.0.0.1"), now_));
  ASSERT_TRUE(tables().ban(*Subject::of_peerhost("fe80::1"), now_));
  EXPECT_EQ(tables().ban(*Subject::of_peerhost("fe80::1"), now_)->by, "me");
}

TEST_F(BackupTest, LoginsOfOlderEmqxAreRead) {
  const std::string digest = hex_of(sasl::hash(sasl::Digest::sha256, "one"));
  const std::string rows = fmt::format(
      R"("auth_mnesia":[{{"login":"ann","password":"{}","is_superuser":true}},
                        {{"login":"bob","password":"{}","is_superuser":false}}],
         "acl_mnesia":[{{"login":"bob","topic":"t/#","action":"sub","allow":false}},
                       {{"login":"$all","topic":"t/b","action":"pubsub","allow":true}}]}})",
      sasl::to_base64(digest), digest);
  const auto by_name = import(R"({"version":"4.2",)" + rows);
  ASSERT_TRUE(by_name) << by_name.error().message;
  EXPECT_EQ(by_name->notes, std::vector<std::string>());
  EXPECT_EQ(by_name->imported, (std::map<std::string, std::size_t>{{"acl_mnesia", 2}, {"auth_mnesia", 2}}));
  ASSERT_EQ(by_name->remarks.size(), 2U);
  EXPECT_NE(by_name->remarks[1].find("auth.mnesia.as"), std::string::npos);
  for (const char* name : {"ann", "bob"})
    EXPECT_TRUE(sasl::password_fits(
        tables().user({SubjectKind::username, name}).value_or(node::UserRow{}).hash, "one"));
  EXPECT_EQ(tables().rules(SubjectKind::everybody).size(), 1U);
  std::size_t allowed = 0;
  for (const auto& [key, rule] : tables().rules(SubjectKind::username)) {
    EXPECT_EQ(rule.allow, key.subject.name == "ann") << key.topic;
    allowed += rule.allow ? 1 : 0;
  }
  EXPECT_EQ(allowed, 2U) << "no rule holds for a superuser";

  ASSERT_TRUE(files_.write("old.json", R"({"version":"4.2.11",)" + rows));
  const Answer said = run({"data", "import", "old.json", "--env", R"({"auth.mnesia.as":"clientid"})"});
  EXPECT_EQ(said.outcome, Outcome::done) << said.text;
  EXPECT_TRUE(tables().user({SubjectKind::client_id, "bob"}));
  EXPECT_EQ(tables().rules(SubjectKind::client_id).size(), 3U);
}

TEST_F(BackupTest, WhatEverybodyKnowsOpensNothing) {
  const auto report = import(fmt::format(
      R"({{"version":"4.3",
          "apps":[{{"id":"admin","secret":"public","status":true}},{{"id":"own","secret":"s","status":true}}],
          "users":[{{"username":"admin","password_hash":"{}","tags":"administrator"}}]}})",
      sasl::hash_password({.scheme = "md5"}, "public", "salt")));
  ASSERT_TRUE(report) << report.error().message;
  EXPECT_EQ(report->notes, std::vector<std::string>());
  EXPECT_EQ(report->remarks.size(), 2U);
  EXPECT_FALSE(accounts().application("admin"));
  EXPECT_TRUE(accounts().application("own"));
  EXPECT_FALSE(accounts().administrator("admin"));
}

TEST_F(BackupTest, ASkippedRowNamesTheFieldAndItsAcceptedValues) {
  const auto report = import(R"({"version":"4.3",
      "blacklist":[{"who":"c1"},{"who":{"peerhost":"x"}}],
      "acl_mnesia":[{"type":"group","topic":"a","action":"pub","access":"deny"},
                    {"type":"username","type_value":"","topic":"a","action":"pub","access":"deny"},
                    {"type":"all","topic":"a/#/b","action":"pub","access":"deny"},
                    {"type":"all","topic":"a","action":"read","access":"deny"},
                    {"login":"","topic":"a","action":"pub","allow":true}]})");
  ASSERT_TRUE(report) << report.error().message;
  const std::vector<std::string> endings = {
      R"(who must be an object with one member, such as {"clientid":"c1"})",
      R"(invalid who, expected {"<as>":"<who>"}: with peerhost, who must be an IP address)",
      "type must be clientid, username or all",
      "type_value must be 1 to 65535 bytes long",
      "topic must be a valid topic filter",
      "action must be pub, sub or pubsub",
      "login must be 1 to 65535 bytes long"};
  ASSERT_EQ(report->notes.size(), endings.size());
  for (std::size_t i = 0; i < endings.size(); ++i)
    EXPECT_TRUE(report->notes[i].ends_with(endings[i])) << report->notes[i];
}

TEST_F(BackupTest, WhatIsLeftOutDecidesTheExitStatus) {
  ASSERT_TRUE(files_.write("part.json", R"({"version":"4.3","rules":[{"id":"rule:1"}],"acl_mnesia":
      [{"type":"all","topic":"a","action":"pub","access":"deny"}]})"));
  const Answer part = run({"data", "import", "part.json"});
  EXPECT_EQ(part.outcome, Outcome::refused);
  EXPECT_NE(part.text.find("rules, rule:1: skipped"), std::string::npos) << part.text;
  EXPECT_NE(part.text.find("acl_mnesia: 1"), std::string::npos) << part.text;
}

TEST_F(BackupTest, MessagesOfAnotherBrokerAreKept) {
  std::string batch;
  append_retained(batch, *mqtt::Message::make({.topic = "a/b",
                                               .payload = "x",
                                               .qos = mqtt::QoS::at_least_once,
                                               .expiry_s = 60,
                                               .created_at = 2000}));
  append_retained(batch, *mqtt::Message::make({.topic = "large", .payload = std::string(2'000'000, 'x')}));
  const Answer answer = run({"data", "retain", "mqtt://h:1883/#", batch});
  EXPECT_EQ(answer.outcome, Outcome::done);
  EXPECT_EQ(answer.text.rfind("1\nlarge: its 2000000 bytes exceed retainer.max_payload_size", 0), 0U)
      << answer.text;
  ASSERT_EQ(control_->messages().retained("#").size(), 1U);
  const mqtt::MessagePtr kept = control_->messages().retained("#").front();
  EXPECT_EQ(kept->topic(), "a/b");
  EXPECT_EQ(kept->qos(), mqtt::QoS::at_least_once);
  EXPECT_TRUE(kept->retain());
  EXPECT_EQ(kept->remaining_expiry_s(now_.wall), 58U) << "its age counts";
  EXPECT_EQ(run({"data", "retain", "x", "nonsense"}).outcome, Outcome::refused);
  EXPECT_EQ(without_secrets({"data", "retain", "mqtt://h:1883/#", batch}), "data retain mqtt://h:1883/#");
  EXPECT_EQ(without_secrets({"data", "import", "mqtt://ann:secret@h/#"}), "data import mqtt://ann:***@h/#");
  EXPECT_EQ(run({"data", "import", "mqtt://ann:secret@h/#"}).text.find("secret"), std::string::npos);
}

TEST_F(BackupTest, WhatIsNoExportChangesNothing) {
  EXPECT_FALSE(import("[]"));
  EXPECT_FALSE(import("{"));
  const auto old = import(R"({"version":"3.0","auth_mnesia":[{"login":"ann","type":"username"}]})");
  ASSERT_FALSE(old);
  EXPECT_EQ(old.error().message, "Unsupported version.");
  // Rows and members of other types than they should have are left out, one by one.
  const auto odd =
      import(R"({"version":"4.3","auth_mnesia":[1,null,{"login":[],"password":{}}],"apps":{},"users":""})");
  ASSERT_TRUE(odd);
  EXPECT_EQ(odd->notes.size(), 3U);
  EXPECT_TRUE(odd->imported.empty());
}

TEST_F(BackupTest, CommandsSayWhatEmqxSays) {
  const std::string said = run({"data", "export"}).text;
  ASSERT_EQ(files_.list().size(), 1U);
  const std::string name = files_.list().front().name;
  EXPECT_EQ(said, "The data has been successfully exported to backup/" + name + ".\n");
  EXPECT_EQ(name.rfind("meshmq-export-2023-11-14-", 0), 0U) << name;
  EXPECT_EQ(run({"data", "import", name}).text, "The data has been imported successfully.\n");
  const Answer none = run({"data", "import", "other.json"});
  EXPECT_EQ(none.outcome, Outcome::refused);
  EXPECT_EQ(none.text, "The data import failed: no such export file: other.json\n");
  ASSERT_TRUE(files_.write("old.json", R"({"version":"3.0"})"));
  EXPECT_EQ(run({"data", "import", "old.json"}).text, "The data import failed: Unsupported version.\n");
  EXPECT_EQ(run({"data"}).outcome, Outcome::usage);
}

TEST(BackupName, StaysInItsDirectory) {
  EXPECT_TRUE(is_backup_name("emqx-export-2026-11-23-11-38-26.json"));
  for (const char* name : {"", ".json", "../x.json", "a/b.json", "x.txt", "-x.json", "a b.json"})
    EXPECT_FALSE(is_backup_name(name)) << name;
}

}  // namespace
}  // namespace meshmq::admin
