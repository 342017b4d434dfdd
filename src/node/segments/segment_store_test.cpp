#include "node/segments/segment_store.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "base/random.hpp"
#include "broker/journal/journal_rows.hpp"
#include "node/segments/memory_disk.hpp"

namespace meshmq::node::segments {
namespace {

constexpr StoreArea own = StoreArea::journal;
constexpr StoreArea replica = StoreArea::replicas;

class Segments : public ::testing::Test {
 protected:
  Segments() { restart(); }

  void restart() {
    const auto read = [this](const StoreQuery& query) {
      bodies_read += query.area == body_area ? query.keys.size() : 0;
      return disk.read(query);
    };
    store = SegmentStore::load(read, limits).value();
  }
  static StoreChange erased(StoreArea area, std::uint64_t row) {
    return {area, (area == own ? "" : "replica1") + row_key(broker::RowKind::message, row)};
  }
  static StoreChange message(StoreArea area, std::uint64_t row, std::uint64_t session, std::uint64_t id,
                             std::size_t bytes = 400) {
    std::string receivers;
    write_receiver(receivers, session, broker::Outgoing(), false);
    const auto content = mqtt::Message::make(
        {.topic = "t", .payload = std::string(bytes, 'x'), .created_at = area == own ? 1 : 2, .id = id});
    return {area, erased(area, row).key, broker::message_value(receivers, *content)};
  }
  static StoreBatch queue(StoreArea area, std::uint64_t count, std::uint64_t session = 1) {
    StoreBatch batch;
    for (std::uint64_t id = 1; id <= count; ++id) batch.push_back(message(area, id + session, session, id));
    return batch;
  }
  void write(const StoreBatch& batch) {
    model.write(batch);
    disk.write(store->pack(batch));
  }
  void erase(StoreBatch batch) {
    for (StoreChange& row : batch) row.value.reset();
    write(batch);
  }
  StoreBatch read_all(StoreQuery query) {
    StoreBatch rows;
    query.to = "\xFF";
    const auto read = [this](const StoreQuery& page) { return store->read(page); };
    EXPECT_TRUE(scan(read, query, [&](const StoreChange& row) { rows.push_back(row); }));
    return rows;
  }
  bool equals_model(std::size_t page_bytes = 5000) {
    return std::ranges::all_of(std::array{own, replica}, [&](StoreArea area) {
      return read_all({.area = area, .bytes_max = page_bytes}) ==
             model.read({.area = area, .to = "\xFF", .bytes_max = SIZE_MAX}).rows;
    });
  }
  std::size_t disk_bytes() const {
    std::size_t bytes = 0;
    for (const auto& [key, value] : disk.rows) bytes += value.size();
    return bytes;
  }
  std::string& stored_format() { return disk.rows[{about_store, "format"}]; }

  Limits limits{.loose_rows = 20, .sparse_max = 2};
  MemoryDisk disk;
  MemoryDisk model;
  std::unique_ptr<SegmentStore> store;
  std::size_t bodies_read = 0;
};

TEST(RowIndexTest, EveryRowMayChangeToASegmentOfItsOwn) {
  RowIndex index;
  for (Handle row = 0; row < 1100; ++row) index.put(row, {handle_max - row, 63, 63});
  for (Handle row = 0; row < 1100; ++row) ASSERT_EQ(index.put(row, {row, 0, 1})->segment, handle_max - row);
  for (Handle row = 0; row < 1100; ++row) ASSERT_EQ(index.take(row)->segment, row);
  EXPECT_TRUE(index.empty());
}

TEST_F(Segments, AQueueIsWrittenAndDeletedWithFewKeys) {
  write(queue(own, 1000));
  EXPECT_LT(disk.rows.size(), 120U);
  EXPECT_EQ(stored_format(), "3");
  erase(queue(own, 1000));
  EXPECT_EQ(disk.rows.size(), 1U);
}

TEST_F(Segments, RowsThatComeOneByOneArePackedLater) {
  for (const StoreChange& row : queue(own, 1000)) write({row});
  EXPECT_LT(disk.rows.size(), 250U);
  EXPECT_TRUE(equals_model());
}

TEST_F(Segments, AFewSurvivorsDoNotKeepTheirSegments) {
  StoreBatch rows = queue(own, 1000);
  write(rows);
  std::erase_if(rows, [](const StoreChange& row) { return number_of(row.key) % 10 == 0; });
  erase(rows);
  for (int i = 0; i < 60; ++i) write({});
  EXPECT_LT(disk_bytes(), 70'000U);
  EXPECT_TRUE(equals_model());
}

TEST_F(Segments, PromotedMessagesStayInPlaceAndOutliveTheirReplica) {
  write(queue(replica, 1000));
  const std::size_t before = disk_bytes();
  read_all({.area = replica, .for_copy = true});
  write(queue(own, 1000, 77));
  EXPECT_LT(disk_bytes() - before, before / 10);
  erase(queue(replica, 1000));
  restart();
  EXPECT_TRUE(equals_model());
  erase(queue(own, 1000, 77));
  EXPECT_EQ(disk.rows.size(), 1U);
}

TEST_F(Segments, OverlappingDeliveriesOfALargeMessageStoreItOnce) {
  constexpr std::size_t size = 100'000;
  write({message(own, 1, 1, 7, size), message(own, 2, 2, 7, size), message(replica, 1, 1, 7, size)});
  for (std::uint64_t row = 3; row < 100; ++row) {
    write({erased(own, row - 2), message(own, row, row, 7, size)});
    ASSERT_EQ(disk_bytes() / size, 1U);
    ASSERT_EQ(store->body_bytes() / size, 1U);
  }
  restart();
  EXPECT_TRUE(equals_model());
  EXPECT_EQ(store->body_bytes() / size, 1U);
  write({erased(own, 98), erased(own, 99), erased(replica, 1)});
  EXPECT_EQ(disk.rows.size(), 1U);
  EXPECT_EQ(store->body_bytes(), 0U);
}

TEST_F(Segments, ALargeMessageBorrowsOnlyFromAnEqualOneThatIsStillStored) {
  write({message(own, 1, 1, 7, 5000)});
  write({erased(own, 1)});
  write({message(own, 2, 2, 7, 5000)});
  write({erased(own, 2), message(own, 3, 3, 7, 5000)});
  StoreChange other = message(own, 4, 4, 7, 5000);
  other.value->back() = 'y';
  write({other});
  EXPECT_TRUE(equals_model());
}

TEST_F(Segments, AnInterruptedPromotionLeavesTheReplicaWhole) {
  write(queue(replica, 100));
  read_all({.area = replica, .for_copy = true});
  write(queue(own, 100, 77));
  restart();
  erase(queue(own, 100, 77));
  EXPECT_TRUE(equals_model());
}

TEST_F(Segments, OneSessionIsReadWithoutTheQueuesOfOthers) {
  StoreBatch rows = queue(replica, 1000);
  rows[500] = message(replica, number_of(rows[500].key), 2, 0);
  write(rows);
  bodies_read = 0;
  const auto session = std::make_shared<const std::vector<std::uint64_t>>(1, 2);
  EXPECT_EQ(std::ranges::count(read_all({.area = replica, .receivers = session}), rows[500]), 1);
  EXPECT_EQ(read_all({.area = replica, .keys_only = true}).size(), 1000U);
  EXPECT_EQ(bodies_read, 1U);
}

TEST_F(Segments, BothConversionsSurviveARestartAfterEveryStep) {
  model.write(queue(own, 300));
  model.write(queue(replica, 300));
  disk = model;
  for (int step = 0; step < 15; ++step) {
    restart();
    ASSERT_TRUE(equals_model());
    write({});
  }
  EXPECT_LT(disk.rows.size(), 200U);
  int steps = 0;
  for (; stored_format() == "3"; ++steps) {
    disk.write(store->unpack().value());
    restart();
    ASSERT_TRUE(equals_model());
  }
  EXPECT_GT(steps, 1);
  model.rows[{about_store, "format"}] = "1";
  EXPECT_TRUE(disk.rows == model.rows);
}

TEST_F(Segments, ARepairLosesOnlyTheRowsOfMissingBodies) {
  write(queue(own, 100));
  disk.write({{own, header_key(own, 2)}});
  restart();
  EXPECT_FALSE(equals_model());
  disk.write(store->lost_headers().value());
  restart();
  EXPECT_TRUE(equals_model());
  disk.write({{body_area, body_key(1)}});
  const std::size_t lost = decode_header(disk.rows.at({own, header_key(own, 1)}))->rows.size();
  EXPECT_EQ(read_all({.bytes_max = 1}).size(), 100 - lost);
}

TEST_F(Segments, MalformedValuesAreRefusedOrLoseOnlyTheirRows) {
  Header header{{own, "\5"}};
  header.rows.resize(slots_max);
  EXPECT_EQ(decode_header(encode_header(header))->rows.front().weight, 1);
  header.rows.emplace_back();
  EXPECT_FALSE(decode_header(encode_header(header)));
  write(queue(replica, 8));
  read_all({.area = replica, .for_copy = true});
  write(queue(own, 8, 77));
  const MemoryDisk intact = disk;
  for (const auto& key : {std::pair(own, header_key(own, 2)), std::pair(body_area, body_key(2))}) {
    for (std::size_t at = 0; at < 2 * intact.rows.at(key).size(); ++at) {
      disk = intact;
      at % 2 == 0 ? disk.rows[key].resize(at / 2) : (void)(disk.rows[key][at / 2] ^= '\xC1');
      auto loaded = SegmentStore::load([this](const StoreQuery& query) { return disk.read(query); });
      if (!loaded) continue;
      store = std::move(*loaded);
      erase(read_all({own}));
      ASSERT_TRUE(read_all({replica}) == queue(replica, 8)) << at;
    }
  }
}

TEST_F(Segments, RandomChangesReadBackAndLeaveNothing) {
  Random random(1);
  for (int round = 0; round < 200; ++round) {
    const StoreArea area = random.percent(50) ? own : replica;
    std::set<std::uint64_t> rows;
    for (auto left = 1 + random.below(random.percent(50) ? 6 : 80); left > 0; --left)
      rows.insert(31 * random.below(150));
    StoreBatch batch{{own, row_key(broker::RowKind::head, random.below(9)), "head"},
                     {own, row_key(broker::RowKind::hint, random.below(90)), "hint"}};
    StoreQuery query{area};
    for (const std::uint64_t row : rows) {
      const std::uint64_t id = random.below(50);
      batch.push_back(random.percent(40) ? erased(area, row) : message(area, row, row % 5, id, 2 * id * id));
      query.keys.push_back(erased(area, row + 31).key);
    }
    write(batch);
    if (random.percent(10)) restart();
    if (random.percent(20)) read_all({.area = replica, .for_copy = true});
    ASSERT_TRUE(store->read(query)->rows == model.read(query).rows) << round;
    ASSERT_TRUE(equals_model(1 + random.below(50'000))) << round;
  }
  for (const StoreArea area : {own, replica}) erase(read_all({area}));
  EXPECT_EQ(disk.rows.size(), 1U);
}

}  // namespace
}  // namespace meshmq::node::segments
