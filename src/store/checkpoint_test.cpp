#include "store/checkpoint.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "os/large_file.hpp"
#include "store/database.hpp"

namespace meshmq::store {
namespace {

TEST(StoreCheckpoint, HasTheEarlierWritesOnlyAndOutlivesTheirFiles) {
  const auto directory =
      std::filesystem::temp_directory_path() / ("meshmq-checkpoint-" + std::to_string(::getpid()));
  auto database = Database::open(directory / "store", "a@h").value();
  const node::StoreBatch earlier{{node::StoreArea::rows, "a", "1"}};
  const node::StoreBatch later{{node::StoreArea::rows, "a"}, {node::StoreArea::rows, "b", "2"}};
  ASSERT_TRUE(database->write({&earlier, 1}, Sync::no));
  auto checkpoint = database->checkpoint().value();
  ASSERT_TRUE(database->write({&later, 1}, Sync::yes));
  EXPECT_EQ(checkpoint->pinned_bytes(), 0U);
  database.reset();
  std::filesystem::remove_all(directory / "store");
  EXPECT_GT(checkpoint->pinned_bytes(), 0U);

  const std::filesystem::path links = checkpoint->directory();
  for (const Checkpoint::File& file : checkpoint->files()) {
    ASSERT_TRUE(os::write_pieces(directory / "copy" / file.name, file.bytes, [&](std::uint64_t) {
      return file.contents.empty() ? os::read_piece(links / file.name, 0, file.bytes) : file.contents;
    }));
  }
  checkpoint.reset();
  EXPECT_FALSE(std::filesystem::exists(links));
  database = Database::open_read_only(directory / "copy", Contents::tables).value();
  EXPECT_EQ(database->read({node::StoreArea::rows, "", "z"}).value().rows, earlier);
  std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace meshmq::store
