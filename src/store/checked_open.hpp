#pragma once
// The only way to open a database for use, at a start and after a failed write.

#include <cstdint>
#include <memory>
#include <string>

#include "store/confirmed.hpp"
#include "store/rocks.hpp"

namespace meshmq::store {

struct Opened {
  /// After an error it is read-only if the files were found intact, and otherwise null.
  std::unique_ptr<Rocks> rocks{};
  /// With Errc::unsupported, the message only names what is unknown.
  Result<void> result{};
};

/// RocksDB's recovery silently drops the log from the first bad record on. So the files are first opened
/// read-only and compared with the record of confirmed changes: damaged ones stay as they are, and every
/// later attempt finds the same damage. `written` is the last change that this process has written, or 0.
Opened open_checked(const std::string& path, rocksdb::DBOptions options, Confirmed& confirmed,
                    std::uint64_t written);

}  // namespace meshmq::store
