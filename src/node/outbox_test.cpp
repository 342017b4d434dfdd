// One row stands for a buffered message, through restarts, upgrades, promotions and handovers.

#include <gtest/gtest.h>

#include "broker/journal/journal_replay.hpp"
#include "node/forwarding/hint_batch.hpp"
#include "node/testing/routing_fixture.hpp"

namespace meshmq::node {
namespace {

class OneOutbox : public PublishCommit {
 protected:
  using Ids = std::vector<std::uint64_t>;

  broker::Replayed stored() {
    commit();
    broker::JournalReplay replay(config.broker);
    for (const auto& [key, value] : disk) EXPECT_TRUE(!value || replay.load(key, *value));
    return replay.finish(now);
  }
  void restart() {
    broker::Replayed replayed = stored();
    workers[0] =
        std::make_unique<Worker>(config, WorkerIndex(0), ++starts, routes, ports, output, Logger(), 3);
    tell(UnmetMembers{{"b@h"}});
    tell(JournalOpened{replayed.row_max + 2, false, replayed.handoff, replayed.late});
    connect(c);
  }
  mqtt::MessagePtr numbered(std::uint64_t id) const {
    return mqtt::Message::make(
        {.topic = "t", .qos = mqtt::QoS::at_least_once, .created_at = now.wall, .id = id});
  }
  void store_as_old_version(broker::RowKind kind, broker::RowNumber row, std::uint64_t id) {
    std::string value = broker::new_row_value();
    ByteWriter(value).bytes16("b@h");
    if (kind == broker::RowKind::hint) ByteWriter(value).u8(0);
    numbered(id)->encode(value);
    disk[broker::row_key(kind, row)] = value;
  }
  /// Since the last call.
  std::vector<broker::JournalHint> hints_at(Peer& peer) {
    exchange_frames(peer);
    std::vector<broker::JournalHint> all;
    for (const Envelope& batch : std::exchange(peer.received, {})) {
      if (batch.message->topic() == "t") continue;
      for (const broker::JournalHint& hint : read_hint_batch(*batch.message, peer.config.name).hints)
        all.push_back(hint);
    }
    return all;
  }
  Ids ids_at_b() const {
    Ids ids;
    for (const Envelope& envelope : b.received) ids.push_back(envelope.message->id());
    return ids;
  }

  std::uint64_t starts = 1;
};

TEST_F(OneOutbox, OneRowServesTheLinkAndTheReplayAfterARestart) {
  lose_b();
  publish();
  restart();
  EXPECT_EQ(disk.size(), 1U);
  connect(b);
  EXPECT_EQ(b.received.size(), 1U);
  place({.replay_targets = {c.slot}});
  const auto replayed = hints_at(c);
  ASSERT_EQ(replayed.size(), 1U);
  EXPECT_FALSE(replayed[0].for_residents || replayed[0].unconfirmed);
}

TEST_F(OneOutbox, ConfirmationsAreRecordedAPortionAtATime) {
  config.forward_keep_bytes = 32 << 20;
  tell(ConfigChanged{std::make_shared<const Config>(config)});
  lose_b();
  for (int i = 0; i < 3000; ++i) {
    publish();
    commit();
  }
  connect(b);
  wait(Duration(200));
  ASSERT_NE(ports.batch, nullptr);
  EXPECT_LT(ports.batch->rows.size(), 3000U);
  EXPECT_EQ(std::ranges::count(stored().late, false, &broker::JournalHint::unconfirmed), 3000);
}

TEST_F(OneOutbox, AFinishedReplayIsNotRepeatedWhileTheLinkStillWaits) {
  lose_b();
  publish();
  commit();
  place({.promoted = {"b@h"}, .replay_targets = {c.slot}});
  EXPECT_EQ(hints_at(c).size(), 1U);
  wait(Duration(200));
  restart();
  place({.promoted = {"b@h"}, .replay_targets = {c.slot}});
  EXPECT_TRUE(hints_at(c).empty());
  connect(b);
  EXPECT_EQ(b.received.size(), 1U);
  wait(Duration(200));
  EXPECT_TRUE(stored().late.empty());
}

TEST_F(OneOutbox, OldRowsAreConvertedAndKeepTheirOrder) {
  store_as_old_version(broker::RowKind::handoff, 2, 71);
  store_as_old_version(broker::RowKind::hint, 4, 72);
  store_as_old_version(broker::RowKind::handoff, 6, 72);
  store_as_old_version(broker::RowKind::hint, 8, 73);
  restart();
  restart();
  EXPECT_EQ(rows(broker::RowKind::handoff), 0);
  EXPECT_EQ(rows(broker::RowKind::hint), 3);
  connect(b);
  EXPECT_EQ(ids_at_b(), (Ids{71, 72}));
  place({.replay_targets = {c.slot}});
  EXPECT_EQ(hints_at(c).size(), 2U);
}

TEST_F(OneOutbox, ASuccessorGetsEachMessageOnceAndLearnsWhichTheNodeLacks) {
  place({.complete = false, .stale_routes = {"b@h"}, .missing = {"b@h"}});
  publish();
  commit();
  exchange_frames(b);
  publish();
  commit();
  lose_b();
  tell(HandOverHints{c.slot, 1});
  auto handed = hints_at(c);
  // Stale routes also cause hints for unknown groups.
  std::erase_if(handed, [](const broker::JournalHint& hint) { return hint.node.starts_with("$*"); });
  ASSERT_EQ(handed.size(), 2U);
  EXPECT_FALSE(handed[0].for_residents);
  EXPECT_TRUE(handed[1].for_residents);
}

TEST_F(OneOutbox, AHintThatTurnsOutToBeForResidentsGetsANewNumber) {
  tell(HintsInherited{{{0, "b@h", numbered(71)}}});
  commit();
  place({.complete = false, .replay_targets = {b.slot}});
  EXPECT_EQ(hints_at(b).size(), 1U);
  tell(HintsInherited{{{0, "b@h", numbered(71), true}}});
  wait(Duration(200));
  exchange_frames(b);
  const ReceivedHints again = read_hint_batch(*b.received.at(0).message);
  EXPECT_EQ(again.first, 2U);
  EXPECT_TRUE(again.hints.at(0).for_residents);
  EXPECT_EQ(stored().late.size(), 1U);
  place({});
  wait(Duration(200));
  EXPECT_TRUE(stored().late.empty());
}

TEST_F(OneOutbox, AReplayTellsEachNodeWhatItWasSentDirectly) {
  lose_b();
  publish();
  routes.add("t", c.slot);
  publish();
  connect(b);
  place({.replay_targets = {b.slot, c.slot}});
  const auto directly_at = [this](Peer& peer) {
    std::vector<bool> marks;
    for (const broker::JournalHint& hint : hints_at(peer)) marks.push_back(hint.came_directly);
    return marks;
  };
  EXPECT_EQ(directly_at(b), (std::vector{true, true}));
  EXPECT_EQ(directly_at(c), (std::vector{false, true}));
}

TEST_F(OneOutbox, ARestartForgetsWhatWasSentDirectly) {
  lose_b();
  publish();
  restart();
  connect(b);
  place({.replay_targets = {b.slot}});
  EXPECT_FALSE(hints_at(b).at(0).came_directly);
}

TEST_F(OneOutbox, ACopyWithAnotherTopicHasItsOwnRow) {
  const mqtt::MessageParts parts{.topic = "u", .qos = mqtt::QoS::at_least_once, .id = 71};
  tell(HintsInherited{{{0, "b@h", numbered(71)}, {0, "b@h", mqtt::Message::make(parts)}}});
  EXPECT_EQ(stored().late.size(), 2U);
}

TEST_F(OneOutbox, FurtherWavesAreReplayedToThePromotingNodeOnly) {
  tell(HintsInherited{{{0, "d@h", numbered(71)}}});
  SessionPlacement wave{.complete = false,
                        .missing = {"d@h"},
                        .replay_targets = {b.slot, c.slot},
                        .promoting = true,
                        .promoting_peers = {c.slot}};
  for (std::size_t change = 0; change < 6; ++change) {
    wave.partly_promoted.assign(change % 2, "d@h");
    place(wave);
  }
  EXPECT_EQ(hints_at(b).size(), 1U);
  EXPECT_EQ(hints_at(c).size(), 3U);
  place({.promoted = {"d@h"}, .replay_targets = {b.slot, c.slot}});
  EXPECT_EQ(hints_at(b).size(), 1U);
}

}  // namespace
}  // namespace meshmq::node
