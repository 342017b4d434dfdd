// Which messages become hints, and which nodes get their replay.

#include "node/forwarding/hint_batch.hpp"
#include "node/testing/routing_fixture.hpp"

namespace meshmq::node {
namespace {

class NarrowHints : public PublishCommit {
 protected:
  /// Publishes, and lets the disk and the peers confirm.
  bool is_accepted(std::string_view topic) {
    const Token token = publish(topic);
    exchange_frames(b);
    commit();
    return answer(token) == broker::PublishRefusal::none;
  }

  /// Since the last call.
  std::vector<broker::JournalHint> replayed_to(Peer& peer) {
    exchange_frames(peer);
    std::vector<broker::JournalHint> all;
    for (const Envelope& batch : std::exchange(peer.received, {})) {
      if (!carries_hints(*batch.message)) continue;
      std::ranges::copy(read_hint_batch(*batch.message, peer.config.name).hints, std::back_inserter(all));
    }
    return all;
  }
};

TEST_F(NarrowHints, TheRemovalOfAThirdNodeLeavesTheRecipientsOfAHint) {
  lose_b();
  publish();
  tell(PeerGone{c.slot});
  connect(b);
  place({.replay_targets = {b.slot}});
  EXPECT_TRUE(replayed_to(b).at(0).came_directly);
}

TEST_F(NarrowHints, OnlyMessagesForAProvisionalNodeAreStoredAndRefused) {
  place({.complete = false, .missing = {"b@h"}, .promoting = true, .provisional = {b.slot}});
  EXPECT_TRUE(is_accepted("other"));
  EXPECT_EQ(rows(broker::RowKind::hint), 0);
  std::ptrdiff_t accepted = 0;
  while (accepted < 100 && is_accepted("t")) ++accepted;
  EXPECT_GT(accepted, 0);
  EXPECT_LT(accepted, 100);
  EXPECT_TRUE(is_accepted("other"));
  place({.replay_targets = {c.slot}});
  EXPECT_EQ(std::ssize(replayed_to(c)), accepted);
}

TEST_F(NarrowHints, SuppliedFiltersDecideWhatIsStoredForAnUnmetMember) {
  const auto filters = std::make_shared<cluster::RouteTable>();
  filters->set_live(Slot(0), true);
  filters->add("away/+", Slot(0));
  tell(UnmetMembers{{"d@h"}, {{"d@h", filters}}});
  place({.complete = false, .missing = {"d@h"}});
  EXPECT_TRUE(is_accepted("local"));
  EXPECT_EQ(rows(broker::RowKind::hint), 0);
  for (int i = 0; i < 100; ++i) is_accepted("away/1");
  EXPECT_FALSE(is_accepted("away/1"));
  EXPECT_TRUE(is_accepted("local"));
  tell(UnmetMembers{{"d@h"}});
  EXPECT_FALSE(is_accepted("local"));
}

TEST_F(NarrowHints, AGroupKeepsItsMessagesWhileItsOnlyNodeDeparts) {
  routes.set_group("$share/g/s", {b.slot, {0, 1}, 1});
  tell(DrainGroups{{b.slot}, 1});
  EXPECT_TRUE(is_accepted("s"));
  wait(2 * config.forward_keep);
  exchange_frames(b);
  EXPECT_TRUE(b.received.empty());
  lose_b();
  connect(b);
  wait(Duration(200));
  exchange_frames(b);
  EXPECT_EQ(b.received.size(), 1U);
}

TEST_F(NarrowHints, StaleRoutesGetNewRoomOnlyUpToTwiceTheLimit) {
  std::vector<int> accepted;
  for (int period = 0; period < 3; ++period) {
    place({.complete = false, .stale_routes = {"d@h"}, .missing = {"d@h"}});
    for (accepted.push_back(0); accepted.back() < 100 && is_accepted("local");) ++accepted.back();
    place({.complete = false, .missing = {"d@h"}});
    wait(std::chrono::seconds(1));
    commit();
  }
  EXPECT_GT(accepted[1], accepted[0] / 2);
  EXPECT_EQ(accepted[2], 0);
}

TEST_F(NarrowHints, APeerThatReturnsWithANewRouteGetsTheHintsOfAMissingNode) {
  lose_b();
  publish("t");
  const SessionPlacement before{.complete = false, .missing = {"b@h"}, .replay_targets = {c.slot}};
  SessionPlacement after = before;
  after.known_routes.insert(c.slot);
  place(after);
  EXPECT_TRUE(replayed_to(c).empty());
  place(before);
  routes.add("t", c.slot);
  place(after);
  EXPECT_EQ(replayed_to(c).size(), 1U);
}

TEST_F(NarrowHints, APeerThatHasAMessageDoesNotGetItsHintEarly) {
  routes.add("t", c.slot);
  lose_b();
  publish("t");
  SessionPlacement placement{.complete = false, .missing = {"b@h"}, .replay_targets = {c.slot}};
  placement.known_routes.insert(c.slot);
  place(placement);
  EXPECT_TRUE(replayed_to(c).empty());
}

TEST_F(NarrowHints, BuffersExpireOnlyWithoutDurableSessionsAndAreCounted) {
  const auto discards_much_later = [this] {
    for (int round = 0; round < 3; ++round) wait(config.forward_keep);
    tell(Query{});
    return ports.metrics.discards;
  };
  routes.set_group("$share/g/t", {b.slot, {0, 1}, 1});
  lose_b();
  tell(UnmetMembers{{"d@h"}});
  EXPECT_TRUE(is_accepted("t"));
  EXPECT_EQ(discards_much_later().total(), 0U);
  tell(PlacementChanged{std::make_shared<const SessionPlacement>()});
  const broker::DiscardCounts discards = discards_much_later();
  EXPECT_EQ(discards.of(broker::Discard::buffer_expired), 1U);
  EXPECT_EQ(discards.of(broker::Discard::unmet_node), 1U);
  EXPECT_EQ(discards.of(broker::Discard::no_member), 1U);
}

/// Node b has returned to two hints, and the routes of c are known.
class Bystander : public NarrowHints {
 protected:
  Bystander() {
    routes.add("u", b.slot);
    lose_b();
    publish("u");
    publish("t");
    commit();
    connect(b);
    placement.known_routes.insert(b.slot);
    placement.known_routes.insert(c.slot);
  }

  std::ptrdiff_t hints_left() {
    wait(Duration(200));
    commit();
    return rows(broker::RowKind::hint);
  }

  SessionPlacement placement{.replay_targets = {b.slot, c.slot}};
};

TEST_F(Bystander, GetsNoHintButMustRespond) {
  place(placement);
  EXPECT_EQ(replayed_to(b).size(), 2U);
  EXPECT_EQ(hints_left(), 2);
  EXPECT_TRUE(replayed_to(c).empty());
  EXPECT_EQ(hints_left(), 0);
}

TEST_F(Bystander, TakesPartWhileItsRoutesAreInDoubt) {
  placement.known_routes.erase(c.slot);
  place(placement);
  EXPECT_EQ(replayed_to(c).size(), 2U);
}

TEST_F(Bystander, GetsAllHintsIfARouteAppearsBeforeTheyAreErased) {
  place(placement);
  EXPECT_TRUE(replayed_to(c).empty());
  routes.add("t", c.slot);
  exchange_frames(b);
  EXPECT_EQ(hints_left(), 2);
  EXPECT_EQ(replayed_to(c).size(), 2U);
  EXPECT_EQ(hints_left(), 0);
}

TEST_F(Bystander, AnOverdueBarrierRepeatsOnlyAReplayThatIsStuck) {
  routes.add("t", c.slot);
  place(placement);
  EXPECT_EQ(replayed_to(c).size(), 2U);
  tell(RepeatReplay{b.slot});
  EXPECT_EQ(replayed_to(c).size(), 2U);
  EXPECT_EQ(replayed_to(b).size(), 2U);
  tell(RepeatReplay{b.slot});
  EXPECT_TRUE(replayed_to(c).empty());
}

}  // namespace
}  // namespace meshmq::node
