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
#include "store/checked_open.hpp"
#include "store/checkpoint.hpp"
#include "store/disk_reserve.hpp"
#include "store/rocks.hpp"

namespace meshmq::store {

namespace {

constexpr std::size_t write_bytes_max = 4 * 1024 * 1024;

/// The write-ahead log duplicates what has been flushed, which a small disk cannot afford.
std::uint64_t log_bytes_for_disk(const std::string& path) {
  std::error_code error;
  std::filesystem::path existing = std::filesystem::absolute(path, error);
  while (existing.has_relative_path() && !std::filesystem::exists(existing, error))
    existing = existing.parent_path();
  return std::max<std::uint64_t>(std::filesystem::space(existing, error).capacity / 32, 8 * 1024 * 1024);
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

bool is_successor(std::string_view key, std::string_view previous) {
  return !key.empty() && key.size() == previous.size() &&
         key.starts_with(previous.substr(0, key.size() - 1)) &&
         static_cast<unsigned char>(key.back()) == static_cast<unsigned char>(previous.back()) + 1;
}

/// One iterator serves all keys: Get() would reread a large file's index, which exceeds the cache, each time.
node::StorePage read_keys(rocksdb::Iterator& it, const node::StoreQuery& query) {
  node::StorePage page;
  for (const std::string& key : query.keys) {
    // A backlog lies in consecutive segments, and a seek would search every level again for each.
    if (it.Valid() && is_successor(key, it.key().ToStringView())) it.Next();
    if (it.status().ok() && (!it.Valid() || it.key() != key)) it.Seek(key);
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

bool is_out_of_space(const Error& error) {
  // RocksDB has no code for an exceeded quota.
  const auto names = [&](int number) {
    return error.message.find(std::generic_category().message(number)) != std::string::npos;
  };
  return names(ENOSPC) || names(EDQUOT);
}

Database::Database(std::string path, Contents contents, rocksdb::Env* env)
    : path_(std::move(path)), contents_(contents), env_(env) {}
Database::~Database() = default;

Result<std::unique_ptr<Database>> Database::open(const std::string& path, const std::string& node,
                                                 Contents contents, rocksdb::Env* env) {
  std::unique_ptr<Database> result(new Database(path, contents, env));
  auto usable = result->open_files().and_then([&] { return result->check(node); });
  if (!usable) return tl::unexpected<Error>(std::move(usable.error()));
  return result;
}

Result<std::unique_ptr<Database>> Database::open_read_only(const std::string& path, Contents contents) {
  rocksdb::DBOptions options = database_options();
  options.create_if_missing = options.create_missing_column_families = false;
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  auto rocks = Rocks::open(path, options, Rocks::Mode::read_only);
  if (!rocks) return tl::unexpected<Error>(std::move(rocks.error()));
  std::unique_ptr<Database> result(new Database(path, contents, nullptr));
  result->rocks_ = std::move(*rocks);
  result->writable_ = fail(Errc::io, "the store " + path + " is read-only");
  if (auto usable = result->check({}); !usable) return tl::unexpected<Error>(std::move(usable.error()));
  return result;
}

Result<std::shared_ptr<const Checkpoint>> Database::checkpoint() const {
  return writable_.and_then([this] { return Checkpoint::create(*rocks_); });
}

/// Also used instead of RocksDB's Resume(), which may keep the failed write-ahead log: the next write to it
/// would abort the process.
Result<void> Database::open_files(bool preallocates) {
  const std::uint64_t visible = rocks_ ? rocks_->db->GetLatestSequenceNumber() : 0;
  reader_.wait();
  reclaimer_.reset();
  rocks_.reset();
  rocksdb::DBOptions options = database_options();
  if (env_ != nullptr) options.env = env_;
  options.allow_fallocate = preallocates;
  if (contents_ == Contents::journal)
    options.max_total_wal_size = std::min(options.max_total_wal_size, log_bytes_for_disk(path_));
  Opened opened = open_checked(path_, std::move(options), confirmed_, written_);
  rocks_ = std::move(opened.rocks);
  writable_ = std::move(opened.result);
  // Loading the catalog anew after each failed attempt would starve the readers.
  if (writable_ || !rocks_ || rocks_->db->GetLatestSequenceNumber() != visible) segments_.reset();
  if (writable_) {
    written_ = rocks_->db->GetLatestSequenceNumber();
    reclaimer_.emplace(*rocks_);
  } else if (writable_.error().code == Errc::unsupported) {
    writable_ = too_new(path_, writable_.error().message, contents_);
  }
  return writable_;
}

Result<void> Database::check(const std::string& node) {
  std::string found;
  const rocksdb::Status status = rocks_->db->Get({}, format_key, &found);
  if (status.IsNotFound() && writable_) {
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
  if (!rocks_) return writable_;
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
  if (reclaimer_) reclaimer_->note_live_bodies(segments_->body_bytes());
  return segments_.get();
}

Result<node::StorePage> Database::read(const node::StoreQuery& query) const {
  if (contents_ == Contents::tables) return read_raw(query);
  return journal().and_then([&](node::segments::SegmentStore* rows) { return rows->read(query); });
}

Result<node::StorePage> Database::read_raw(const node::StoreQuery& query) const {
  if (!rocks_) return tl::unexpected<Error>(writable_.error());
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

void Database::start_compactions() {
  if (rocks_) rocks_->start_compactions();
}

Result<void> Database::write(std::span<const node::StoreBatch> batches, Sync sync) {
  if (!writable_ && !open_files()) return writable_;
  if (contents_ == Contents::tables) return write_raw(batches, sync);
  const auto rows = journal();
  if (!rows) return tl::unexpected<Error>(rows.error());
  for (const node::StoreBatch& batch : batches) {
    const node::StoreBatch packed = (*rows)->pack(batch);
    if (auto written = write_raw({&packed, 1}, &batch == &batches.back() ? sync : Sync::no); !written)
      return written;
  }
  reclaimer_->note_live_bodies(segments_->body_bytes());
  return {};
}

Result<void> Database::downgrade(std::uint64_t bytes_max) {
  if (contents_ == Contents::tables) return {};
  if (!writable_) return writable_;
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
  if (contents_ == Contents::tables) reclaimer_->note(batches);
  rocksdb::WriteBatch pending(std::min(encoded_bytes(batches), write_bytes_max));
  const auto flush = [&](bool last) {
    rocksdb::WriteOptions options;
    options.sync = last && sync == Sync::yes;
    rocksdb::Status status = rocks_->db->Write(options, &pending);
    pending.Clear();
    if (status.ok()) return true;
    writable_ = failure(status, path_);
    segments_.reset();
    return false;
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
      if (!flush(false)) return writable_;
    }
  }
  if (!flush(true)) return writable_;
  written_ = rocks_->db->GetLatestSequenceNumber();
  if (sync == Sync::yes) confirm();
  return {};
}

void Database::reclaim(Reclaimer::Clock::time_point now) {
  if (writable_) reclaimer_->step(now);
}

bool Database::compaction_lacks_space() const {
  if (contents_ == Contents::tables || !writable_) return false;
  std::uint64_t errors = 0;
  rocks_->db->GetIntProperty(rocksdb::DB::Properties::kBackgroundErrors, &errors);
  return errors != 0 && rocks_->free_bytes() < DiskReserve::bytes_max;
}

void Database::resume_compactions() {
  // A new log and manifest would take the last room in advance, which the compaction needs.
  if (open_files(false) && journal()) start_compactions();
}

void Database::confirm() {
  confirmed_.note(rocks_->db->GetLatestSequenceNumber());
}

Result<void> Database::sync() {
  // RocksDB aborts if the write-ahead log is synced after a failed write.
  if (!writable_) return writable_;
  const rocksdb::Status status = rocks_->db->SyncWAL();
  if (!status.ok()) return writable_ = failure(status, path_);
  confirm();
  return {};
}

Result<std::unique_ptr<Database>> open_using_reserve(const std::string& path, const std::string& node,
                                                     Contents contents, const std::string& reserve) {
  Checkpoint::remove_stale(path);
  auto opened = Database::open(path, node, contents);
  std::error_code error;
  if (opened || !is_out_of_space(opened.error()) || !std::filesystem::remove(reserve, error)) return opened;
  return Database::open(path, node, contents);
}

}  // namespace meshmq::store
