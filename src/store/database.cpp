#include "store/database.hpp"

#include <fmt/format.h>
#include <rocksdb/snapshot.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <future>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "node/segments/segment_store.hpp"
#include "node/tables/quarantine_notes.hpp"
#include "store/rocks.hpp"

namespace meshmq::store {

namespace {

constexpr std::size_t write_bytes_max = 4 * 1024 * 1024;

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

int newest_format(Contents contents) {
  return contents == Contents::journal ? node::segments::format : format;
}

tl::unexpected<Error> too_new(const std::string& path, const std::string& what, Contents contents) {
  return fail(Errc::unsupported,
              fmt::format("the store {} was written by a later version ({}; this version supports format "
                          "{}): run that version, or use another node.data_dir",
                          path, what, newest_format(contents)));
}

/// The write-ahead log may be torn in any way after the last confirmed change; the sequence number shows
/// whether anything before it is missing. If that number is unknown, only a truncated last record is
/// tolerated.
rocksdb::WALRecoveryMode recovery_mode(bool confirmed_is_known) {
  return confirmed_is_known ? rocksdb::WALRecoveryMode::kPointInTimeRecovery
                            : rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
}

node::StorePage read_range(rocksdb::Iterator& it, const node::StoreQuery& query) {
  node::StorePage page;
  std::size_t bytes = 0;
  for (it.Seek(query.from); it.Valid() && bytes < query.bytes_max && page.rows.size() < query.rows_max;
       it.Next()) {
    page.rows.push_back({query.area, it.key().ToString(), it.value().ToString()});
    bytes += it.key().size() + it.value().size();
  }
  page.more = it.Valid();
  return page;
}

/// Returns the next keys and values, length-prefixed, reusing the memory of `rows`; empty at the end.
std::string read_packed(rocksdb::Iterator& it, std::string rows = {}) {
  constexpr std::size_t packed_bytes = 512 * 1024;
  rows.clear();
  for (ByteWriter w(rows); it.Valid() && rows.size() < packed_bytes; it.Next()) {
    w.bytes32(it.key().ToStringView());
    w.bytes32(it.value().ToStringView());
  }
  return rows;
}

/// One iterator serves all keys: Get() would reread a large file's index, which exceeds the cache, each time.
node::StorePage read_keys(rocksdb::Iterator& it, const node::StoreQuery& query) {
  node::StorePage page;
  for (const std::string& key : query.keys) {
    it.Seek(key);
    if (!it.status().ok()) break;
    page.rows.push_back({query.area, key});
    if (it.Valid() && it.key() == key) page.rows.back().value = it.value().ToString();
  }
  return page;
}

Result<node::StorePage> read_page(const Rocks& rocks, const node::StoreQuery& query,
                                  const rocksdb::Snapshot* snapshot) {
  rocksdb::ReadOptions options;
  const std::string end = query.keys.empty() ? query.to : std::ranges::max(query.keys) + '\0';
  const rocksdb::Slice bound = slice(end);
  options.fill_cache = false;
  options.iterate_upper_bound = &bound;
  options.snapshot = snapshot;
  const std::unique_ptr<rocksdb::Iterator> it(rocks.db->NewIterator(options, rocks.of(query.area)));
  node::StorePage page = query.keys.empty() ? read_range(*it, query) : read_keys(*it, query);
  if (!it->status().ok()) return failure(it->status(), rocks.path);
  return page;
}

/// Startup waits for this loop, so another thread reads ahead if one is available.
Result<void> visit_pages(const Database& database, node::StoreQuery range, const Database::Visit& visit) {
  for (auto page = database.read(range);;) {
    if (!page) return tl::unexpected<Error>(page.error());
    std::future<Result<node::StorePage>> next;
    if (page->more) {
      range.from = page->next_key();
      next = std::async(std::launch::async | std::launch::deferred, [&] { return database.read(range); });
    }
    for (const node::StoreChange& row : page->rows) visit(row.key, *row.value);
    if (!next.valid()) return {};
    page = next.get();
  }
}

/// Journal rows must be written atomically, such as a message and its deduplication id.
bool must_be_atomic(const node::StoreChange& change) {
  return change.area != node::StoreArea::rows && change.area != node::StoreArea::sessions;
}

std::size_t encoded_bytes(std::span<const node::StoreBatch> batches) {
  constexpr std::size_t overhead = 16;
  std::size_t bytes = overhead;
  for (const node::StoreBatch& batch : batches) {
    for (const node::StoreChange& change : batch)
      bytes += overhead + change.key.size() + (change.value ? change.value->size() : 0);
  }
  return bytes;
}

/// RocksDB inserts sorted keys fastest. A batch that may be split across writes keeps its order.
std::vector<const node::StoreChange*> in_writing_order(const node::StoreBatch& batch) {
  std::vector<const node::StoreChange*> changes;
  changes.reserve(batch.size());
  for (const node::StoreChange& change : batch) changes.push_back(&change);
  if (std::ranges::all_of(batch, must_be_atomic))
    std::ranges::stable_sort(changes, {}, [](const auto* one) { return std::tie(one->area, one->key); });
  return changes;
}

}  // namespace

Database::Database(std::unique_ptr<Rocks> rocks)
    : path_(rocks->path), rocks_(std::move(rocks)), reclaimer_(std::in_place, *rocks_) {}
Database::~Database() = default;

Result<std::unique_ptr<Database>> Database::open(const std::string& path, const std::string& node,
                                                 Contents contents) {
  Confirmed::repair_torn_current(path);
  if (lacks_current_file(path))
    return fail(Errc::malformed, "the store " + path + " is damaged: CURRENT is missing");
  rocksdb::DBOptions options = database_options();
  std::vector<std::string> names;
  if (rocksdb::DB::ListColumnFamilies(options, path, &names).ok()) {
    const auto known = families();
    for (const std::string& name : names) {
      if (std::none_of(known.begin(), known.end(), [&](const auto& family) { return family.name == name; }))
        return too_new(path, "it contains " + name, contents);
    }
  }
  restrict_permissions(path);
  const auto confirmed = Confirmed::read(path);
  if (confirmed && confirmed->manifest_truncated)
    return fail(Errc::malformed, "the store " + path + " is damaged: its MANIFEST is truncated");
  options.wal_recovery_mode = recovery_mode(confirmed.has_value());
  auto rocks = Rocks::open(path, options, Rocks::Compact::later);
  if (!rocks) return tl::unexpected<Error>(std::move(rocks.error()));
  const std::uint64_t found = (*rocks)->db->GetLatestSequenceNumber();
  if (confirmed && found < confirmed->change) {
    return fail(
        Errc::malformed,
        fmt::format("the store {} is damaged: {} committed changes are missing from its write-ahead log",
                    path, confirmed->change - found));
  }
  std::unique_ptr<Database> result(new Database(std::move(*rocks)));
  result->contents_ = contents;
  if (auto checked = result->check(node); !checked) return tl::unexpected<Error>(std::move(checked.error()));
  result->confirmed_.begin(path, result->rocks_->db->GetLatestSequenceNumber());
  return result;
}

Result<void> Database::check(const std::string& node) {
  std::string found;
  const rocksdb::Status status = rocks_->db->Get({}, format_key, &found);
  if (status.IsNotFound()) {
    const node::StoreBatch batch{{node::about_store, format_key, std::to_string(format)},
                                 {node::about_store, node_key, node}};
    owner_ = node;
    return write_raw({&batch, 1}, Sync::yes);
  }
  if (!status.ok()) return failure(status, path_);
  int number = 0;
  std::from_chars(found.data(), found.data() + found.size(), number);
  if (number > newest_format(contents_)) return too_new(path_, "format " + found, contents_);
  const auto got = rocks_->db->Get({}, node_key, &owner_);
  return got.ok() ? Result<void>() : failure(got, path_);
}

Result<void> Database::set_owner(const std::string& node) {
  const node::StoreBatch batch{{node::about_store, node_key, node}};
  auto written = write({&batch, 1}, Sync::yes);
  if (written) owner_ = node;
  return written;
}

Result<void> Database::for_each(node::StoreArea area, const Visit& visit, std::string_view after) const {
  if (contents_ == Contents::journal) {
    const std::string from = after.empty() ? std::string() : std::string(after) + '\0';
    return visit_pages(*this, {area, from, std::string(sizeof(std::uint64_t) + 1, '\xFF')}, visit);
  }
  if (!rocks_) return fail(Errc::io, "disk writes are failing");
  rocksdb::ReadOptions options;
  options.fill_cache = false;
  options.readahead_size = 2 * 1024 * 1024;
  const std::unique_ptr<rocksdb::Iterator> it(rocks_->db->NewIterator(options, rocks_->of(area)));
  after.empty() ? it->SeekToFirst() : it->Seek(slice(after));
  if (it->Valid() && !after.empty() && it->key() == slice(after)) it->Next();
  // Startup waits for this loop, so another thread reads ahead if one is available.
  std::string spare;
  for (std::string rows = read_packed(*it); !rows.empty();) {
    const auto policy = it->Valid() ? std::launch::async | std::launch::deferred : std::launch::deferred;
    std::future<std::string> next = std::async(policy, [&] { return read_packed(*it, std::move(spare)); });
    for (ByteReader r(rows); !r.at_end();) {
      const std::string_view key = r.bytes32();
      visit(key, r.bytes32());
    }
    std::string ahead = next.get();
    spare = std::exchange(rows, std::move(ahead));
  }
  return it->status().ok() ? Result<void>() : failure(it->status(), path_);
}

Result<node::segments::SegmentStore*> Database::journal() const {
  if (segments_) return segments_.get();
  auto loaded =
      node::segments::SegmentStore::load([this](const node::StoreQuery& query) { return read_raw(query); });
  if (!loaded) return tl::unexpected<Error>(std::move(loaded.error()));
  segments_ = std::move(*loaded);
  return segments_.get();
}

Result<node::StorePage> Database::read(const node::StoreQuery& query) const {
  if (contents_ == Contents::tables) return read_raw(query);
  return journal().and_then([&](node::segments::SegmentStore* rows) { return rows->read(query); });
}

Result<node::StorePage> Database::read_raw(const node::StoreQuery& query) const {
  if (!rocks_) return fail(Errc::io, "disk writes are failing");
  return read_page(*rocks_, query, nullptr);
}

void Database::read(node::StoreQuery query, PageDone done) const {
  if (!segments_ || query.keys.empty()) {
    auto page = read(query);
    reader_.wait();
    return done(std::move(page));
  }
  auto locations = segments_->locate(query);
  reader_.post([&rocks = *rocks_, state = std::make_shared<rocksdb::ManagedSnapshot>(rocks_->db.get()),
                located = std::move(locations), keys = std::move(query), answer = std::move(done)] {
    const auto disk = [&](const node::StoreQuery& part) { return read_page(rocks, part, state->snapshot()); };
    answer(node::segments::read_located(disk, keys, located));
  });
}

/// Used instead of RocksDB's Resume(), which may keep the failed write-ahead log: the next write to it would
/// abort the process.
Result<void> Database::reopen() {
  reader_.wait();
  segments_.reset();
  reclaimer_.reset();
  rocks_.reset();
  rocksdb::DBOptions options = database_options();
  options.create_if_missing = false;
  options.wal_recovery_mode = recovery_mode(true);
  auto rocks = Rocks::open(path_, options);
  if (!rocks) return tl::unexpected<Error>(std::move(rocks.error()));
  rocks_ = std::move(*rocks);
  reclaimer_.emplace(*rocks_);
  confirmed_.begin(path_, rocks_->db->GetLatestSequenceNumber());
  return {};
}

void Database::start_compactions() {
  if (rocks_) rocks_->start_compactions();
}

Result<void> Database::write(std::span<const node::StoreBatch> batches, Sync sync) {
  if (auto usable = write_failed_ ? reopen() : Result<void>(); !usable) return usable;
  if (contents_ == Contents::tables) return write_raw(batches, sync);
  const auto rows = journal();
  if (!rows) return tl::unexpected<Error>(rows.error());
  for (const node::StoreBatch& batch : batches) {
    const node::StoreBatch packed = (*rows)->pack(batch);
    if (auto written = write_raw({&packed, 1}, &batch == &batches.back() ? sync : Sync::no); !written)
      return written;
  }
  return {};
}

Result<void> Database::downgrade(std::uint64_t bytes_max) {
  if (contents_ == Contents::tables) return {};
  if (write_failed_) return fail(Errc::io, "disk writes are failing");
  const auto rows = journal();
  if (!rows) return tl::unexpected<Error>(rows.error());
  if ((*rows)->packed_bytes() > bytes_max) return {};
  for (;;) {
    const auto step = (*rows)->unpack();
    if (!step) return tl::unexpected<Error>(step.error());
    if (step->empty()) return {};
    if (auto written = write_raw({&*step, 1}, Sync::yes); !written) return written;
  }
}

Result<void> Database::restore_headers() {
  if (contents_ == Contents::tables) return {};
  const auto headers =
      journal().and_then([](node::segments::SegmentStore* rows) { return rows->lost_headers(); });
  segments_.reset();
  return headers ? write_raw({&*headers, 1}, Sync::yes) : tl::unexpected<Error>(headers.error());
}

Result<void> Database::write_raw(std::span<const node::StoreBatch> batches, Sync sync) {
  start_compactions();
  reclaimer_->note(batches);
  rocksdb::WriteBatch pending(std::min(encoded_bytes(batches), write_bytes_max));
  const auto flush = [&](bool last) {
    rocksdb::WriteOptions options;
    options.sync = last && sync == Sync::yes;
    rocksdb::Status status = rocks_->db->Write(options, &pending);
    pending.Clear();
    write_failed_ = !status.ok();
    if (write_failed_) segments_.reset();
    return status;
  };
  for (const node::StoreBatch& batch : batches) {
    for (const node::StoreChange* change : in_writing_order(batch)) {
      rocksdb::ColumnFamilyHandle* family = rocks_->of(change->area);
      if (change->value) {
        pending.Put(family, slice(change->key), slice(*change->value));
      } else {
        pending.Delete(family, slice(change->key));
      }
      if (pending.GetDataSize() < write_bytes_max || must_be_atomic(*change)) continue;
      if (const auto status = flush(false); !status.ok()) return failure(status, path_);
    }
  }
  const auto status = flush(true);
  if (!status.ok()) return failure(status, path_);
  if (sync == Sync::yes) confirm();
  return {};
}

void Database::reclaim(Reclaimer::Clock::time_point now) {
  if (reclaimer_ && !write_failed_) reclaimer_->step(now);
}

void Database::confirm() {
  confirmed_.note(rocks_->db->GetLatestSequenceNumber());
}

Result<void> Database::sync() {
  // RocksDB aborts if the write-ahead log is synced after a failed write.
  if (write_failed_) return fail(Errc::io, "disk writes are failing");
  const rocksdb::Status status = rocks_->db->SyncWAL();
  write_failed_ = !status.ok();
  if (!status.ok()) return failure(status, path_);
  confirm();
  return {};
}

}  // namespace meshmq::store
