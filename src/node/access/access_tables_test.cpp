#include "node/access/access_tables.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "node/access/access_rows.hpp"

namespace meshmq::node {
namespace {

using broker::AclAction;

const Subject ann{SubjectKind::username, "ann"};

template <class Row>
void expect_whole(const Row& row) {
  const std::string bytes = row.encode();
  EXPECT_TRUE(Row::decode(bytes));
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(Row::decode(std::string_view(bytes).substr(0, size))) << size;
  }
  // A later version may have more to say.
  EXPECT_TRUE(Row::decode(bytes + "more"));
}

TEST(AccessRows, AreReadAsTheyWereWritten) {
  const auto user = UserRow::decode(UserRow{.created_at = 7, .hash = "h"}.encode());
  ASSERT_TRUE(user);
  EXPECT_EQ(user->created_at, 7);
  EXPECT_EQ(user->hash, "h");
  const auto ban = BanRow::decode(BanRow{.by = "b", .reason = "r", .at_s = 1, .until_s = 2}.encode());
  ASSERT_TRUE(ban);
  EXPECT_EQ(ban->by + ban->reason, "br");
  EXPECT_EQ(ban->at_s, 1);
  EXPECT_EQ(ban->until_s, 2);
  const sasl::ScramVerifier verifier{.salt = "s", .iterations = 5000, .stored_key = "k", .server_key = "v"};
  const auto scram = ScramRow::decode(ScramRow{.created_at = 3, .verifier = verifier}.encode());
  ASSERT_TRUE(scram);
  EXPECT_EQ(scram->verifier, verifier);
}

TEST(AccessRows, DamagedOnesAreNone) {
  expect_whole(UserRow{.created_at = 7, .hash = "hash"});
  expect_whole(AclRows({.created_at = 7, .action = AclAction::publish, .allow = true}));
  expect_whole(BanRow{.by = "b", .reason = "r", .at_s = 1, .until_s = 2});
  expect_whole(ScramRow{.created_at = 3, .verifier = {.salt = "s", .stored_key = "k", .server_key = "v"}});
}

TEST(AccessRows, AVerdictTakesThePlaceOfWhatWasSaidAboutItsAction) {
  const AclRow no_publish{.created_at = 1, .action = AclAction::publish, .allow = false};
  const AclRow no_subscribe{.created_at = 2, .action = AclAction::subscribe, .allow = false};
  const AclRow subscribe{.created_at = 3, .action = AclAction::subscribe, .allow = true};
  const AclRow both{.created_at = 4, .action = AclAction::pubsub, .allow = true};
  AclRows rows(no_publish);
  const auto kept = [&] {
    const auto read = AclRows::decode(rows.encode());
    return read ? read->all() : std::vector<AclRow>();
  };
  rows.put(no_subscribe);
  EXPECT_EQ(kept(), (std::vector{no_subscribe, no_publish}));
  rows.put(subscribe);
  EXPECT_EQ(kept(), (std::vector{subscribe, no_publish}));
  rows.put(both);
  EXPECT_EQ(kept(), std::vector{both});
  rows.put(no_publish);
  const AclRow rest{.created_at = 4, .action = AclAction::subscribe, .allow = true};
  EXPECT_EQ(kept(), (std::vector{rest, no_publish})) << "the newest first";
}

/// They read ten bytes and leave the rest.
TEST(AccessRows, NodesThatKnowOneVerdictForbidWhatIsForbidden) {
  const auto seen = [](const AclRow& first, const AclRow& second) {
    AclRows rows(first);
    rows.put(second);
    return AclRows::decode(rows.encode().substr(0, 10))->all().at(0);
  };
  const AclRow no_publish{.created_at = 1, .action = AclAction::publish, .allow = false};
  const AclRow no_subscribe{.created_at = 2, .action = AclAction::subscribe, .allow = false};
  const AclRow subscribe{.created_at = 3, .action = AclAction::subscribe, .allow = true};
  EXPECT_EQ(seen(no_publish, subscribe), no_publish);
  EXPECT_EQ(seen(subscribe, no_publish), no_publish);
  EXPECT_EQ(seen(no_publish, no_subscribe).action, AclAction::pubsub);
  EXPECT_FALSE(seen(no_publish, no_subscribe).allow);
}

TEST(AccessRows, KeysTellTheirSubject) {
  EXPECT_EQ(Subject::from_key(ann.key()), ann);
  EXPECT_FALSE(Subject::from_key(""));
  EXPECT_FALSE(Subject::from_key("\x09x"));
  const auto key = acl_from_key(acl_key(ann, "a/+/#"));
  ASSERT_TRUE(key);
  EXPECT_EQ(key->subject, ann);
  EXPECT_EQ(key->topic, "a/+/#");
  EXPECT_FALSE(acl_from_key("\x02"));
}

TEST(AccessRows, AnAddressHasOneText) {
  EXPECT_EQ(Subject::of_peerhost("10.0.0.1")->name, "10.0.0.1");
  EXPECT_EQ(Subject::of_peerhost("2001:DB8:0:0::1")->name, "2001:db8::1");
  EXPECT_EQ(Subject::of_peerhost("[::1]")->name, "::1");
  EXPECT_EQ(Subject::of_peerhost("::ffff:10.0.0.1")->name, "10.0.0.1");
  EXPECT_FALSE(Subject::of_peerhost("example.org"));
  EXPECT_FALSE(Subject::of_peerhost("10.0.0.0/8"));
}

}  // namespace
}  // namespace meshmq::node
