#include "broker/streams/streams.hpp"

#include <gtest/gtest.h>

#include "broker/lanes.hpp"
#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {

namespace {

class DeclaredStreams : public Journal {
 protected:
  DeclaredStreams() { declare(); }

  Streams& streams() { return h->broker.streams(); }
  void announce(QueueFields fields = {}, bool serving = true) {
    fields.insert({{"name", "log"}, {"topic_filter", "t/#"}});
    auto catalog = std::make_shared<StreamCatalog>();
    catalog->add({with_stream_fields(default_stream(), fields).value(), lane});
    streams().set_catalog(catalog, serving, h->now);
  }
  void declare(const QueueFields& fields = {}) {
    announce(fields);
    h->broker.lanes().open(lane, h->now);
    settle();
  }
  std::size_t read_pages() {
    std::vector<QueuePage> pages = h->broker.journal().take_wanted_pages();
    for (QueuePage& page : pages) {
      for (std::size_t i = 0; i < page.rows.size(); ++i) {
        if (const auto row = disk.find(row_key(RowKind::message, page.rows[i])); row != disk.end())
          page.values[i] = row->second;
      }
      h->broker.transfer().page_in(page, h->now);
    }
    h->run();
    return pages.size();
  }
  void settle() {
    h->run();
    do write();
    while (read_pages() != 0);
  }
  /// One message for each letter.
  void fill(std::string_view payloads, int qos = 1) {
    for (const char& payload : payloads) comes({&payload, 1}, qos);
    settle();
  }
  TestClient& reads(std::string_view filter = "$stream/log@earliest", int qos = 0) {
    TestClient& client = h->connect("reader" + std::to_string(++clients)).subscribes(filter, qos);
    settle();
    return client;
  }
  /// The payloads that have arrived, and the codes of refusals.
  std::string got(TestClient& client) {
    std::string text;
    stamps.clear();
    const auto note = [&](mqtt::ReasonCode code) {
      text += is_error(code) ? fmt::format("<{:X}>", static_cast<int>(code)) : "";
    };
    client.reads([&](const mqtt::Packet& packet) {
      if (const auto* suback = std::get_if<mqtt::Suback>(&packet)) note(suback->codes.back());
      if (const auto* end = std::get_if<mqtt::Disconnect>(&packet)) note(end->reason);
      const auto* publish = std::get_if<mqtt::Publish>(&packet);
      if (publish == nullptr) return;
      text += publish->payload;
      for (const auto& one : mqtt::UserProperties(publish->properties))
        stamps.push_back(std::stoull(std::string(one.bytes)));
    });
    return text;
  }
  StreamStats stats() { return streams().local().stats(h->now).at(lane); }
  std::string exported() {
    while (!h->broker.transfer().load_queue(lane)) settle();
    return h->broker.transfer().export_snapshot(lane, h->now).value();
  }
  void restart(WallMillis clock_error = 0) {
    crash();
    h->now.wall += clock_error;
    announce();
  }
  void deny(const char* filter) { h->broker.access().set({.file = compile_acl({{.topics = {{filter}}}})}); }

  const std::string lane = stream_lane("log/0");
  std::vector<StreamTime> stamps;
  int clients = 0;
};

TEST_F(DeclaredStreams, HistoryContinuesWithLiveMessages) {
  fill("abc");
  TestClient& all = reads();
  TestClient& live = reads("$stream/log");
  fill("de", 0);
  EXPECT_EQ(got(live), "de");
  EXPECT_EQ(got(all), "abcde");
  EXPECT_EQ(got(reads(fmt::format("$stream/log@{}", stamps.at(1) + 1))), "cde");
  live.unsubscribes("$stream/log");
  fill("f");
  EXPECT_EQ(got(live), "");
  EXPECT_EQ(stats().readers, 2U);
}

TEST_F(DeclaredStreams, OnlyCommittedMessagesAreSentAndLiveOnesNeedNoRead) {
  TestClient& client = reads();
  comes("a", 0);
  h->run();
  EXPECT_EQ(got(client), "");
  write();
  EXPECT_EQ(got(client), "a");
}

TEST_F(DeclaredStreams, APublisherCannotSetTheTimeAndExpiredMessagesAreSkipped) {
  std::string forged;
  mqtt::append_user_property(forged, "ts", "1");
  h->delivers({.topic = "t", .payload = "a", .properties = forged, .expiry_s = 2, .created_at = h->now.wall});
  EXPECT_EQ(got(reads()), "a");
  ASSERT_EQ(stamps.size(), 1U);
  EXPECT_GE(stamps[0], stream_time(h->now.wall));
  h->advance(Duration(2000));
  EXPECT_EQ(got(reads()), "");
}

TEST_F(DeclaredStreams, NoLocalSkipsTheClientsOwnHistory) {
  h->delivers({.topic = "t", .payload = "a", .publisher = "me"});
  fill("b");
  TestClient& client =
      h->connect("me").subscribes(mqtt::Subscription{.filter = "$stream/log@0", .no_local = true});
  settle();
  EXPECT_EQ(got(client), "b");
}

TEST_F(DeclaredStreams, RefusalsHaveTheirCodes) {
  EXPECT_EQ(got(reads("$stream/log@soon")), "<8F>");
  EXPECT_EQ(got(reads("$stream/log/u")), "<8F>");
  TestClient& persistent = h->connect(durable("p")).subscribes("$stream/log");
  settle();
  EXPECT_EQ(got(persistent), "<83>");
  announce({}, false);
  TestClient& waiting = reads();
  EXPECT_EQ(waiting.receives(), "");
  h->advance(StreamReaders::attach_wait + Duration(100));
  EXPECT_EQ(got(waiting), "<80>");
  EXPECT_EQ(h->metrics().packets_subscribe_error, 4U);
}

TEST_F(DeclaredStreams, ReadersAreLimitedPerConnectionAndPerStream) {
  TestClient* client = nullptr;
  for (std::size_t i = 0; i < StreamServer::readers_max; ++i) {
    if (i == StreamReaders::per_connection_max) {
      EXPECT_EQ(got(client->subscribes("$stream/log/t/more")), "<97>");
    }
    const std::string filter = fmt::format("$stream/log/t/{}", i);
    client = i % StreamReaders::per_connection_max == 0 ? &reads(filter) : &client->subscribes(filter);
    ASSERT_EQ(got(*client), "");
  }
  EXPECT_EQ(got(reads()), "<97>");
  client->vanishes();
  h->advance(Duration(200));
  EXPECT_EQ(got(reads()), "");
}

TEST_F(DeclaredStreams, ScansTakeTurnsAtTheDiskAndDelayNoLiveReader) {
  fill("a");
  TestClient& live = reads("$stream/log");
  for (std::size_t i = 0; i < StreamServer::disk_reads_max + 3; ++i)
    h->connect(std::to_string(i)).subscribes("$stream/log@0");
  comes("b", 1);
  h->run();
  write();
  EXPECT_EQ(got(live), "b");
  EXPECT_EQ(read_pages(), StreamServer::disk_reads_max);
  EXPECT_EQ(read_pages(), 3U);
}

TEST_F(DeclaredStreams, ANodeGetsNoFurtherPageUntilItConfirmsOne) {
  struct Link final : StreamPort {
    std::optional<WorkerAddress> locate(std::string_view, std::uint32_t) override { return {}; }
    void send(StreamSignal signal, Now) override { answered.push_back(signal.reader); }
    std::vector<ReaderId> answered;
  } link;
  comes(std::string(2 * Paging().link_bytes, 'x'), 1);
  streams().set_port(link);
  for (const ReaderId id : {1U, 2U}) streams().receive({{9, 0}, lane, id, 1, StreamFetch{"t", {}, {1, 1}}});
  settle();
  EXPECT_EQ(link.answered, std::vector<ReaderId>{1});
  streams().receive({{9, 0}, lane, 1, 2, StreamFetch{"t"}});
  settle();
  EXPECT_EQ(link.answered, (std::vector<ReaderId>{1, 2}));
}

TEST_F(DeclaredStreams, LimitsDropFromTheFrontWhateverTheQos) {
  fill("a", 1);
  fill("b", 0);
  fill("c", 2);
  declare({{"limits.max_shard_message_count", "2"}});
  EXPECT_EQ(got(reads()), "bc");
  declare({{"limits.max_shard_message_bytes", std::to_string(stats().bytes - 1)},
           {"data_retention_period", "1s"}});
  EXPECT_EQ(got(reads()), "c");
  h->advance(Duration(1200));
  settle();
  EXPECT_EQ(rows(RowKind::message), 0);
  EXPECT_EQ(stats().trimmed + stats().overtaken, 0U);
}

TEST_F(DeclaredStreams, LackOfSpaceTrimsAndThenSkips) {
  fill("ab");
  streams().local().set_space(stats().bytes);
  TestClient& client = reads("$stream/log");
  for (const char* payload : {"c", "d", "e"}) comes(payload, 1);
  settle();
  EXPECT_EQ(got(client), "de");
  EXPECT_EQ(stats().trimmed, 3U);
  EXPECT_EQ(stats().overtaken, 1U);
  streams().local().set_space(0);
  fill("f");
  EXPECT_EQ(stats().skipped, 1U);
  EXPECT_EQ(stats().messages, 0U);
}

TEST_F(DeclaredStreams, TimesSurviveACrashAndRiseAlthoughTheClockGoesBack) {
  fill("ab");
  got(reads());
  const std::vector<StreamTime> before = stamps;
  restart(-60'000);
  fill("c");
  EXPECT_EQ(got(reads()), "abc");
  const StreamTime last = stamps.at(2);
  stamps.pop_back();
  EXPECT_EQ(stamps, before);

  streams().local().set_space(0);
  declare();
  restart(-120'000);
  fill("d");
  EXPECT_EQ(got(reads()), "d");
  EXPECT_GT(stamps.at(0), last);
}

TEST_F(DeclaredStreams, MessagesOfACancelledMoveKeepTheirPlace) {
  TestClient& client = reads();
  fill("a");
  exported();
  fill("b");
  h->broker.transfer().take_back(lane, false, h->now);
  fill("c");
  EXPECT_EQ(got(client), "abc");
  EXPECT_EQ(stats().messages, 3U);
}

TEST_F(DeclaredStreams, AMergeInterleavesByTimeAndDisconnectsReaders) {
  fill("a");
  const auto common = disk;
  restart(10'000);
  fill("b");
  h->now.wall += 20'000;
  fill("d");
  const std::string other_side = exported();
  disk = common;
  restart(20'000);
  fill("c");
  TestClient& client = reads();
  ASSERT_TRUE(h->broker.transfer().load_for_merge(lane, 0, true));
  ASSERT_TRUE(h->broker.transfer().import(other_side, h->now, true));
  settle();
  EXPECT_EQ(got(client), "ac<83>");
  EXPECT_EQ(got(reads()), "abcd");
  restart();
  EXPECT_EQ(got(reads()), "abcd");
}

TEST_F(DeclaredStreams, AMergeKeepsTheReadersThatItOwesNothingEarlier) {
  fill("a");
  const auto common = disk;
  restart(10'000);
  fill("b");
  h->now.wall += 20'000;
  fill("d");
  const std::string other_side = exported();
  disk = common;
  restart(20'000);
  fill("c");
  TestClient& recent = reads("$stream/log@-1s");
  TestClient& live = reads("$stream/log");
  ASSERT_TRUE(h->broker.transfer().import(other_side, h->now, true));
  settle();
  EXPECT_EQ(got(recent), "cd");
  EXPECT_EQ(got(live), "<83>");
}

TEST_F(DeclaredStreams, ReadersFollowTheirHistoryIntoAnEmptyLane) {
  fill("a");
  TestClient& all = reads();
  TestClient& live = reads("$stream/log");
  fill("b");
  const std::string history = exported();
  h->broker.transfer().end_leaving(lane);
  h->broker.lanes().open(lane, h->now);
  ASSERT_TRUE(h->broker.transfer().import(history, h->now));
  h->broker.transfer().arrival_over(lane, h->now);
  fill("c");
  EXPECT_EQ(got(all), "abc");
  EXPECT_EQ(got(live), "bc");
}

TEST_F(DeclaredStreams, ALiveReaderOfAnEmptyLaneIsNotSentAMergedHistory) {
  const auto empty = disk;
  fill("a");
  const std::string history = exported();
  disk = empty;
  restart();
  TestClient& all = reads();
  TestClient& live = reads("$stream/log");
  ASSERT_TRUE(h->broker.transfer().import(history, h->now));
  settle();
  EXPECT_EQ(got(all), "a");
  EXPECT_EQ(got(live), "<83>");
}

TEST_F(DeclaredStreams, APromotedReplicaKeepsItsQos0WhenItMeetsItsOriginal) {
  fill("a");
  const auto original = disk;
  fill("b", 0);
  JournalReplay replica = JournalReplay::of_replica(0);
  for (const auto& [key, value] : std::exchange(disk, original)) EXPECT_TRUE(replica.load(key, value));
  restart();
  Replayed replayed = replica.finish(h->now);
  replayed.sessions.at(0).session->arrival->former_owners.promote_from("lost");
  h->broker.transfer().promote_replica(replayed.sessions.at(0), false, h->now);
  EXPECT_EQ(got(reads()), "ab");
}

TEST_F(DeclaredStreams, AMessageFromBeforeAFailureIsNotStoredAgain) {
  fill("a");
  h->broker.journal().set_all_members_run(false);
  fill("ba");
  EXPECT_EQ(got(reads()), "ab");
}

TEST_F(DeclaredStreams, TheNewestMessagesFromBeforeARestartAreNotStoredAgain) {
  const std::size_t count = 2 * IdsBeforeFailure::ids_max + 1;
  for (std::size_t i = 0; i < count; ++i) {
    comes(std::to_string(i), 1);
    if (i % 1024 == 0) settle();
  }
  settle();
  restart();
  const std::size_t oldest_known = count - IdsBeforeFailure::ids_max;
  for (const std::size_t i : {oldest_known, count - 1}) comes(std::to_string(i), 1);
  settle();
  EXPECT_EQ(stats().messages, count);
  comes(std::to_string(oldest_known - 1), 1);
  settle();
  EXPECT_EQ(stats().messages, count + 1);
}

TEST(StreamIdsBeforeFailure, OnlyTheNewestAreKeptUntilTheClusterIsHealthy) {
  IdsBeforeFailure ids;
  for (std::uint64_t id = 1; id <= IdsBeforeFailure::ids_max + 1; ++id) ids.add(id);
  EXPECT_FALSE(ids.contains(1, false));
  EXPECT_TRUE(ids.contains(2, false));
  EXPECT_FALSE(ids.contains(2, true));
  EXPECT_FALSE(ids.contains(2, false));
}

TEST_F(DeclaredStreams, AReaderOfALostHistoryIsDisconnected) {
  TestClient& client = reads();
  fill("a");
  h->broker.lanes().discard(lane, h->now);
  h->broker.lanes().open(lane, h->now);
  fill("b");
  EXPECT_EQ(got(client), "a<83>");
}

TEST_F(DeclaredStreams, EachMessageAndEachPageIsJudgedByTheCurrentRights) {
  h->delivers({.topic = "t/secret", .payload = "s"});
  fill("a");
  deny("t/secret");
  TestClient& client = reads();
  EXPECT_EQ(got(client), "a");
  deny("$stream/log/t/#");
  fill("b");
  EXPECT_EQ(got(client), "<87>");
  EXPECT_EQ(got(reads()), "<87>");
  deny("t/#");
  EXPECT_EQ(got(reads()), "<87>");
}

}  // namespace

}  // namespace meshmq::broker::testing
