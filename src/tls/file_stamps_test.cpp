#include "tls/file_stamps.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace meshmq::tls {
namespace {

TEST(FileStamps, CompareContentsAndNotTimes) {
  const std::string path = ::testing::TempDir() + "stamps-" + std::to_string(::getpid());
  std::ofstream(path) << "old";
  const auto written = std::filesystem::last_write_time(path);
  FileStamps stamps;
  stamps.take({path});
  std::filesystem::last_write_time(path, written + std::chrono::hours(1));
  EXPECT_FALSE(stamps.changed());
  std::ofstream(path) << "new";
  std::filesystem::last_write_time(path, written);
  EXPECT_TRUE(stamps.changed());
  stamps.take({path});
  std::filesystem::remove(path);
  EXPECT_TRUE(stamps.changed());
}

}  // namespace
}  // namespace meshmq::tls
