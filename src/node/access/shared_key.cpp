#include "node/access/shared_key.hpp"

#include "base/bytes.hpp"
#include "node/tables/shared_writer.hpp"

namespace meshmq::node {

SharedKey::SharedKey(SharedTable table, SharedTables& shared, SharedWriter& writer, Entropy& entropy)
    : table_(table), writer_(writer), entropy_(entropy) {
  shared.add(table_, rows_);
}

std::string SharedKey::get(Now now) {
  constexpr std::size_t key_bytes = 32;
  if (rows_.size() == 0) {
    std::string created_at;
    ByteWriter(created_at).u64(static_cast<std::uint64_t>(now.wall));
    writer_.write(table_, rows_, created_at, entropy_.bytes(key_bytes), now);
  }
  std::string oldest;
  rows_.for_each_live([&](std::string_view, std::string_view key) {
    if (oldest.empty()) oldest = key;
  });
  return oldest;
}

}  // namespace meshmq::node
