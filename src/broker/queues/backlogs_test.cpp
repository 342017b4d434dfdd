#include "broker/queues/backlogs.hpp"

#include <gtest/gtest.h>

#include "broker/lanes.hpp"
#include "broker/queues/queues.hpp"
#include "broker/testing/journal_fixture.hpp"

namespace meshmq::broker::testing {
namespace {

/// 26 dead letters, of which most are paged out.
class PagedBacklogs : public Journal {
 protected:
  using enum BacklogAction;
  static constexpr std::string_view alphabet = "abcdefghijklmnopqrstuvwxyz";

  PagedBacklogs() {
    catalog->add({.name = "jobs", .filter = "t"}, "id");
    jobs = backlog_of_queue(*catalog->find("jobs"));
    dead = backlog_of_queue(*catalog->find("jobs.dead"));
    restart();
    add_dead(alphabet);
    settle();
  }
  void restart() {
    crash({.paging = {.front = {2, 10'000}, .read = {3, 10'000}, .bulk = {4, 10'000}}});
    h->broker.queues().set_catalog(catalog, true);
    for (const auto& [name, queue] : catalog->all()) h->broker.lanes().open(queue.lane, h->now);
    write();
  }
  void add_dead(std::string_view payloads) {
    for (const char& payload : payloads) {
      const auto message = mqtt::Message::make({.topic = "t", .payload = {&payload, 1}});
      h->delivers(addressed_to_lane(dead.session, *message, "rejected", ++last_id, h->now)->parts());
    }
  }
  void settle() {
    for (int round = 0; round < 30; ++round) {
      for (QueuePage& page : h->broker.journal().take_wanted_pages()) {
        for (std::size_t i = 0; i < page.rows.size(); ++i) {
          const auto row = disk.find(row_key(RowKind::message, page.rows[i]));
          if (row != disk.end()) page.values[i] = row->second;
        }
        h->broker.transfer().page_in(page, h->now);
      }
      write();
    }
  }
  void begin(const BacklogRequest& request) {
    reply = {};
    h->broker.queues().backlogs().ask(
        request, [this](BacklogReply answer) { reply = std::move(answer); }, h->now);
  }
  const BacklogReply& ask(const BacklogRequest& request) {
    begin(request);
    settle();
    return reply;
  }
  std::string content(const Backlog& backlog, std::size_t limit = 99, std::size_t offset = 0) {
    settle();
    std::string text;
    for (const PeekedMessage& one : ask({peek, backlog, limit, offset}).messages)
      text += one.message->payload();
    return text;
  }
  std::string id_at(std::size_t offset) { return ask({peek, dead, 1, offset}).messages.at(0).id; }

  std::shared_ptr<QueueCatalog> catalog = std::make_shared<QueueCatalog>();
  Backlog jobs;
  Backlog dead;
  BacklogReply reply;
  std::uint64_t last_id = 0;
};

TEST_F(PagedBacklogs, AnyPartCanBeListed) {
  for (std::size_t offset = 0; offset <= alphabet.size(); ++offset)
    EXPECT_EQ(content(dead, 7, offset), alphabet.substr(offset, 7));
  EXPECT_EQ(content(dead, 7, 1000), "");
  EXPECT_EQ(reply.count, alphabet.size());
}

TEST_F(PagedBacklogs, ThatOfAClientIsReadOnlyAndNeverALane) {
  reader("c").vanishes();
  for (const char& payload : alphabet) comes({&payload, 1}, 1);
  EXPECT_FALSE(ask({purge, backlog_of_client("c")}).found);
  EXPECT_EQ(content(backlog_of_client("c")), alphabet);
  EXPECT_FALSE(ask({peek, backlog_of_client(dead.session), 1}).found);
}

TEST_F(PagedBacklogs, SingleLettersLeaveForGoodFromAnyPlace) {
  for (const std::size_t offset : {24U, 2U, 0U}) {
    EXPECT_EQ(ask({.action = purge, .backlog = dead, .only = id_at(offset + 1)}).count, 1U);
    EXPECT_EQ(ask({.action = requeue, .backlog = dead, .only = id_at(offset)}).count, 1U);
  }
  EXPECT_EQ(ask({.action = purge, .backlog = dead, .only = "typo"}).count, 0U);
  restart();
  EXPECT_EQ(content(dead), alphabet.substr(4, 20));
  EXPECT_EQ(content(jobs), "yca");
}

TEST_F(PagedBacklogs, APurgeSparesLaterMessagesAndOtherReaders) {
  reader("c").vanishes();
  for (const char& payload : alphabet) comes({&payload, 1}, 1);
  begin({purge, jobs});
  comes("!", 1);
  settle();
  restart();
  EXPECT_EQ(content(jobs), "!");
  EXPECT_EQ(content(backlog_of_client("c"), 26), alphabet);
}

TEST_F(PagedBacklogs, ARepeatedRequeueMovesEachLetterOnceAndInOrder) {
  restart();
  begin({requeue, dead});
  begin({requeue, dead});
  add_dead("!");
  EXPECT_EQ(content(jobs), alphabet);
  EXPECT_EQ(content(dead), "!");
}

TEST_F(PagedBacklogs, ARefusedRequeueErasesNothingAndYieldsToAPurge) {
  h->router.unsettled = true;
  ask({requeue, dead});
  h->refuse_all(PublishRefusal::session_store);
  EXPECT_EQ(content(dead), alphabet);
  h->advance(Duration(200));
  h->settle_all();
  EXPECT_EQ(content(dead), alphabet.substr(3));
  h->refuse_all(PublishRefusal::session_store);
  ask({purge, dead});
  EXPECT_EQ(content(dead), "");
}

TEST_F(PagedBacklogs, ALongSearchAnswersEarlyAndContinues) {
  begin({.action = requeue, .backlog = dead, .only = id_at(25)});
  h->advance(std::chrono::seconds(3));
  EXPECT_TRUE(reply.searching);
  EXPECT_EQ(content(jobs), "z");
}

TEST_F(PagedBacklogs, AJobEndsWithItsLane) {
  begin({purge, dead});
  h->broker.lanes().discard(dead.session, h->now);
  h->broker.lanes().open(dead.session, h->now);
  add_dead("!");
  EXPECT_EQ(content(dead), "!");
}

}  // namespace
}  // namespace meshmq::broker::testing
