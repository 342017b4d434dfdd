#include "store/repair.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>
#include <optional>
#include <string_view>
#include <system_error>

#include "node/tables/quarantine_notes.hpp"
#include "store/database.hpp"
#include "store/rocks.hpp"

namespace meshmq::store {

namespace fs = std::filesystem;
using node::StoreArea;

namespace {

/// Version, time and writer of a row's stamp: the larger one is the newer row.
constexpr std::size_t stamp_bytes = 17;
/// Bisection steps in the search for the next readable row; after these the bounds are adjacent.
constexpr int bisections_max = 64;

enum class Copy : std::uint8_t { links_only, bytes_too };

std::error_code copy_files(const fs::path& from, const fs::path& to, Copy how) {
  std::error_code error;
  fs::remove_all(to, error);
  fs::create_directories(to, error);
  if (!error) fs::permissions(to, fs::perms(0750), error);
  for (auto it = fs::directory_iterator(from, error); !error && it != fs::directory_iterator();
       it.increment(error)) {
    const fs::path name = it->path().filename();
    if (name == "LOCK" || !it->is_regular_file()) continue;
    fs::create_hard_link(it->path(), to / name, error);
    if (error && how == Copy::bytes_too) fs::copy_file(it->path(), to / name, error);
    if (error) break;
  }
  return error;
}

/// Halfway between two keys, as if they were fractions.
std::string between(std::string a, std::string b) {
  const std::size_t size = std::max(a.size(), b.size()) + 1;
  a.resize(size);
  b.resize(size);
  unsigned carry = 0;
  for (std::size_t i = size; i-- > 0;) {
    const unsigned sum = static_cast<std::uint8_t>(a[i]) + static_cast<std::uint8_t>(b[i]) + carry;
    a[i] = static_cast<char>(sum & 0xFF);
    carry = sum >> 8;
  }
  for (char& byte : a) {
    const unsigned value = carry << 8 | static_cast<std::uint8_t>(byte);
    byte = static_cast<char>(value >> 1);
    carry = value & 1;
  }
  return a;
}

/// Reads past blocks that cannot be read.
class Reader {
 public:
  Reader(const Rocks& from, StoreArea area) : from_(from), area_(area) {}

  void for_each(const Database::Visit& visit) {
    std::optional<std::string> at{std::string()};
    while (at) {
      std::string last = *at;
      const auto it = seek(*at);
      for (; it->Valid(); it->Next()) {
        last = it->key().ToString();
        visit(last, {it->value().data(), it->value().size()});
      }
      at = it->status().ok() ? std::nullopt : next_readable(last + '\0');
    }
  }

 private:
  std::unique_ptr<rocksdb::Iterator> seek(const std::string& key) const {
    rocksdb::ReadOptions options;
    options.fill_cache = false;
    std::unique_ptr<rocksdb::Iterator> it(from_.db->NewIterator(options, from_.of(area_)));
    it->Seek(slice(key));
    return it;
  }
  bool readable(const std::string& key) const { return seek(key)->status().ok(); }

  /// The first key after `bad` at which reading can resume; nullopt if there is none.
  std::optional<std::string> next_readable(std::string bad) const {
    std::optional<std::string> good;
    std::string prefix = bad;
    while (!good && !prefix.empty()) {
      if (prefix.back() == '\xFF') {
        prefix.pop_back();
        continue;
      }
      ++prefix.back();
      if (readable(prefix)) {
        good = prefix;
      } else {
        bad = prefix;
        if (prefix.size() > 1) prefix.pop_back();
      }
    }
    for (int i = 0; good && i < bisections_max; ++i) {
      std::string middle = between(bad, *good);
      (readable(middle) ? *good : bad) = std::move(middle);
    }
    return good;
  }

  const Rocks& from_;
  StoreArea area_;
};

/// Merges rows into a database, keeping the newest version of each key.
class RowMerger {
 public:
  RowMerger(Rocks& to, Stamped stamped) : to_(to), stamped_(stamped) {}

  void add(const Rocks& from) {
    for (const StoreArea area : {node::about_store, StoreArea::rows, StoreArea::sessions}) {
      Reader(from, area).for_each([&](std::string_view key, std::string_view value) {
        put(area, key, value);
      });
    }
  }
  const rocksdb::Status& status() const { return status_; }

 private:
  void put(StoreArea area, std::string_view key, std::string_view value) {
    if (!status_.ok()) return;
    std::string known;
    const bool is_new = !to_.db->Get({}, to_.of(area), slice(key), &known).ok();
    const bool newer =
        stamped_ == Stamped::yes && area != node::about_store &&
        value.substr(0, stamp_bytes).compare(std::string_view(known).substr(0, stamp_bytes)) > 0;
    if (is_new || newer) status_ = to_.db->Put({}, to_.of(area), slice(key), slice(value));
  }

  Rocks& to_;
  Stamped stamped_;
  rocksdb::Status status_;
};

/// RepairDB discovers column families from SST files, and drops log records of unknown families. So each
/// family gets an SST file that only deletes an unused key.
rocksdb::Status make_families_known(const fs::path& work) {
  const std::string seed = work.string() + ".seed";
  std::error_code error;
  fs::remove_all(seed, error);
  rocksdb::Status status;
  {
    auto rocks = Rocks::open(seed, database_options());
    if (!rocks) return rocksdb::Status::IOError(rocks.error().message);
    for (rocksdb::ColumnFamilyHandle* family : (*rocks)->families) {
      if (status.ok()) status = (*rocks)->db->Delete({}, family, std::string(1, '\0'));
      if (status.ok()) status = (*rocks)->db->Flush({}, family);
    }
  }
  int number = 900'000'000;
  for (const auto& entry : fs::directory_iterator(seed, error)) {
    if (entry.path().extension() != ".sst") continue;
    fs::rename(entry.path(), work / fmt::format("{}.sst", number++), error);
  }
  fs::remove_all(seed, error);
  return status;
}

/// Reads the database twice: first normally, skipping corrupt log records, then as rebuilt by RepairDB.
Result<void> collect(const fs::path& from, const fs::path& work, RowMerger& to) {
  rocksdb::DBOptions options = database_options();
  options.create_if_missing = false;
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kSkipAnyCorruptedRecords;
  for (const bool by_files : {false, true}) {
    if (const auto error = copy_files(from, work, Copy::bytes_too))
      return fail(Errc::io,
                  fmt::format("cannot copy {} to {}: {}", from.string(), work.string(), error.message()));
    if (by_files && make_families_known(work).ok())
      (void)rocksdb::RepairDB(work, database_options(), families());
    const auto rocks = Rocks::open(work, options);
    if (rocks) to.add(**rocks);
    if (!to.status().ok()) return failure(to.status(), work.string());
  }
  return {};
}

Result<Repaired> count(const std::string& path, const std::string& node, const std::string& damage,
                       Contents contents) {
  const auto database = Database::open(path, node, contents);
  if (!database) return tl::unexpected<Error>(database.error());
  if (auto restored = (*database)->restore_headers(); !restored)
    return tl::unexpected<Error>(restored.error());
  const bool journal = contents == Contents::journal;
  Repaired result;
  const auto counted = [&](StoreArea area, std::size_t& number) {
    return (*database)->for_each(area, [&](std::string_view, std::string_view) { ++number; });
  };
  if (auto read = counted(journal ? StoreArea::replicas : StoreArea::rows, result.rows); !read)
    return tl::unexpected<Error>(read.error());
  if (auto read = counted(journal ? StoreArea::journal : StoreArea::sessions, result.sessions); !read)
    return tl::unexpected<Error>(read.error());
  const node::StoreBatch note{{node::about_store, node::damage_note, damage}};
  if (auto written = (*database)->write({&note, 1}, Sync::yes); !written)
    return tl::unexpected<Error>(written.error());
  return result;
}

}  // namespace

std::string dated_name(const std::string& path) {
  const std::time_t now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  std::tm utc{};
  ::gmtime_r(&now, &utc);
  char stamp[32];
  std::strftime(stamp, sizeof stamp, "%Y%m%d-%H%M%S", &utc);
  const std::string first = path + "-" + stamp;
  std::string result = first;
  std::error_code error;
  for (int i = 2; fs::exists(result, error); ++i) result = fmt::format("{}-{}", first, i);
  return result;
}

void keep_files(const std::string& path) {
  std::error_code error;
  // Completes a repair that was interrupted between its last two renames.
  if (!fs::exists(path, error) && fs::exists(path + ".new", error)) fs::rename(path + ".new", path, error);
  const std::string kept = path + ".before";
  // Links left by an interrupted start are older, so they are preserved.
  if (fs::exists(kept, error) || !fs::exists(path + "/CURRENT", error)) return;
  if (copy_files(path, path + ".linking", Copy::links_only)) {
    fs::remove_all(path + ".linking", error);
  } else {
    fs::rename(path + ".linking", kept, error);
  }
}

void forget_kept_files(const std::string& path) {
  std::error_code error;
  // Renames first, so that a partly deleted directory is never mistaken for a complete copy.
  fs::rename(path + ".before", path + ".linking", error);
  fs::remove_all(path + ".linking", error);
}

Result<Repaired> repair(const std::string& path, const std::string& node, const std::string& damage,
                        Stamped stamped) {
  std::error_code error;
  const std::string before = path + ".before";
  const std::string fresh = path + ".new";
  const std::string work = path + ".repair";
  if (!fs::exists(before, error)) {
    if (const auto failed = copy_files(path, before, Copy::bytes_too))
      return fail(Errc::io, fmt::format("cannot copy {}: {}", path, failed.message()));
  }
  fs::remove_all(fresh, error);
  {
    auto rocks = Rocks::open(fresh, database_options());
    if (!rocks) return tl::unexpected<Error>(rocks.error());
    RowMerger merger(**rocks, stamped);
    auto collected = collect(before, work, merger);
    fs::remove_all(work, error);
    if (!collected) return tl::unexpected<Error>(collected.error());
  }
  auto result = count(fresh, node, damage, stamped == Stamped::yes ? Contents::tables : Contents::journal);
  if (!result) return result;
  result->kept = dated_name(path + ".damaged");
  fs::rename(before, result->kept, error);
  if (!error) fs::rename(path, work, error);
  if (!error) fs::rename(fresh, path, error);
  if (error) return fail(Errc::io, fmt::format("cannot replace {}: {}", path, error.message()));
  fs::remove_all(work, error);
  return result;
}

}  // namespace meshmq::store
