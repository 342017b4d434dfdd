// The parts of SessionReplication, each on a real cluster machine and journal with a disk in memory.

#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/seeded_entropy.hpp"
#include "cluster/contract/wire.hpp"
#include "cluster/routing/route_table.hpp"
#include "node/control_parts.hpp"
#include "node/replication/failover_policy.hpp"
#include "node/replication/replica_reports.hpp"
#include "node/replication/replica_store.hpp"
#include "node/replication/replication_streams.hpp"

namespace meshmq::node {
namespace {

/// The node "m@h". Its disk answers only in write() and read().
class ReplicationTest : public ::testing::Test {
 protected:
  using State = ReplicaInfo::State;

  struct Disk final : JournalPort {
    void store(StoreBatch batch) override { writes.push_back(std::move(batch)); }
    void read(StoreQuery query) override { reads.push_back(std::move(query)); }

    std::vector<StoreBatch> writes;
    std::deque<StoreQuery> reads;
    std::map<std::pair<StoreArea, std::string>, std::string> rows;
  };
  struct Outside final : ControlPorts {
    SeededEntropy seeded{1};
    Entropy& entropy() override { return seeded; }
    void to_worker(WorkerIndex, ToWorker) override {}
    JournalPort* journal_disk() override { return &disk; }
    void dial(const std::string&) override {}
    void hang_up(const std::string&) override {}
    void send(const std::string& node, std::string frame) override { sent[node].push_back(std::move(frame)); }
    void save(std::string) override {}
    void store(StoreBatch) override {}
    void operation_done(OperationId, Result<void>) override {}
    void query_done(OperationId, std::vector<QueryReply>) override {}
    bool workers_respond(const std::string& node) const override { return node == "busy@h"; }

    Disk disk;
    std::map<std::string, std::vector<std::string>> sent;
  };

  static Config named() {
    Config config;
    config.name = "m@h";
    return config;
  }

  void join(const std::string& node) {
    namespace cw = cluster::wire;
    parts.cluster.link_up(node, now);
    parts.cluster.link_frame(node, cw::encode(cw::Hello{.incarnation = 9}), now);
    parts.cluster.link_frame(node, cw::encode(cw::JoinRequest{}), now);
    for (const std::string& bytes : std::exchange(outside.sent[node], {})) {
      const auto frame = cw::decode(bytes);
      if (const auto* accept = get_if<cw::JoinAccept>(&*frame)) {
        const cw::Hello hello{.incarnation = 9, .cluster = accept->cluster, .records = accept->records};
        parts.cluster.link_frame(node, cw::encode(hello), now);
      }
    }
    ASSERT_TRUE(context.supports_replicas(node));
  }
  /// The frames of this kind that the node has got since the last call. Rows::rows dangles.
  template <class Frame>
  std::vector<Frame> received(const std::string& node) {
    std::vector<Frame> found;
    for (const std::string& bytes : std::exchange(outside.sent[node], {})) {
      const auto outer = cluster::wire::decode(bytes);
      const auto* message = get_if<cluster::wire::Message>(&*outer);
      if (message == nullptr) continue;
      const auto frame = replica_wire::decode(message->bytes);
      if (frame && holds_alternative<Frame>(*frame)) found.push_back(get<Frame>(*frame));
    }
    return found;
  }
  void write() {
    parts.journal.writer().end_of_turn(now);
    for (const StoreBatch& batch : std::exchange(outside.disk.writes, {})) {
      for (const StoreChange& change : batch) {
        outside.disk.rows.erase({change.area, change.key});
        if (change.value) outside.disk.rows[{change.area, change.key}] = *change.value;
      }
      JournalStored stored;
      parts.journal.handle(stored, now);
    }
  }
  void read(bool damaged = false) {
    for (; !outside.disk.reads.empty(); outside.disk.reads.pop_front()) {
      const StoreQuery& query = outside.disk.reads.front();
      JournalRead answer{StorePage()};
      for (const auto& [key, value] : outside.disk.rows) {
        if (key.first == query.area && query.from <= key.second && key.second < query.to)
          answer.page->rows.push_back({key.first, key.second, value});
      }
      if (damaged) answer.page = fail(Errc::malformed, "checksum mismatch");
      parts.journal.handle(answer, now);
    }
  }
  /// Behind the value's version.
  ByteReader row(broker::RowKind kind, std::uint64_t number) const {
    const std::string& value = outside.disk.rows.at({StoreArea::journal, broker::row_key(kind, number)});
    return ByteReader(std::string_view(value).substr(1));
  }
  Now after(int seconds) const { return {now.mono + std::chrono::seconds(seconds), now.wall}; }

  Now now{TimePoint(Duration(10'000)), 1'700'000'000'000};
  Outside outside;
  cluster::RouteTable routes;
  ControlParts parts{named(), "", 1, routes, outside, Logger(), 5, now};
  ReplicationContext context{parts.config, outside, parts.cluster, parts.journal, Logger(), Random(1)};
};

// ---------------------------------------------------------------- JournalStore

TEST_F(ReplicationTest, BeyondTheLimitOfStoredIdsTheOldestAreErasedAndCounted) {
  const std::size_t half = parts.config.broker.dedup.stored_ids / 2;
  const auto key = [](broker::RowNumber number) { return broker::row_key(broker::RowKind::dedup, number); };
  for (broker::RowNumber number = 1; number <= 3; ++number) {
    EXPECT_EQ(parts.journal.dedup_overflow(), 0U);
    JournalChanges changes{WorkerIndex(0), std::make_shared<broker::JournalBatch>()};
    changes.batch->number = changes.batch->dedup_row = number;
    changes.batch->dedup_count = half;
    changes.batch->rows.push_back({key(number), "ids"});
    parts.journal.handle(changes, now);
    parts.journal.tick(now);
    write();
  }
  EXPECT_EQ(parts.journal.dedup_overflow(), half);
  EXPECT_FALSE(outside.disk.rows.contains({StoreArea::journal, key(1)}));
  EXPECT_TRUE(outside.disk.rows.contains({StoreArea::journal, key(2)}));
}

// ---------------------------------------------------------------- ReplicaReports

TEST_F(ReplicationTest, TheBestReplicaIsTheFarthestAndThenTheFirstByName) {
  struct Case {
    const char* what;
    const char* other_node;
    ReplicaInfo other;
    bool own_exact;
    bool best;
  };
  const std::vector<Case> cases = {
      {"the other is behind", "a@h", {"p@h", {1, 5, 9}}, false, true},
      {"the other is ahead", "z@h", {"p@h", {1, 5, 11}}, false, false},
      {"a later term beats more batches", "z@h", {"p@h", {1, 6, 1}}, true, false},
      {"a tie, and the other's name is first", "a@h", {"p@h", {1, 5, 10}}, false, false},
      {"a tie, and our name is first", "z@h", {"p@h", {1, 5, 10}}, false, true},
      {"ours has the whole term", "a@h", {"p@h", {1, 5, 11}}, true, true},
      {"the other has the whole term", "z@h", {"p@h", {1, 5, 9}, State::detached, true}, false, false},
      {"the other still gets rows", "z@h", {"p@h", {1, 5, 1}, State::streaming}, true, false},
      {"the other is being promoted", "z@h", {"p@h", {1, 4, 1}, State::promoting}, true, false},
      {"the other is of another journal", "a@h", {"p@h", {2, 9, 99}, State::promoting}, false, true},
  };
  for (const Case& c : cases) {
    ReplicaReports reports(context);
    const ReplicaInfo own{"p@h", {1, 5, 10}, State::detached, c.own_exact};
    reports.receive("m@h", {.replicas = {own}});
    reports.receive(c.other_node, {.replicas = {c.other}});
    EXPECT_EQ(reports.is_best(own), c.best) << c.what;
  }
}

TEST_F(ReplicationTest, AReplicaThatThePrimaryContainsNeitherCompetesNorContests) {
  ReplicaReports reports(context);
  reports.receive("p@h", {.incarnation = 7});
  reports.receive("a@h", {.replicas = {{"p@h", {1, 6, 1}, State::streaming, true, 7}}});
  EXPECT_FALSE(reports.is_contested("p@h"));
  const ReplicaInfo own{"p@h", {1, 5, 10}, State::detached, true, 6};
  reports.receive("m@h", {.replicas = {own}});
  EXPECT_TRUE(reports.is_contested("p@h"));
  EXPECT_TRUE(reports.is_best(own));
}

TEST_F(ReplicationTest, PromotionRecordsOnlyGrowAndOutliveARestart) {
  ReplicaReports before(context);
  before.note({{1, {"p@h", 5, {1, 5, 10}}}}, true);
  before.note({{1, {"p@h", 4, {1, 4, 99}}}}, false);
  write();
  ReplicaReports reports(context);
  ByteReader saved = row(broker::RowKind::statuses, 0);
  ASSERT_TRUE(reports.load(saved));
  EXPECT_TRUE(reports.any_durable());
  EXPECT_TRUE(reports.is_promoted(LogPosition{1, 5, 10}));
  EXPECT_FALSE(reports.is_promoted(LogPosition{1, 5, 11}));
  EXPECT_FALSE(reports.is_promoted(LogPosition{2, 1, 1}));
  EXPECT_TRUE(reports.is_promoted("p@h"));
  reports.note({{1, {"p@h", 6, {1}}}}, false);
  EXPECT_FALSE(reports.is_promoted("p@h"));
  EXPECT_TRUE(reports.is_outdated({"p@h", {1, 5, 11}}));
}

TEST_F(ReplicationTest, APeerHasSurvivedIfItsIncarnationIsTheSame) {
  ReplicaReports before(context);
  EXPECT_TRUE(before.has_survivor()) << "without a record, the wills are left to the peers";
  before.receive("a@h", {.incarnation = 7});
  write();
  for (const std::uint64_t incarnation : {7U, 8U}) {
    ReplicaReports reports(context);
    ByteReader saved = row(broker::RowKind::statuses, 0);
    ASSERT_TRUE(reports.load(saved));
    EXPECT_FALSE(reports.has_survivor());
    reports.receive("a@h", {.incarnation = incarnation});
    EXPECT_EQ(reports.has_survivor(), incarnation == 7);
  }
}

// ---------------------------------------------------------------- FailoverPolicy

TEST_F(ReplicationTest, AFailoverNeedsCertaintyARequestOrSilence) {
  using Error = cluster::LinkError;
  struct Case {
    const char* what;
    std::vector<Error> errors;
    bool current;
    bool requested;
    int seconds;
    bool allowed;
  };
  const std::vector<Case> cases = {
      {"it closed its link and is gone", {Error::closed, Error::not_registered}, true, false, 0, true},
      {"the same with an outdated replica", {Error::closed, Error::unreachable}, false, false, 0, false},
      {"it closed its link and hangs", {Error::closed, Error::timed_out}, true, false, 0, false},
      {"it may be partitioned", {Error::timed_out, Error::unreachable}, true, false, 59, false},
      {"it has been silent for long", {Error::timed_out}, false, false, 60, true},
      {"a client needs a session", {}, false, true, 14, true},
      {"the request has lapsed", {}, false, true, 15, false},
  };
  join("p@h");
  parts.cluster.link_down("p@h", Error::closed, "", now);
  for (const Case& c : cases) {
    FailoverPolicy policy(context);
    policy.peer({"p@h", PeerCame{{}, 9}}, now);
    policy.peer({"p@h", PeerWent{{}, true}}, now);
    for (const Error error : c.errors) policy.peer({"p@h", PeerMissed{error}}, now);
    if (c.requested) policy.request("p@h", now);
    EXPECT_EQ(policy.allows_promotion("p@h", c.current, after(c.seconds)), c.allowed) << c.what;
  }
}

TEST_F(ReplicationTest, ARunningNodeNeverFailsOverAndARemovedOneAlways) {
  join("p@h");
  FailoverPolicy policy(context);
  policy.request("p@h", now);
  EXPECT_FALSE(policy.allows_promotion("p@h", true, now));
  EXPECT_TRUE(policy.allows_promotion("removed@h", false, now));
}

TEST_F(ReplicationTest, AMemberIsExpectedBackUntilItIsMetOrSilentForLong) {
  join("p@h");
  FailoverPolicy policy(context);
  EXPECT_FALSE(policy.is_expected_back("removed@h", now));
  EXPECT_TRUE(policy.is_expected_back("p@h", now));
  EXPECT_FALSE(policy.is_expected_back("p@h", after(60)));
  policy.peer({"p@h", PeerCame{{}, 9}}, now);
  EXPECT_FALSE(policy.is_expected_back("p@h", now));
}

// ---------------------------------------------------------------- ReplicationStreams

class ReplicationStreamsTest : public ReplicationTest {
 protected:
  /// The initial sync of each node is complete afterwards.
  void replicate_to(const std::vector<std::string>& nodes) {
    parts.config.session_copies = nodes.size();
    parts.journal.set_replication(streams);
    for (const std::string& node : nodes) join(node);
    streams.begin(now);
    write();
    streams.choose(nodes, now);
    read();
    for (const std::string& node : nodes) acknowledge(node);
    ASSERT_EQ(streams.replica_nodes(), nodes);
  }
  void acknowledge(const std::string& node) {
    for (const replica_wire::Rows& rows : received<replica_wire::Rows>(node))
      streams.handle(node, replica_wire::Replicated{rows.replica, rows.number}, now);
  }
  std::uint64_t change() {
    return parts.journal.writer().write(StoreArea::journal, broker::row_key(broker::RowKind::message, 1),
                                        "x");
  }

  ReplicationStreams streams{context};
};

TEST_F(ReplicationStreamsTest, AChangeIsCommittedWhenTheDiskAndAllReplicasHaveIt) {
  replicate_to({"a@h", "b@h"});
  const std::uint64_t number = change();
  parts.journal.writer().end_of_turn(now);
  EXPECT_TRUE(received<replica_wire::Rows>("a@h").empty()) << "a replica is never ahead of the disk";
  write();
  EXPECT_LT(streams.committed(), number);
  acknowledge("a@h");
  EXPECT_LT(streams.committed(), number);
  acknowledge("b@h");
  EXPECT_EQ(streams.committed(), number);
}

TEST_F(ReplicationStreamsTest, AShutdownStaysInItsTermAndCommitsNothingMore) {
  replicate_to({"a@h"});
  const std::uint64_t term = streams.position().term;
  streams.allow_closing();
  parts.cluster.shut_down();
  streams.peer_down("a@h", now);
  const std::uint64_t number = change();
  write();
  EXPECT_EQ(streams.position().term, term);
  EXPECT_LT(streams.committed(), number);
}

TEST_F(ReplicationStreamsTest, ASilentReplicaIsDroppedAndANewTermPrecedesTheCommit) {
  replicate_to({"a@h"});
  const std::uint64_t term = streams.position().term;
  const std::uint64_t number = change();
  write();
  streams.advance(after(1));
  EXPECT_EQ(streams.replica_nodes().size(), 1U);
  streams.advance(after(2));
  EXPECT_EQ(received<replica_wire::Released>("a@h").size(), 1U);
  EXPECT_LT(streams.committed(), number);
  write();
  EXPECT_GT(streams.position().term, term);
  EXPECT_GE(streams.committed(), number);
  streams.choose({"a@h"}, after(3));
  EXPECT_TRUE(streams.chosen().empty());
}

TEST_F(ReplicationStreamsTest, ANodeThatIsLateTwiceBecomesTheLastChoice) {
  using Nodes = std::vector<std::string>;
  replicate_to({"a@h"});
  join("b@h");
  const auto answer_late = [this] {
    change();
    write();
    now = after(2);
    streams.advance(now);
    ASSERT_TRUE(streams.chosen().empty());
    streams.handle("a@h", replica_wire::Replicated{}, now);
    streams.choose({"a@h", "b@h"}, now);
  };
  answer_late();
  EXPECT_EQ(streams.chosen(), Nodes{"a@h"});
  answer_late();
  EXPECT_EQ(streams.chosen(), Nodes{"b@h"});
  streams.choose({"a@h"}, now);
  EXPECT_EQ(streams.chosen(), Nodes{"a@h"}) << "a slow replica is better than none";
  streams.release("a@h", now);
  streams.advance(after(300));
  streams.choose({"a@h", "b@h"}, after(300));
  EXPECT_EQ(streams.chosen(), Nodes{"a@h"});
}

TEST_F(ReplicationStreamsTest, ALargeJournalWaitsLongerForABusyReplica) {
  replicate_to({"a@h", "busy@h"});
  JournalChanges changes{WorkerIndex(0), std::make_shared<broker::JournalBatch>()};
  changes.batch->sessions = 1'000'000;
  parts.journal.handle(changes, now);
  change();
  write();
  for (const int seconds : {2, 9}) {
    streams.advance(after(seconds));
    EXPECT_EQ(streams.replica_nodes(), std::vector<std::string>{"busy@h"});
  }
  streams.advance(after(10));
  EXPECT_TRUE(streams.replica_nodes().empty());
}

TEST_F(ReplicationStreamsTest, NothingIsCommittedBelowTheMinimumOfReplicas) {
  parts.config.session_copies_min = 1;
  replicate_to({"a@h"});
  streams.release("a@h", now);
  const std::uint64_t number = change();
  write();
  EXPECT_EQ(streams.committed(), 0U);
  streams.choose({"a@h"}, now);
  read();
  acknowledge("a@h");
  EXPECT_GE(streams.committed(), number);
}

TEST_F(ReplicationStreamsTest, CommitsWaitOnlyBrieflyForAnInitialSync) {
  replicate_to({});
  parts.config.session_copies = 1;
  join("a@h");
  streams.choose({"a@h"}, now);
  const std::uint64_t number = change();
  write();
  acknowledge("a@h");
  EXPECT_LT(streams.committed(), number);
  streams.advance(after(1));
  EXPECT_EQ(streams.committed(), number);
  EXPECT_TRUE(streams.replica_nodes().empty());
}

class CatchUpTest : public ReplicationStreamsTest {
 protected:
  /// The replica's node is down for two batches.
  void SetUp() override {
    parts.config.broker.paging.bulk.bytes = 2;
    parts.config.session_copies_min = 1;
    replicate_to({"a@h"});
    replica = streams.complete_replica("a@h");
    reached = streams.position();
    streams.peer_down("a@h", now);
    for (int i = 0; i < 2; ++i) {
      missed = change();
      write();
    }
  }
  void returns_at(const LogPosition& position) {
    streams.choose({"a@h"}, now);
    const replica_wire::Resume resume = received<replica_wire::Resume>("a@h").at(0);
    streams.handle("a@h", replica_wire::Position{resume.replica, resume.number, position}, now);
  }

  ReplicaId replica = 0;
  LogPosition reached;
  std::uint64_t missed = 0;
};

TEST_F(CatchUpTest, AReplicaGetsWhatItHasMissedAndCountsOnlyAtTheEnd) {
  returns_at(reached);
  const replica_wire::Rows first = received<replica_wire::Rows>("a@h").at(0);
  EXPECT_FALSE(first.complete);
  EXPECT_EQ(first.position.batch, reached.batch + 1);
  streams.handle("a@h", replica_wire::Replicated{first.replica, first.number}, now);
  missed = change();
  write();
  for (int i = 0; i < 2; ++i) {
    EXPECT_LT(streams.committed(), missed);
    streams.advance(now);
    acknowledge("a@h");
  }
  EXPECT_GE(streams.committed(), missed);
  EXPECT_EQ(streams.complete_replica("a@h"), replica);
  EXPECT_TRUE(outside.disk.reads.empty());
}

TEST_F(CatchUpTest, AnUnknownPositionGetsANewReplica) {
  returns_at({reached.log, reached.term - 1, reached.batch});
  EXPECT_EQ(received<replica_wire::Released>("a@h").at(0).replica, replica);
  read();
  acknowledge("a@h");
  EXPECT_GE(streams.committed(), missed);
  EXPECT_NE(streams.complete_replica("a@h"), replica);
}

TEST_F(CatchUpTest, ALongAbsenceEndsInANewReplica) {
  now.mono += ReplicationStreams::resume_wait;
  streams.advance(now);
  streams.choose({"a@h"}, now);
  read();
  acknowledge("a@h");
  EXPECT_GE(streams.committed(), missed);
  EXPECT_NE(streams.complete_replica("a@h"), replica);
}

TEST_F(CatchUpTest, TheTailIsBounded) {
  parts.journal.writer().write(StoreArea::journal, broker::row_key(broker::RowKind::message, 2),
                               std::string(std::size_t{33} << 20, 'x'));
  write();
  streams.advance(now);
  streams.choose({"a@h"}, now);
  EXPECT_TRUE(received<replica_wire::Resume>("a@h").empty());
  EXPECT_EQ(outside.disk.reads.size(), 1U);
}

// ---------------------------------------------------------------- ReplicaStore

class ReplicaStoreTest : public ReplicationTest {
 protected:
  void rows(ReplicaId id, std::uint64_t number, bool complete, const std::string& from = "p@h") {
    std::string bytes;
    replica_wire::write_row(bytes, {StoreArea::replicas, std::to_string(number), "value"});
    store.handle(from, 9, {id, number, complete, {1, 5, number}, bytes});
  }
  std::size_t rows_on_disk() const {
    std::size_t count = 0;
    for (const auto& [key, value] : outside.disk.rows) count += key.first == StoreArea::replicas ? 1 : 0;
    return count;
  }
  void erase_a_page(bool damaged) {
    write();
    store.advance(now);
    read(damaged);
    write();
  }

  ReplicaStore store{context};
};

TEST_F(ReplicaStoreTest, RowsAreAcknowledgedBeforeTheyAreWritten) {
  join("p@h");
  rows(7, 1, false);
  rows(7, 2, true);
  store.advance(now);
  const auto acknowledged = received<replica_wire::Replicated>("p@h");
  ASSERT_EQ(acknowledged.size(), 1U);
  EXPECT_EQ(acknowledged[0].number, 2U);
  EXPECT_FALSE(store.is_on_disk(store.all().at(7)));
  write();
  EXPECT_TRUE(store.is_on_disk(store.all().at(7)));
  EXPECT_EQ(rows_on_disk(), 2U);
}

TEST_F(ReplicaStoreTest, AGapDetachesACompleteReplicaAndErasesAnIncompleteOne) {
  rows(7, 1, true);
  rows(7, 2, true, "impostor@h");
  rows(7, 3, true);
  EXPECT_EQ(store.all().at(7).state, State::detached);
  EXPECT_EQ(store.all().at(7).position.batch, 1U);
  rows(8, 1, false);
  rows(8, 3, true);
  EXPECT_FALSE(store.all().contains(8));
  erase_a_page(false);
  EXPECT_EQ(rows_on_disk(), 1U);
}

TEST_F(ReplicaStoreTest, AReplicaThatCatchesUpIsUsableButInexact) {
  join("p@h");
  rows(7, 1, true);
  store.detach("p@h");
  store.handle("p@h", 10, replica_wire::Resume{7, 4});
  EXPECT_EQ(received<replica_wire::Position>("p@h").at(0).position, LogPosition()) << "another process";
  store.handle("p@h", 9, replica_wire::Resume{7, 5});
  EXPECT_EQ(received<replica_wire::Position>("p@h").at(0).position, (LogPosition{1, 5, 1}));
  rows(7, 6, false);
  EXPECT_TRUE(store.all().at(7).is_usable());
  EXPECT_EQ(store.all().at(7).reach(), (LogPosition{1, 5, 6}));
  rows(7, 7, true);
  EXPECT_TRUE(store.all().at(7).exact);
}

TEST_F(ReplicaStoreTest, AReplicaThatCannotBeErasedBlocksNoOther) {
  for (const ReplicaId id : {7U, 8U}) {
    rows(id, 1, true);
    store.erase(id);
  }
  erase_a_page(true);
  erase_a_page(false);
  EXPECT_EQ(rows_on_disk(), 1U);
}

TEST_F(ReplicaStoreTest, AfterARestartAReplicaIsInexactAndHeldBackIfItWasLeftBehind) {
  for (const ReplicaId id : {7U, 8U}) rows(id, 1, true);
  store.mark_left_behind(8);
  write();
  ReplicaStore restarted(context);
  for (const ReplicaId id : {7U, 8U}) {
    ByteReader saved = row(broker::RowKind::replica, id);
    ASSERT_TRUE(restarted.load(id, saved));
    EXPECT_FALSE(restarted.all().at(id).exact);
    EXPECT_EQ(restarted.all().at(id).is_usable(), id == 7);
  }
  restarted.loaded(true);
  EXPECT_EQ(restarted.all().at(7).position, (LogPosition{1, 4, 0})) << "a repaired store may lack rows";
}

}  // namespace
}  // namespace meshmq::node
