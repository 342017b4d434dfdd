#include "server/backup/part_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "node/backup/transfer.hpp"
#include "os/large_file.hpp"

namespace meshmq::server {

Result<void> PartSource::add_small_files(const DataDir& data, const std::string& membership) {
  files_[node::backup::membership_path] = {{}, membership.size(), membership};
  for (const char* path : node::backup::optional_paths) {
    const Result<std::string> contents = data.read(path);
    if (!contents) return tl::unexpected(contents.error());
    if (!contents->empty()) files_[path] = {{}, contents->size(), *contents};
  }
  return {};
}

void PartSource::add_database(const std::string& path,
                              const std::shared_ptr<const store::Checkpoint>& checkpoint) {
  for (const auto& [name, bytes, contents] : checkpoint->files())
    files_[fmt::format("{}/{}", path, name)] = {fmt::format("{}/{}", checkpoint->directory(), name), bytes,
                                                contents};
  checkpoints_.push_back(checkpoint);
}

std::vector<node::backup::File> PartSource::files() const {
  std::vector<node::backup::File> all;
  for (const auto& [path, file] : files_) all.push_back({path, file.bytes});
  return all;
}

Result<std::string> PartSource::read(const std::string& path, std::uint64_t offset) const {
  const auto found = files_.find(path);
  if (found == files_.end() || offset >= found->second.bytes)
    return fail(Errc::not_found, "the backup has no such file or offset");
  const store::Checkpoint::File& file = found->second;
  const std::size_t bytes = node::backup::piece_bytes(file.bytes, offset);
  if (!file.contents.empty()) return file.contents.substr(offset, bytes);
  return os::read_piece(file.name, offset, bytes);
}

bool PartSource::takes_needed_space(std::uint64_t backlog_bytes) const {
  return std::ranges::any_of(checkpoints_, [&](const auto& checkpoint) {
    std::error_code error;
    const std::filesystem::space_info space = std::filesystem::space(checkpoint->directory(), error);
    return !error && space.available < node::backup::disk_margin(space.capacity, backlog_bytes) &&
           checkpoint->pinned_bytes() != 0;
  });
}

}  // namespace meshmq::server
