// Disk errors at each point of a workload: every acknowledged row is there, or the damage is reported.

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <future>
#include <map>

#include "base/bytes.hpp"
#include "node/segments/layout.hpp"
#include "store/commit_thread.hpp"
#include "store/faulty_disk.hpp"

namespace meshmq::store {
namespace {

class DiskFaults : public ::testing::Test {
 protected:
  ~DiskFaults() override { reset(); }

  void reset() {
    database.reset();
    std::filesystem::remove_all(path);
    acknowledged.clear();
    random = Random(seed);
    reported = false;
    disk->operations = disk->first_fault = disk->second_fault = 0;
  }
  /// Retries as a node does. False: damage was reported.
  bool retry(const std::function<Result<void>()>& step) {
    for (int attempt = 0; attempt < 3 && !reported; ++attempt) {
      const Result<void> result = step();
      if (result) return true;
      error = result.error().message;
      reported = result.error().code == Errc::malformed;
    }
    EXPECT_TRUE(reported) << "it does not recover: " << error;
    return false;
  }
  bool restart() {
    database.reset();
    return retry([&] {
      return Database::open(path, "n@h", contents, env.get()).map([&](auto opened) {
        database = std::move(opened);
      });
    });
  }
  static std::string key_of(std::uint64_t row) {
    return node::segments::Series{node::StoreArea::journal, "\5"}.key(row);
  }
  node::StoreBatch new_rows(std::size_t count, std::size_t bytes) {
    node::StoreBatch batch;
    while (batch.size() < count) {
      std::string value;
      while (value.size() < bytes) ByteWriter(value).u64(random.next());
      batch.push_back({node::StoreArea::journal, key_of(acknowledged.size() + batch.size()), value});
    }
    return batch;
  }
  bool write(const node::StoreBatch& batch, Sync sync = Sync::yes) {
    if (!retry([&] { return database->write({&batch, 1}, sync); })) return false;
    for (const node::StoreChange& change : batch) acknowledged[change.key] = change.value;
    return true;
  }
  bool write_and_erase(Sync sync) {
    node::StoreBatch batch = new_rows(1 + random.below(20), 600);
    if (!acknowledged.empty())
      batch.push_back({node::StoreArea::journal, key_of(random.below(acknowledged.size()))});
    return write(batch, sync);
  }
  bool read_all() {
    node::StoreQuery query;
    for (const auto& [key, value] : acknowledged) query.keys.push_back(key);
    const auto is_right = [&](const node::StoreChange& row) { return row.value == acknowledged.at(row.key); };
    return retry([&] {
      std::promise<Result<node::StorePage>> answer;
      auto page = answer.get_future();
      database->read(query, [promise = std::make_shared<decltype(answer)>(std::move(answer))](
                                Result<node::StorePage> read) { promise->set_value(std::move(read)); });
      return page.get().map([&](const node::StorePage& read) {
        EXPECT_EQ(std::ranges::count_if(read.rows, is_right), std::ssize(acknowledged));
      });
    });
  }
  std::vector<std::filesystem::path> files() const { return {std::filesystem::directory_iterator(path), {}}; }
  void add_bad_sector() const {
    for (const auto& name : files()) {
      if (name.extension() != ".log") continue;
      std::fstream file(name, std::ios::in | std::ios::out | std::ios::binary);
      file.seekp(static_cast<std::streamoff>(std::filesystem::file_size(name) / 4));
      file << std::string(512, '\xA5');
    }
  }
  /// Returns the number of disk operations.
  int run(int first_fault, int second_fault, bool bad_sector) {
    SCOPED_TRACE(fmt::format("seed {}, faults at {} and {}", seed, first_fault, second_fault));
    reset();
    EXPECT_TRUE(restart() && write_and_erase(Sync::yes));
    disk->operations = 0;
    disk->first_fault = first_fault;
    disk->second_fault = second_fault;
    bool whole = write_and_erase(Sync::no) && write_and_erase(Sync::yes);
    if (bad_sector) add_bad_sector();
    whole = whole && write_and_erase(Sync::no);
    if (whole) (void)database->sync();
    whole = whole && write_and_erase(Sync::yes) && read_all() && restart() && write_and_erase(Sync::yes) &&
            read_all();
    const int operations = disk->operations;
    disk->first_fault = disk->second_fault = 0;
    reported = false;
    EXPECT_TRUE((restart() && read_all() && whole) || bad_sector)
        << "a transient error is no damage: " << error;
    return operations;
  }

  /// Change it with --gtest_random_seed.
  const std::uint64_t seed = static_cast<std::uint64_t>(GTEST_FLAG_GET(random_seed));
  const std::string path = ::testing::TempDir() + "meshmq-faults-" + std::to_string(::getpid());
  const std::shared_ptr<FaultyDisk> disk = std::make_shared<FaultyDisk>();
  const std::unique_ptr<rocksdb::Env> env = rocksdb::NewCompositeEnv(disk);
  Contents contents = Contents::journal;
  Random random{seed};
  std::unique_ptr<Database> database;
  std::map<std::string, std::optional<std::string>> acknowledged;
  bool reported = false;
  std::string error;
};

TEST_F(DiskFaults, AnErrorAtAnyPointLosesNothingAloneOrWithALaterOne) {
  Random pick(seed);
  const int points = run(0, 0, false);
  ASSERT_GT(points, 30);
  for (int at = 1; at <= points; ++at) {
    const int later = std::max(1, run(at, 0, false) - at);
    run(at, at + 1 + static_cast<int>(pick.below(static_cast<std::uint64_t>(later))), false);
  }
}

TEST_F(DiskFaults, AnErrorAtAnyPointOfReopeningLosesNothing) {
  const int first = 1 + static_cast<int>(seed % 3);
  const int points = run(first, 0, false) - run(0, 0, false);
  for (int at = 1; at <= points; ++at) run(first, first + at, false);
}

TEST_F(DiskFaults, NoErrorHidesABadSector) {
  for (const Contents kind : {Contents::journal, Contents::tables}) {
    contents = kind;
    const int points = run(0, 0, true);
    EXPECT_TRUE(reported);
    for (int at = 1; at <= points; ++at) run(at, 0, true);
  }
}

TEST_F(DiskFaults, DamageToUnsyncedWritesIsStillReportedAfterARestart) {
  ASSERT_TRUE(restart() && write(new_rows(20, 600), Sync::no));
  add_bad_sector();
  disk->first_fault = disk->operations + 1;
  EXPECT_FALSE(write(new_rows(1, 8)));
  reported = false;
  EXPECT_FALSE(read_all());
  reported = false;
  EXPECT_FALSE(restart());
}

TEST_F(DiskFaults, AFullDiskStaysReadableAndRetriesLeaveNoFiles) {
  ASSERT_TRUE(restart() && write(new_rows(20, 600)));
  const std::size_t before = files().size();
  const node::StoreBatch batch = new_rows(20, 600);
  disk->full = true;
  for (int attempt = 0; attempt < 4; ++attempt) {
    const auto written = database->write({&batch, 1}, Sync::yes);
    EXPECT_TRUE(!written && is_out_of_space(written.error()));
    EXPECT_TRUE(read_all());
  }
  EXPECT_EQ(files().size(), before);
  disk->full = false;
  EXPECT_TRUE(write(batch) && read_all() && restart() && read_all());
}

TEST_F(DiskFaults, OnlyAFullDiskReleasesTheReserve) {
  ASSERT_TRUE(restart());
  CommitThread thread(std::move(database), {.reserve = path + "/reserve"}, Logger());
  const auto commit = [&] {
    const auto done = std::make_shared<std::promise<bool>>();
    auto written = done->get_future();
    thread.put(new_rows(1, 8),
               [done](const node::StoreOutcome& outcome) { done->set_value(outcome.result.has_value()); });
    return written.get();
  };
  ASSERT_TRUE(commit());
  std::filesystem::create_hard_link(path + "/reserve", path + "/link");
  disk->first_fault = disk->operations + 1;
  EXPECT_TRUE(commit());
  EXPECT_EQ(std::filesystem::hard_link_count(path + "/link"), 2U);
  disk->full = true;
  EXPECT_FALSE(commit());
  EXPECT_EQ(std::filesystem::hard_link_count(path + "/link"), 1U);
}

TEST_F(DiskFaults, ARestartDoesNotForgetDeletedRows) {
  const auto megabytes = [&] {
    std::uintmax_t bytes = 0;
    std::error_code gone;
    for (const auto& file : files()) {
      if (const std::uintmax_t size = std::filesystem::file_size(file, gone); !gone) bytes += size;
    }
    return bytes >> 20;
  };
  const std::string value = *new_rows(1, 100'000).front().value;
  for (const std::string kind : {"\5", "\1"}) {  // in segments, and under their own keys
    reset();
    node::StoreBatch batch;
    for (std::uint64_t row = 0; row < 200; ++row)
      batch.push_back({node::StoreArea::journal, kind + key_of(row).substr(1), value});
    ASSERT_TRUE(restart() && write(batch) && restart());
    batch.pop_back();
    for (node::StoreChange& change : batch) change.value.reset();
    ASSERT_TRUE(write(batch) && restart() && read_all());
    database->start_compactions();
    database->reclaim(Reclaimer::Clock::now() + Reclaimer::interval);
    for (int i = 0; i < 600 && megabytes() != 0; ++i) ::usleep(100'000);
    EXPECT_EQ(megabytes(), 0U);
    EXPECT_TRUE(read_all());
  }
}

}  // namespace
}  // namespace meshmq::store
