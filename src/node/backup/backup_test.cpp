#include <gtest/gtest.h>

#include "broker/journal/journal_replay.hpp"
#include "node/backup/inventory.hpp"
#include "node/backup/last_backup.hpp"
#include "node/backup/write_hold.hpp"
#include "node/segments/memory_disk.hpp"
#include "node/testing/control_harness.hpp"

namespace meshmq::node::backup {
namespace {

Manifest two_parts() {
  const std::vector<File> files{
      {"membership", 70, 1}, {"store/CURRENT", 16, 0xFFFFFFFF}, {"sessions/store/CURRENT", 16, 3}};
  return {1'700'000'000'000, {{"a@h", "0.5.0", files}, {"b@::1", "0.5.0", files}}, {"c@h"}};
}

TEST(BackupManifest, ReadsBackAndNoticesEveryChangedOrMissingByte) {
  const std::string text = two_parts().encode();
  EXPECT_TRUE(Manifest::decode(text) == two_parts());
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::string changed = text;
    changed[i] ^= 1;
    EXPECT_FALSE(Manifest::decode(changed)) << i;
    EXPECT_FALSE(Manifest::decode(text.substr(0, i))) << i;
  }
}

TEST(BackupManifest, RefusesOtherPathsAndLaterFormats) {
  for (const char* path :
       {"../x", "/store/x", "store/..", "store/a/b", "store/", "meshmq.lock", "membership"}) {
    Manifest manifest = two_parts();
    manifest.parts[0].files.push_back({path});
    EXPECT_FALSE(Manifest::decode(manifest.encode())) << path;
  }
  Manifest without_journal = two_parts();
  without_journal.parts[1].files.pop_back();
  EXPECT_FALSE(Manifest::decode(without_journal.encode()));
  EXPECT_EQ(Manifest::decode("meshmq-backup 2\nanything").error().code, Errc::unsupported);
}

TEST(BackupNames, MustCoverEveryNodeOnce) {
  const auto parse = [](const std::vector<std::string>& words) {
    return parse_new_names(words, two_parts());
  };
  EXPECT_TRUE(parse({"a@h=x@h", "b@::1=b@::1"}));
  EXPECT_FALSE(parse({"a@h=x@h"}));
  for (const char* second : {"b@::1=x@h", "a@h=y@h", "c@h=y@h", "b@::1", "b@::1=y"})
    EXPECT_FALSE(parse({"a@h=x@h", second})) << second;
}

TEST(BackupNames, AllMachinesDeriveTheSameNewCluster) {
  const NewNames names{{"a@h", "x@h"}, {"b@h", "y@h"}};
  const auto x = renamed_cluster({"a@h", cluster::ClusterId(7)}, names, 1);
  const auto y = renamed_cluster({"b@h", cluster::ClusterId(7)}, names, 1);
  EXPECT_TRUE(x.id() == y.id() && x.id() != cluster::ClusterId(7) && x.records() == y.records());
  EXPECT_EQ(x.others(), std::vector<std::string>{"y@h"});
}

class BackupRows : public ::testing::Test {
 protected:
  void add_session(const char* client_id, WallMillis disconnected_at) {
    broker::Session session;
    session.client_id = std::string_view(client_id);
    session.zone = &zone;
    session.expiry_s = 10;
    session.disconnected_at = disconnected_at;
    session.journal = std::make_unique<broker::JournalState>();
    session.arrival = std::make_unique<broker::Arrival>();
    session.arrival->former_owners.leave("b@h");
    add(broker::RowKind::head,
        head_value(session) + std::string(24, '\0') + encode_attributes(session, nullptr));
  }
  void add(broker::RowKind kind, const std::string& value) {
    disk.write({{StoreArea::journal, row_key(kind, disk.rows.size() + 1), value}});
  }

  const broker::Config zone{};
  segments::MemoryDisk disk;
  const ReadPage read = [this](StoreQuery query) {
    query.bytes_max = 1;
    return disk.read(query);
  };
};

TEST_F(BackupRows, SessionsAreMarkedAndHintsFollowTheNewNames) {
  add_session("c", 0);
  for (const char* name : {"b@h", "gone@h"})
    add(broker::RowKind::hint, broker::hint_value({0, name, mqtt::Message::make({.topic = "t"})}));
  ASSERT_TRUE(restore_journal("a@h", {{"a@h", "x@h"}, {"b@h", "y@h"}, {"c@h", "z@h"}}, cluster::ClusterId(9),
                              read, [&](const StoreBatch& batch) {
                                disk.write(batch);
                                return Result<void>();
                              }));
  broker::JournalReplay replay(zone);
  for (const auto& [key, value] : disk.rows) ASSERT_TRUE(replay.load(key.second, value));
  const broker::Replayed replayed = replay.finish({});
  EXPECT_TRUE(replayed.sessions.at(0).attributes.packet_ids_uncertain);
  const broker::FormerOwners& owners = replayed.sessions.at(0).session->arrival->former_owners;
  EXPECT_TRUE(owners.is_promoted() && !owners.is_dormant());
  EXPECT_TRUE(owners.was_at("x@h") && owners.was_at("y@h") && !owners.was_at("z@h"));
  EXPECT_EQ(replayed.late.at(0).node, "y@h");
  EXPECT_EQ(replayed.late.at(1).node, "gone@h");
}

TEST_F(BackupRows, ASessionHasExpiredOnlyIfAllItsCopiesHave) {
  add_session("moving", 0);
  add_session("moving", 1000);
  add_session("old", 1000);
  add_session("recent", 1001);
  Inventory inventory(11'000);
  ASSERT_TRUE(inventory.add_journal(read));
  EXPECT_TRUE(inventory.text().starts_with("sessions: 3, of which 1 have expired\n")) << inventory.text();
}

class BackupHold : public ControlTest {
 protected:
  void SetUp() override {
    write_to_disk();
    ASSERT_TRUE(hold.begin(hold.view().value().token(), now));
    control->last_backup().record(1234, now);
    turns();
    ASSERT_TRUE(ports.batches.empty());
  }

  WriteHold& hold = control->write_hold();
};

TEST_F(BackupHold, WritesWaitForTheRelease) {
  EXPECT_TRUE(hold.release());
  write_to_disk();
  EXPECT_EQ(rows_on_disk(), 1U);
}

TEST_F(BackupHold, TheNodeResumesByItselfAndVoidsTheAttempt) {
  now.mono += WriteHold::time_max;
  turns(1);
  EXPECT_EQ(ports.batches.size(), 1U);
  EXPECT_FALSE(hold.release());
  EXPECT_EQ(control->stats().backup_hold_timeouts, 1U);
}

TEST_F(BackupHold, ANewMemberVoidsTheAttempt) {
  const std::string token = hold.view()->token();
  join_silent_peer();
  EXPECT_FALSE(hold.release());
  EXPECT_FALSE(hold.begin(token, now));
  turns(1);
  EXPECT_EQ(ports.batches.size(), 1U);
}

}  // namespace
}  // namespace meshmq::node::backup
