// Sessions with very many subscriptions, and very many sessions, are handled in paced slices.

#include <gtest/gtest.h>

#include "broker/channel/authorizing.hpp"
#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class LargeSessions : public Journal {
 protected:
  static constexpr std::size_t slice = 10;
  static constexpr std::size_t filters = 1000;

  LargeSessions() {
    config.paging.bulk.messages = slice * PacedJobs::subscription_units;
    crash(config);
  }
  SessionTransfer& transfer() { return h->broker.transfer(); }
  std::size_t stored() const { return static_cast<std::size_t>(rows(RowKind::subscription)); }
  std::size_t subscriptions() { return h->broker.clients().subscriptions().size(); }

  void fill() {
    TestClient& client = reader("a");
    for (std::size_t n = 2; n < filters; ++n) client.subscribes("d/" + std::to_string(n));
    client.subscribes("$share/g/s").vanishes();
    write();
  }
  void begin_move() {
    fill();
    move_here();
  }
  /// The test goes on at the new owner, whose cluster does not answer yet.
  void move_here() {
    snapshot = transfer().export_snapshot("a", h->now).value();
    disk.clear();
    crash(config);
    h->router.hold_subscribes = true;
    ASSERT_TRUE(transfer().stage(
        snapshot, 0, [this](Now now) { imported = transfer().import(snapshot, now).has_value(); }));
    h->run();
    write();
  }
  void cluster_answers() {
    h->router.hold_subscribes = false;
    h->run();
    write();
  }

  Config config;
  std::string snapshot;
  bool imported = false;
};

TEST_F(LargeSessions, AMoveWaitsForTheClusterAndItsClientForTheMove) {
  begin_move();
  EXPECT_EQ(stored(), 2 * slice);
  TestClient& client = h->connecting(durable("a"));
  EXPECT_EQ(client.receives(), lines("paused"));
  cluster_answers();
  EXPECT_NE(client.receives().find("CONNACK session"), std::string::npos);
  transfer().arrival_over("a", h->now);
  comes("live", 1);
  EXPECT_NE(client.receives().find("live"), std::string::npos);
  EXPECT_EQ(h->router.route_count(), filters - 1);
  EXPECT_EQ(stored(), filters);
  crash(config);
  EXPECT_EQ(subscriptions(), filters);
}

TEST_F(LargeSessions, AKickEndsASessionThatIsStillArriving) {
  begin_move();
  EXPECT_TRUE(h->broker.clients().kick("a", h->now));
  cluster_answers();
  EXPECT_TRUE(imported);
  EXPECT_FALSE(h->broker.clients().has_session("a"));
}

TEST_F(LargeSessions, ACrashLeavesNoPartOfAnArrivingSession) {
  begin_move();
  crash(config);
  EXPECT_FALSE(h->broker.clients().has_session("a"));
  EXPECT_EQ(h->router.route_count(), 0U);
}

TEST_F(LargeSessions, AMoveGoesOnWithoutAClusterThatHangs) {
  begin_move();
  h->advance(PacedJobs::patience / 2);
  EXPECT_FALSE(imported);
  h->advance(PacedJobs::patience);
  h->run();
  EXPECT_TRUE(imported);
  EXPECT_EQ(h->metrics().session_jobs_overdue, 1U);
}

TEST_F(LargeSessions, ACorruptSnapshotLeavesNothingBehind) {
  begin_move();
  snapshot += "x";
  cluster_answers();
  EXPECT_FALSE(imported);
  EXPECT_EQ(stored() + h->router.route_count(), 0U);
}

TEST_F(LargeSessions, ErasingAnEndedSessionSparesItsSuccessor) {
  fill();
  h->router.hold_subscribes = true;
  h->broker.clients().kick("a", h->now);
  h->run();
  write();
  EXPECT_EQ(rows(RowKind::head), 0);
  EXPECT_GE(stored(), filters - 4 * slice);
  EXPECT_GT(h->router.route_count(), 100U);
  h->connect(durable("a")).subscribes("d/300");
  cluster_answers();
  EXPECT_EQ(stored(), 1U);
  EXPECT_EQ(h->router.route_count(), 1U);
}

class LargeMembers : public LargeSessions {
 protected:
  /// Leaves "a" connected and in very many groups. The slices come to `$share/g/0` last.
  TestClient& join_all() {
    TestClient& client = h->connect(durable("a"));
    for (std::size_t n = 0; n < filters; ++n) client.subscribes("$share/g/" + std::to_string(n), 1);
    write();
    return client;
  }
  std::size_t memberships() { return h->broker.clients().stats().shared_subscriptions; }
  /// Whether a member on this worker took a message that was picked for it.
  bool takes_pick() {
    const SharedPick pick{.group = "$share/g/0", .last_resort = true};
    const auto message =
        mqtt::Message::make({.topic = "0", .payload = "job", .qos = mqtt::QoS::at_least_once});
    return h->broker.shared().deliver(message, {&pick, 1}, h->now) == 1;
  }
};

TEST_F(LargeMembers, AnEndedMemberLeavesInSlicesAndGetsNothingMeanwhile) {
  join_all();
  h->router.hold_subscribes = true;
  h->broker.clients().kick("a", h->now);
  EXPECT_GT(memberships(), 100U);
  EXPECT_FALSE(takes_pick());
  cluster_answers();
  EXPECT_EQ(memberships() + stored(), 0U);
}

TEST_F(LargeMembers, AMemberLeavesAndIsTakenBackBeforeItsGroupsAreUpdated) {
  join_all();
  ASSERT_TRUE(transfer().export_snapshot("a", h->now));
  EXPECT_GT(memberships(), 100U);
  EXPECT_FALSE(takes_pick());
  transfer().take_back("a", false, h->now);
  EXPECT_TRUE(takes_pick());
  cluster_answers();
  EXPECT_EQ(memberships(), filters);
  EXPECT_EQ(stored(), filters);
}

TEST_F(LargeMembers, AnArrivingMemberJoinsInSlices) {
  join_all();
  move_here();
  EXPECT_EQ(stored(), 2 * slice);
  EXPECT_FALSE(takes_pick());
  cluster_answers();
  EXPECT_TRUE(takes_pick());
  EXPECT_EQ(memberships(), filters);
  crash(config);
  EXPECT_EQ(memberships(), filters);
}

TEST_F(LargeSessions, PassesStopAndDiscardInSlices) {
  for (int n = 0; n < 50; ++n) reader("c" + std::to_string(n));
  std::size_t closed = 0;
  h->broker.clients().shut_down(h->now, [&](const auto& client_ids) { closed = client_ids.size(); });
  EXPECT_EQ(h->broker.clients().stats().connections, 45U);
  h->run();
  EXPECT_EQ(closed, 50U);
  h->broker.jobs().run("discarding", transfer().discard_restored(SessionTransfer::all_rows), h->now);
  EXPECT_EQ(h->broker.clients().stats().sessions, 46U);
  cluster_answers();
  EXPECT_TRUE(disk.empty());
}

TEST_F(LargeSessions, WaitingRetainedMessagesMoveInPagesAndSurviveACancelledMove) {
  TestClient& publisher = h->connect("p");
  for (int n = 100; n < 300; ++n) {
    const std::string topic = "r/" + std::to_string(n);
    mqtt::Publish packet{.topic = topic, .payload = "v", .retain = true};
    packet.qos = mqtt::QoS::at_least_once;
    packet.packet_id = 1;
    publisher.sends(packet);
  }
  mqtt::Connect connect = durable("a");
  connect.receive_maximum = 1;
  h->connect(connect).subscribes("r/#", 1);
  write();
  for (int attempt = 0; attempt < 2; ++attempt) {
    transfer().cancel_stream("a");
    ASSERT_TRUE(transfer().begin_stream("a", Departure::to_client, h->now));
    std::string page;
    ASSERT_EQ(transfer().next_page("a", page), BacklogTransfer::Step::reading);
    for (const QueuePage& wanted : h->broker.journal().take_wanted_pages())
      transfer().page_in(wanted, h->now);
    int next = 101;
    for (; transfer().next_page("a", page) == BacklogTransfer::Step::page; page.clear()) {
      const auto messages = read_backlog_page(page, 0).value();
      EXPECT_EQ(messages.size(), config.paging.bulk.messages);
      for (const Outgoing& one : messages) EXPECT_EQ(one.message->topic(), "r/" + std::to_string(next++));
    }
    EXPECT_EQ(next, 261);
  }
  arrives(transfer().export_snapshot("a", h->now).value());
  EXPECT_EQ(h->broker.clients().list("a").at(0).queued, 39U);
}

TEST_F(LargeSessions, ABackendAuthorizesALargeSubscribePartByPart) {
  h->broker.access().set({.ask = true});
  TestClient& client = h->connecting({.client_id = "a"});
  const Rights rights{.layers = {{AclLayer::Kind::asked}}, .fresh_until = TimePoint::max()};
  h->admits({.rights = std::make_shared<const Rights>(rights)});
  h->router.admissions.clear();
  std::vector<std::string> names(2500);
  std::vector<mqtt::Subscription> wanted;
  for (std::string& name : names) wanted.push_back({name = std::to_string(wanted.size())});
  client.sends(mqtt::Subscribe{.packet_id = 1, .subscriptions = wanted});
  std::vector<std::size_t> asked;
  while (!h->router.admissions.empty()) {
    const auto [token, request] = std::exchange(h->router.admissions, {}).back();
    asked.push_back(request.topics.size());
    Rights answer;
    for (const TopicUse& use : request.topics)
      answer.topics.push_back({AclAction::subscribe, use.topic, {use.topic.ends_with('7')}, {use.qos}});
    h->broker.authorizing().answered(token, {.rights = std::make_shared<const Rights>(answer)}, h->now);
    h->run();
  }
  EXPECT_EQ(asked, (std::vector<std::size_t>{1000, 1000, 500}));
  EXPECT_EQ(subscriptions(), 250U);
  EXPECT_NE(client.receives().find("SUBACK"), std::string::npos);
}

}  // namespace
}  // namespace meshmq::broker::testing
