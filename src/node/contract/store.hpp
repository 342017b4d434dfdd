#pragma once
// What a node keeps on disk, as its pure part sees it: ordered writes that are confirmed later.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace meshmq::node {

/// Kinds of rows that the disk keeps apart. Numbered on disk.
enum class StoreArea : std::uint8_t {
  rows = 0,      ///< of the last-writer-wins tables: DurableTables
  sessions = 1,  ///< of clients, as images: ShutdownSnapshots
  journal = 3,   ///< of durable sessions, in a database of their own: JournalStore
  replicas = 4,  ///< of other nodes' journals, beside the own one: ReplicaStore
};

/// One row written, or erased if there is no value.
struct StoreChange {
  StoreArea area = StoreArea::rows;
  std::string key;
  std::optional<std::string> value{};

  friend bool operator==(const StoreChange&, const StoreChange&) = default;
};

/// Written whole, after all batches before it: a crash loses a number of the last ones, none that was
/// confirmed. How much a loss of power may take is the setting node.store_sync.
using StoreBatch = std::vector<StoreChange>;

/// What became of a batch. One that failed comes back, and nothing of it need be on disk.
struct StoreOutcome {
  Result<void> result{};
  StoreBatch unwritten{};
  std::string shortage{};  ///< the disk took it, but will soon take nothing more: why, for operators
};

/// The way to the disk. Never calls back from within a call.
class StorePort {
 public:
  virtual ~StorePort() = default;
  /// Hands a batch over. Answered by Control::stored(), in order.
  virtual void store(StoreBatch batch) = 0;
};

/// The rows with these keys or, without any, those in [from, to) until they have `bytes_max`.
struct StoreQuery {
  StoreArea area = StoreArea::journal;
  std::string from{};
  std::string to{};
  std::vector<std::string> keys{};
  std::size_t bytes_max = 1024 * 1024;
};

struct StorePage {
  StoreBatch rows{};  ///< a key that was asked for and is missing has no value
  bool more = false;

  std::string next_key() const { return rows.back().key + '\0'; }
};

/// The disk of durable sessions. Writes and reads are done and answered in the order of the calls.
class JournalPort : public StorePort {
 public:
  /// Answered by JournalRead.
  virtual void read(StoreQuery query) = 0;
};

}  // namespace meshmq::node
