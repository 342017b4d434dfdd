#include "node/tables/durable_tables.hpp"

#include <string>
#include <utility>

#include "base/bytes.hpp"

namespace meshmq::node {

namespace {

constexpr std::uint8_t row_version = 1;
/// The only row of table 0: the version vector. Earlier versions do not know its format and leave it alone.
constexpr std::string_view version_vector_key("\0", 1);
constexpr std::uint8_t version_vector_format = 2;

}  // namespace

Result<cluster::RowStamp> DurableTables::load(std::string_view key, std::string_view value) {
  if (key == version_vector_key) {
    version_vector_ = value;
    return cluster::RowStamp();
  }
  ByteReader r(value);
  const std::uint8_t version = r.u8();
  const cluster::RowStamp stamp{r.u64(), r.u64()};
  if (!r.ok() || key.empty()) return fail(Errc::malformed, "a row on disk is truncated");
  if (version != row_version) return fail(Errc::unsupported, "a row on disk has an unknown format");
  if (!kept(key)) {
    writer_.erase(StoreArea::rows, key);
  } else if (!tables_.load(key, stamp, r.rest())) {
    return fail(Errc::malformed, "a row on disk cannot be read");
  }
  return stamp;
}

void DurableTables::save_all() {
  tables_.for_each(cluster::BucketSet().set(), [this](std::string_view key, cluster::RowStamp stamp,
                                                      std::string_view value) { save(key, stamp, value); });
}

std::uint64_t DurableTables::save(std::string_view key, cluster::RowStamp stamp, std::string_view value) {
  if (!kept(key)) return 0;
  std::string row;
  row.reserve(17 + value.size());
  ByteWriter w(row);
  w.u8(row_version);
  w.u64(stamp.time);
  w.u64(stamp.writer);
  w.bytes(value);
  return writer_.write(StoreArea::rows, key, std::move(row));
}

void DurableTables::save_version_vector(std::string_view image) {
  // Rows that are not persisted would look deleted after a restart.
  if (!retained_) return;
  std::string row;
  ByteWriter w(row);
  w.u8(version_vector_format);
  w.u64(tables_.sum());
  w.bytes(image);
  writer_.write(StoreArea::rows, version_vector_key, std::move(row));
}

std::string DurableTables::take_version_vector() {
  const std::string row = std::exchange(version_vector_, {});
  ByteReader r(row);
  const bool known = r.u8() == version_vector_format;
  if (known && r.u64() == tables_.sum() && retained_ && r.ok()) return std::string(r.rest());
  if (!row.empty()) writer_.erase(StoreArea::rows, version_vector_key);
  return {};
}

void DurableTables::clock_stepped(const TimeStep& step) {
  tables_.clock_stepped(step, [this](std::string_view key, cluster::RowStamp stamp, std::string_view value) {
    save(key, stamp, value);
  });
}

std::size_t DurableTables::expire(WallMillis now, cluster::Deletions& deletions) {
  std::size_t dropped = 0;
  tables_.expire(now, deletions, [&](std::string_view key) {
    ++dropped;
    if (kept(key)) writer_.erase(StoreArea::rows, key);
  });
  return dropped;
}

}  // namespace meshmq::node
