#include "store/checkpoint.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "store/rocks.hpp"

namespace meshmq::store {

namespace {

constexpr const char* checkpoint_infix = ".checkpoint-";

}  // namespace

Result<std::shared_ptr<const Checkpoint>> Checkpoint::create(const Rocks& rocks) {
  std::string name = rocks.path + checkpoint_infix + "XXXXXX";
  if (::mkdtemp(name.data()) == nullptr)
    return fail(Errc::io, fmt::format("cannot create {}: {}", name, std::generic_category().message(errno)));
  const auto checkpoint = std::make_shared<Checkpoint>(name);
  if (const rocksdb::Status status = rocks.db->DisableFileDeletions(); !status.ok())
    return failure(status, rocks.path);
  const Result<void> linked = checkpoint->link_files(rocks);
  if (const rocksdb::Status status = rocks.db->EnableFileDeletions(); !status.ok())
    return failure(status, rocks.path);
  if (!linked) return tl::unexpected(linked.error());
  return checkpoint;
}

Result<void> Checkpoint::link_files(const Rocks& rocks) {
  rocksdb::LiveFilesStorageInfoOptions without_flush;
  without_flush.wal_size_for_flush = UINT64_MAX;
  std::vector<rocksdb::LiveFileStorageInfo> live;
  if (const rocksdb::Status status = rocks.db->GetLiveFilesStorageInfo(without_flush, &live); !status.ok())
    return failure(status, rocks.path);
  for (const rocksdb::LiveFileStorageInfo& file : live) {
    files_.push_back({file.relative_filename, file.size, file.replacement_contents});
    if (!file.replacement_contents.empty()) continue;
    const std::filesystem::path name = file.relative_filename;
    std::error_code error;
    std::filesystem::create_hard_link(file.directory / name, directory_ / name, error);
    if (error)
      return fail(Errc::io, fmt::format("cannot create a hard link in {}: {}", directory_, error.message()));
  }
  return {};
}

Checkpoint::~Checkpoint() {
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);
}

void Checkpoint::remove_stale(const std::string& path) {
  const std::filesystem::path prefix = path + checkpoint_infix;
  std::error_code error;
  for (std::filesystem::directory_iterator it(prefix.parent_path(), error), end; !error && it != end;
       it.increment(error)) {
    if (it->path().filename().string().starts_with(prefix.filename().string()))
      std::filesystem::remove_all(it->path(), error);
  }
}

std::uint64_t Checkpoint::pinned_bytes() const {
  std::uint64_t sum = 0;
  for (const File& file : files_) {
    const std::filesystem::path link = std::filesystem::path(directory_) / file.name;
    if (std::error_code error; std::filesystem::hard_link_count(link, error) == 1)
      sum += std::filesystem::file_size(link, error);
  }
  return sum;
}

}  // namespace meshmq::store
