#include "store/checked_open.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

namespace meshmq::store {

namespace {

/// Without CURRENT, RocksDB would discard the other files and create an empty database.
bool lacks_current_file(const std::string& path) {
  std::error_code error;
  if (std::filesystem::exists(path + "/CURRENT", error)) return false;
  for (const auto& entry : std::filesystem::directory_iterator(path, error)) {
    const std::string name = entry.path().filename().string();
    // The first manifest is written before CURRENT, and describes no data yet.
    if (name == "MANIFEST-000001") continue;
    if (name.starts_with("MANIFEST") || name.ends_with(".sst") || name.ends_with(".log")) return true;
  }
  return false;
}

/// The store holds sessions and password hashes, and RocksDB creates world-readable files.
void restrict_permissions(const std::string& path) {
  std::error_code error;
  std::filesystem::create_directories(path, error);
  const bool directory = !error && std::filesystem::is_directory(path, error);
  if (directory) std::filesystem::permissions(path, std::filesystem::perms(0750), error);
}

/// The write-ahead log may be torn in any way after the last confirmed change; the sequence number shows
/// whether anything before it is missing. If that number is unknown, only a truncated last record is
/// tolerated.
rocksdb::WALRecoveryMode recovery_mode(bool confirmed_is_known) {
  return confirmed_is_known ? rocksdb::WALRecoveryMode::kPointInTimeRecovery
                            : rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
}

tl::unexpected<Error> damaged_store(const std::string& path, const std::string& how) {
  return fail(Errc::malformed, fmt::format("the store {} is damaged: {}", path, how));
}

/// An unreadable manifest is left to the opening, which reports it.
Result<void> check_families(const std::string& path, const rocksdb::DBOptions& options, bool had_all) {
  std::vector<std::string> names;
  if (!rocksdb::DB::ListColumnFamilies(options, path, &names).ok()) return {};
  const auto known = families();
  for (const std::string& name : names) {
    if (std::none_of(known.begin(), known.end(), [&](const auto& family) { return family.name == name; }))
      return fail(Errc::unsupported, "it contains " + name);
  }
  if (had_all && names.size() < known.size()) return damaged_store(path, "its MANIFEST is incomplete");
  return {};
}

Opened open_with_changes(const std::string& path, const rocksdb::DBOptions& options, Rocks::Mode mode,
                         std::uint64_t expected) {
  auto rocks = Rocks::open(path, options, mode);
  if (!rocks) return {nullptr, tl::unexpected<Error>(std::move(rocks.error()))};
  const std::uint64_t found = (*rocks)->db->GetLatestSequenceNumber();
  if (found >= expected) return {std::move(*rocks)};
  return {nullptr,
          damaged_store(path, fmt::format("{} committed changes are missing from its write-ahead log",
                                          expected - found))};
}

/// Empty if the directory cannot be read to its end.
std::set<std::filesystem::path> files_in(const std::string& path) {
  std::set<std::filesystem::path> files;
  std::error_code error;
  for (std::filesystem::directory_iterator it(path, error), end; !error && it != end; it.increment(error))
    files.insert(it->path());
  if (error) files.clear();
  return files;
}

/// A failed recovery leaves files that RocksDB deletes only after a successful one, so retries on a full disk
/// would use up whatever is freed. Nothing refers to those files as long as CURRENT is unchanged.
Opened recover(const std::string& path, const rocksdb::DBOptions& options, std::uint64_t expected) {
  const std::string manifest = current_manifest(path);
  const auto before = files_in(path);
  Opened opened = open_with_changes(path, options, Rocks::Mode::compact_later, expected);
  if (opened.result || before.empty() || manifest.empty() || current_manifest(path) != manifest)
    return opened;
  for (const std::filesystem::path& file : files_in(path)) {
    if (std::error_code ignored; !before.contains(file)) std::filesystem::remove(file, ignored);
  }
  return opened;
}

}  // namespace

Opened open_checked(const std::string& path, rocksdb::DBOptions options, Confirmed& confirmed,
                    std::uint64_t written) {
  Confirmed::repair_torn_current(path);
  if (lacks_current_file(path)) return {nullptr, damaged_store(path, "CURRENT is missing")};
  const auto record = Confirmed::read(path);
  if (record && record->manifest_truncated)
    return {nullptr, damaged_store(path, "its MANIFEST is truncated")};
  const std::uint64_t expected = std::max(written, record ? record->change : 0);
  const bool known = record || written != 0;
  if (auto usable = check_families(path, options, known); !usable) return {nullptr, std::move(usable)};
  if (written == 0) restrict_permissions(path);
  options.create_if_missing = !known;
  options.wal_recovery_mode = recovery_mode(known);
  Opened readable = known ? open_with_changes(path, options, Rocks::Mode::read_only, expected) : Opened{};
  if (!readable.result) {
    // The next start must also miss the changes that were acknowledged without an fsync.
    if (readable.result.error().code == Errc::malformed) confirmed.note(expected);
    return readable;
  }
  // Only a process that has been writing knows that any new files are its own.
  Opened opened = written != 0 ? recover(path, options, expected)
                               : open_with_changes(path, options, Rocks::Mode::compact_later, expected);
  if (opened.result) {
    confirmed.begin(path, opened.rocks->db->GetLatestSequenceNumber());
    return opened;
  }
  // A new manifest has invalidated the record.
  if (known && !Confirmed::read(path)) confirmed.begin(path, expected);
  return {std::move(readable.rocks), std::move(opened.result)};
}

}  // namespace meshmq::store
