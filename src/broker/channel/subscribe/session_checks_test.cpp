// Suspension, revocation and failing backends, through moves and crashes.

#include "broker/channel/authorizing.hpp"
#include "broker/delivery/shared_dispatch.hpp"
#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

class Enforced : public Journal {
 protected:
  Enforced() { restart(); }

  void restart(const char* denied = "nothing", bool enforces = true) {
    crash({.exclusive_subscription = true, .subscriptions_max = 3, .enforces_revocation = enforces});
    set_denied(denied);
  }
  void move(const char* denied, bool enforces = true) {
    while (!h->broker.transfer().load_queue("a")) run_disk();
    const std::string snapshot = h->broker.transfer().export_snapshot("a", h->now).value();
    disk.clear();
    restart(denied, enforces);
    ASSERT_TRUE(h->broker.transfer().import(snapshot, h->now));
    h->run();
    h->broker.transfer().arrival_over("a", h->now);
  }
  /// As for a long queue, which is stored on the new node before the inflight window.
  void move_in_pages(const char* denied) {
    SessionTransfer& source = h->broker.transfer();
    ASSERT_TRUE(source.begin_stream("a", Departure::offline, h->now, 1));
    std::string pages;
    for (std::string page; source.next_page("a", page) != BacklogTransfer::Step::complete; run_disk())
      pages += std::exchange(page, {});
    const std::string snapshot = source.export_snapshot("a", h->now).value();
    disk.clear();
    restart(denied);
    constexpr BacklogId backlog = 7;
    const std::vector<Outgoing> queue = read_backlog_page(pages, 0).value();
    for (const Outgoing& outgoing : queue) h->broker.transfer().backlogs().stage(backlog, "a", outgoing);
    ASSERT_TRUE(h->broker.transfer().import(snapshot, h->now, false, 0, backlog));
    h->run();
    h->broker.transfer().arrival_over("a", h->now);
    h->advance(std::chrono::seconds(5));
    write();
  }
  void set_denied(const char* filter) {
    h->broker.access().set({.ask = true, .file = compile_acl({{.topics = {{filter}}}})});
  }
  AccessFindings review(ReviewOptions options) {
    std::optional<AccessFindings> found;
    h->broker.clients().review_access(std::move(options), h->now, [&](const auto& all) { found = all; });
    while (!found) run_disk();
    run_disk();
    return *found;
  }
  AccessFindings deny(const char* filter) {
    set_denied(filter);
    return review({.mode = ReviewMode::suspend});
  }
  void run_disk() {
    write();
    for (QueuePage& page : h->broker.journal().take_wanted_pages()) {
      for (std::size_t i = 0; i < page.rows.size(); ++i)
        page.values[i] = disk.at(row_key(RowKind::message, page.rows[i]));
      h->broker.transfer().page_in(page, h->now);
    }
    write();
  }
  TestClient& login(const Admission& admission = {}, std::string_view user = "ann",
                    std::string_view id = "a") {
    mqtt::Connect packet = durable(id);
    packet.username = user;
    TestClient& client = h->connecting(packet);
    const AdmissionToken token = std::exchange(h->router.admissions, {}).back().first;
    h->broker.connecting().admission_done(token, admission, h->now);
    run_disk();
    return client;
  }
  /// Leaves an offline session with the messages 1 and 3 of `t`, and 2 of `open`.
  void leave_backlog() {
    TestClient& client = login().subscribes("t", 1).subscribes("open", 1);
    write();
    comes("1", 1);
    client.vanishes();
    h->delivers(
        {.topic = "open", .payload = "2", .qos = mqtt::QoS::at_least_once, .created_at = h->now.wall});
    comes("3", 1);
    write();
  }
  /// Acknowledges what the client has received, and returns the payloads.
  std::string got(TestClient& client) {
    h->advance(std::chrono::seconds(1));
    run_disk();
    std::string payloads;
    std::vector<mqtt::PacketId> ids;
    client.reads([&](const mqtt::Packet& packet) {
      const auto* publish = std::get_if<mqtt::Publish>(&packet);
      if (publish == nullptr) return;
      payloads += publish->payload;
      ids.push_back(publish->packet_id);
    });
    for (const mqtt::PacketId id : ids) client.acks(mqtt::PacketType::puback, id);
    write();
    return payloads;
  }
  static Admission backend(AclRules rules, bool failed = false) {
    const AclLayer layer{.kind = AclLayer::Kind::fetched,
                         .member = 1,
                         .rules = compile_acl(std::move(rules)),
                         .failed = failed};
    return {.rights = std::make_shared<const Rights>(Rights{.layers = {{}, layer}})};
  }
  void respond(const Admission& admission) {
    h->advance(std::chrono::seconds(3));
    ASSERT_EQ(h->router.admissions.size(), 1U);
    h->broker.authorizing().answered(std::exchange(h->router.admissions, {}).back().first, admission, h->now);
  }
};

TEST_F(Enforced, WithheldMessagesSurviveACrashAndAMove) {
  leave_backlog();
  EXPECT_EQ(deny("t").suspended, 1U);
  EXPECT_EQ(rows(RowKind::subscription), 1);
  EXPECT_FALSE(h->router.has_route("t"));
  comes("x", 1);
  EXPECT_EQ(got(login()), "2");
  restart("t");
  EXPECT_EQ(got(login()), "");
  move("t");
  TestClient& client = login();
  EXPECT_EQ(got(client), "");
  EXPECT_EQ(deny("nothing").resumed, 1U);
  comes("4", 1);
  EXPECT_EQ(got(client), "134");
  EXPECT_EQ(rows(RowKind::message), 0);
}

TEST_F(Enforced, AFullStoreEvictsWithheldMessages) {
  leave_backlog();
  deny("t");
  TestClient& client = login();
  EXPECT_EQ(got(client), "2");
  EXPECT_EQ(rows(RowKind::message), 2);
  h->broker.publishing().set_full_queues({}, true);
  EXPECT_EQ(got(client), "");
  EXPECT_EQ(rows(RowKind::message), 0);
}

TEST_F(Enforced, ADenialCoversTheBacklogOfAnEndedSubscription) {
  crash({.inflight_max = 1, .enforces_revocation = true});
  set_denied("nothing");
  TestClient& client = login().subscribes("t", 1);
  write();
  for (const char* payload : {"1", "2", "3"}) comes(payload, 1);
  client.unsubscribes("t");
  deny("t");
  EXPECT_EQ(got(client), "1");
  EXPECT_EQ(got(client), "");
}

class Filtered : public Enforced {
 protected:
  Filtered() { restart_filtering("nothing"); }
  void restart_filtering(const char* denied) {
    Config config{.enforces_revocation = true};
    config.acl_filter_delivery = true;
    crash(config);
    deny(denied);
  }
};

TEST_F(Filtered, ABacklogOutlastsATypoAndKeepsItsOrder) {
  leave_backlog();
  set_denied("t");
  EXPECT_EQ(got(login()), "2");
  restart_filtering("t");
  comes("x", 1);
  TestClient& client = login();
  EXPECT_EQ(got(client), "");
  comes("y", 1);
  set_denied("nothing");
  comes("4", 1);
  EXPECT_EQ(got(client), "134");
}

TEST_F(Filtered, AReviewReleasesTheBacklog) {
  leave_backlog();
  deny("t");
  TestClient& client = login();
  EXPECT_EQ(got(client), "2");
  deny("nothing");
  EXPECT_EQ(got(client), "13");
}

TEST_F(Filtered, AnOfflineSessionFollowsTheCorrection) {
  deny("t");
  login().subscribes("t", 1).vanishes();
  write();
  comes("x", 1);
  deny("nothing");
  comes("1", 1);
  EXPECT_EQ(got(login()), "1");
}

TEST_F(Filtered, RevokingIsFinal) {
  leave_backlog();
  deny("t");
  TestClient& client = login();
  EXPECT_EQ(got(client), "2");
  review({.mode = ReviewMode::remove});
  deny("nothing");
  EXPECT_EQ(got(client), "");
  EXPECT_EQ(rows(RowKind::message), 0);
}

TEST_F(Enforced, ASessionInMemoryWithholdsToo) {
  crash({.durable_sessions = false, .enforces_revocation = true});
  set_denied("nothing");
  leave_backlog();
  deny("t");
  EXPECT_EQ(got(login()), "2");
  TestClient& client = login();
  deny("nothing");
  EXPECT_EQ(got(client), "13");
}

TEST_F(Enforced, ARestoredOfflineSessionResumes) {
  leave_backlog();
  deny("t");
  restart();
  EXPECT_EQ(deny("nothing").resumed, 1U);
  comes("4", 1);
  EXPECT_EQ(got(login()), "1234");
}

TEST_F(Enforced, ABackendJudgesAMovedSession) {
  leave_backlog();
  move("nothing");
  EXPECT_EQ(got(login(backend({{.topics = {{"t"}}}}))), "2");
}

TEST_F(Enforced, AMergedSessionIsJudgedFirst) {
  leave_backlog();
  const std::string snapshot = h->broker.transfer().export_snapshot("a", h->now).value();
  disk.clear();
  restart("t");
  TestClient& client = login();
  ASSERT_TRUE(h->broker.transfer().import(snapshot, h->now));
  h->broker.transfer().arrival_over("a", h->now);
  EXPECT_EQ(got(client), "2");
  deny("nothing");
  EXPECT_EQ(got(client), "13");
}

TEST_F(Enforced, AnUndecidedRevocationEndsOnAnotherNode) {
  restart("nothing", false);
  leave_backlog();
  EXPECT_EQ(review({.mode = ReviewMode::remove, .has_acl_backends = true}).unchecked, 2U);
  move("nothing", false);
  EXPECT_EQ(got(login(backend({{.topics = {{"t"}}}}))), "2");
  TestClient& client = login();
  comes("x", 1);
  EXPECT_EQ(got(client), "");
}

TEST_F(Enforced, MessagesWaitWhileABackendFails) {
  leave_backlog();
  set_denied("#");
  TestClient& client = login(backend({}, true));
  comes("4", 1);
  h->drained(client);
  respond({.reason = mqtt::ReasonCode::server_unavailable});
  respond(backend({}, true));
  EXPECT_EQ(got(client), "");
  respond(backend({{.allow = true, .everywhere = true}}));
  EXPECT_EQ(got(client), "1234");
}

TEST_F(Enforced, ADeliveryFilterWaitsForMissingRules) {
  crash({.acl_filter_delivery = true, .enforces_revocation = true});
  set_denied("nothing");
  leave_backlog();
  set_denied("#");
  TestClient& client = login(backend({}, true));
  respond(backend({{.allow = true, .everywhere = true}}));
  EXPECT_EQ(got(client), "123");
}

TEST_F(Enforced, AFailureRestoresNothing) {
  leave_backlog();
  EXPECT_EQ(got(login(backend({{.topics = {{"t"}}}}))), "2");
  TestClient& client = login(backend({}, true));
  comes("x", 1);
  EXPECT_EQ(got(client), "");
}

TEST_F(Enforced, RevocationUnsubscribeAndAnotherUserAreFinal) {
  for (int way = 0; way < 3; ++way) {
    disk.clear();
    restart();
    leave_backlog();
    deny("t");
    TestClient& client = login({}, way == 0 ? "bob" : "ann");
    if (way == 1) client.unsubscribes("t");
    if (way == 2) review({.mode = ReviewMode::remove});
    EXPECT_EQ(got(client), "2") << way;
    EXPECT_EQ(deny("nothing").resumed, 0U) << way;
    comes("x", 1);
    EXPECT_EQ(got(client), "") << way;
    EXPECT_EQ(rows(RowKind::message), 0) << way;
  }
}

TEST_F(Enforced, WithheldMessagesAreDroppedAfterADay) {
  leave_backlog();
  deny("t");
  TestClient& client = login();
  h->now.wall += Suspension::withhold_max.count();
  h->advance(std::chrono::hours(1));
  EXPECT_EQ(got(client), "2");
  EXPECT_EQ(h->broker.clients().list("a").front().dropped_msgs, 2U);
  deny("nothing");
  comes("4", 1);
  EXPECT_EQ(got(client), "4");
}

TEST_F(Enforced, ASuspendedSubscriptionCountsTowardsTheLimit) {
  leave_backlog();
  deny("t");
  TestClient& client = login().subscribes("third").subscribes("fourth");
  EXPECT_EQ(h->broker.clients().stats().subscriptions, 2U);
  set_denied("nothing");
  client.subscribes("t", 1);
  comes("4", 1);
  EXPECT_EQ(got(client), "2134");
}

TEST_F(Enforced, AnExclusiveSubscriptionResumesWhenItIsFree) {
  login().subscribes("$exclusive/t", 1).subscribes("$share/g/t", 1);
  EXPECT_EQ(deny("t").suspended, 2U);
  EXPECT_NE(h->router.take().find("a releases"), std::string::npos);
  h->router.exclusive_taken = true;
  deny("nothing");
  EXPECT_EQ(h->broker.clients().stats().subscriptions, 1U);
  h->router.exclusive_taken = false;
  h->advance(std::chrono::seconds(11));
  EXPECT_EQ(h->broker.clients().stats().subscriptions, 2U);
  EXPECT_EQ(review({}).suspended, 0U);
}

TEST_F(Enforced, AReviewVisitsOnlyItsScope) {
  for (const char* id : {"a", "ann", "b", "c"}) login({}, "ann", id).subscribes("t");
  login({}, "bob", "c");
  set_denied("t");
  ReviewScope scope{.all = false, .usernames = {"ann"}};
  EXPECT_EQ(review({.scope = scope}).subscriptions, 3U);
  for (std::size_t i = 0; i < ReviewScope::listed_max; ++i)
    scope.add(AclSubject::client_id, std::to_string(i));
  EXPECT_EQ(review({.scope = scope}).subscriptions, 4U);
}

TEST_F(Enforced, APreviewChangesNothing) {
  TestClient& client = login().subscribes("t", 1);
  const AclRulesPtr rules = compile_acl({AclRule::deny_the_rest()});
  for (const AccessCandidate& one :
       {AccessCandidate{.file = rules}, AccessCandidate{.named = {{AclSubject::username, "ann", rules}}}}) {
    EXPECT_EQ(review({.mode = ReviewMode::preview, .candidate = std::make_shared<AccessCandidate>(one)})
                  .subscriptions,
              1U);
    EXPECT_FALSE(review({}).any());
  }
  comes("1", 1);
  EXPECT_EQ(got(client), "1");
}

TEST_F(Enforced, UnacknowledgedMessagesStayFirstAfterAMoveInPages) {
  for (const bool crashes : {false, true}) {
    disk.clear();
    restart();
    leave_backlog();
    move_in_pages("t");
    EXPECT_EQ(got(login()), "2");
    if (crashes) restart("t");
    TestClient& client = login();
    deny("nothing");
    EXPECT_EQ(got(client), "13") << crashes;
  }
}

TEST_F(Enforced, APageThatIsReadBeforeTheReviewOvertakesNothing) {
  leave_backlog();
  deny("t");
  got(login());
  TestClient& client = login().subscribes("third");
  // This suspension makes the session read its withheld messages again.
  h->broker.access().set({.ask = true, .file = compile_acl({{.topics = {{"t"}, {"third"}}}})});
  h->broker.clients().review_access({.mode = ReviewMode::suspend}, h->now, [](const auto&) {});
  write();
  ASSERT_TRUE(h->broker.journal().wants_pages());
  set_denied("nothing");
  EXPECT_EQ(got(client), "");
  deny("nothing");
  EXPECT_EQ(got(client), "13");
}

class SuspendedMember : public Enforced {
 protected:
  static constexpr std::string_view group = "$share/g/t";

  /// Message 1 is unacknowledged, and 2 and 3 are queued.
  SuspendedMember() {
    TestClient& client = login().subscribes(group, 1);
    write();
    give("1");
    client.vanishes();
    give("2");
    give("3");
    deny("t");
  }
  void give(std::string_view payload) {
    const SharedPick pick{.group = group, .last_resort = true};
    h->broker.shared().deliver(
        mqtt::Message::make(
            {.topic = "t", .payload = payload, .qos = mqtt::QoS::at_least_once, .created_at = h->now.wall}),
        {&pick, 1}, h->now);
    write();
  }
  /// How many messages the request of an idle member releases after this time.
  std::ptrdiff_t released_after(int seconds) {
    h->advance(std::chrono::seconds(seconds));
    (void)h->router.take();
    StrandedMessages& stranded = h->broker.shared().stranded();
    for (const std::string& offered : stranded.take_offers()) stranded.give_back(offered, h->now);
    run_disk();
    return std::ranges::count(h->router.take(), '\n');
  }
};

TEST_F(SuspendedMember, KeepsWhatNoOtherMemberRequests) {
  TestClient& client = login();
  EXPECT_EQ(got(client), "");
  deny("nothing");
  EXPECT_EQ(got(client), "123");
}

TEST_F(SuspendedMember, GivesUpItsBacklogWhileConnected) {
  TestClient& client = login();
  EXPECT_EQ(released_after(1), 0);
  EXPECT_EQ(released_after(3), 3);
  EXPECT_EQ(released_after(1), 0);
  EXPECT_TRUE(h->broker.shared().stranded().take_offers().empty());
  deny("nothing");
  EXPECT_EQ(got(client), "");
}

TEST_F(SuspendedMember, GivesUpItsBacklogWhileOffline) {
  EXPECT_EQ(released_after(4), 3);
}

TEST_F(SuspendedMember, GivesUpItsBacklogAfterACrash) {
  restart("t");
  EXPECT_EQ(released_after(4), 3);
}

TEST_F(SuspendedMember, GivesUpItsBacklogAfterAMove) {
  move("t");
  EXPECT_EQ(released_after(4), 3);
}

}  // namespace
}  // namespace meshmq::broker::testing
