#pragma once
// A node's disk as the pure core sees it: ordered writes that are confirmed later.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace meshmq::node {

/// Separate key spaces. The numbers are stored on disk.
enum class StoreArea : std::uint8_t {
  rows = 0,      ///< of the last-writer-wins tables: DurableTables
  sessions = 1,  ///< snapshots of sessions: ShutdownSnapshots
  journal = 3,   ///< of durable sessions, in a database of their own: JournalStore
  replicas = 4,  ///< of other nodes' journals, in that database: ReplicaStore
};

/// One row written, or erased if there is no value.
struct StoreChange {
  StoreArea area = StoreArea::rows;
  std::string key;
  std::optional<std::string> value{};

  friend bool operator==(const StoreChange&, const StoreChange&) = default;
};

/// Written atomically and in order: a crash can lose the last batches, but no confirmed one. node.store_sync
/// decides how much a power failure can lose.
using StoreBatch = std::vector<StoreChange>;

/// The result of a write. A failed batch is returned, and may be missing from the disk.
struct StoreOutcome {
  Result<void> result{};
  StoreBatch unwritten{};
  std::string shortage{};  ///< for operators: the write succeeded, but why later ones will soon fail
  std::uint64_t free_bytes = UINT64_MAX;  ///< of the file system, if known
};

/// The interface to the disk. Never calls back from within a call.
class StorePort {
 public:
  virtual ~StorePort() = default;
  /// Submits a batch. Answered by Control::stored(), in order.
  virtual void store(StoreBatch batch) = 0;
};

/// Selects the rows with `keys` or, without any, those in [from, to) up to `bytes_max` and `rows_max`.
struct StoreQuery {
  StoreArea area = StoreArea::journal;
  std::string from{};
  std::string to{};
  std::vector<std::string> keys{};
  std::size_t bytes_max = 1024 * 1024;
  std::size_t rows_max = SIZE_MAX;

  // A disk may use these to save work on a range.
  /// The values may be empty.
  bool keys_only = false;
  /// The messages will soon be written under other keys, and may share their storage with those.
  bool for_copy = false;
  /// Session numbers, ascending. Messages that are for none of them may be left out.
  std::shared_ptr<const std::vector<std::uint64_t>> receivers{};
};

struct StorePage {
  StoreBatch rows{};  ///< a requested key that is missing has no value
  bool more = false;

  std::string next_key() const { return rows.back().key + '\0'; }
};

/// The disk of durable sessions. Writes and reads are done and answered in the order of the calls,
/// except that the answer to a read of keys may follow those to later writes.
class JournalPort : public StorePort {
 public:
  /// Answered by JournalRead.
  virtual void read(StoreQuery query) = 0;
};

}  // namespace meshmq::node
