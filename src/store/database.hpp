#pragma once
// A node's database: rows in areas, batches that are written whole.

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/log.hpp"
#include "base/result.hpp"
#include "node/contract/store.hpp"
#include "store/confirmed.hpp"
#include "store/reclaimer.hpp"

namespace meshmq::store {

struct Rocks;

/// Whether a write has reached the medium when it returns. Without, it survives the end of the process, not
/// that of the machine.
enum class Sync : std::uint8_t { no, yes };

/// RocksDB in a directory of its own, with one column family for each area. Owned by one thread at a time.
/// Limits: 32 MB of memory for what is not in files yet, 8 MB of cache.
class Database {
 public:
  /// Makes one if there is none. Errc::malformed: it is damaged (repair() takes what is left);
  /// Errc::unsupported: a later version wrote it; Errc::io: the disk says no. The text is for the operator.
  static Result<std::unique_ptr<Database>> open(const std::string& path, const std::string& node);

  ~Database();

  /// Whose it is: the node that made it, or that took it over.
  const std::string& owner() const { return owner_; }
  Result<void> set_owner(const std::string& node);

  /// Calls visit(key, value) for the rows of the area behind `after`, by key. Errc::malformed: what comes
  /// behind the last one visited cannot be read.
  using Visit = std::function<void(std::string_view key, std::string_view value)>;
  Result<void> for_each(node::StoreArea area, const Visit& visit, std::string_view after = {}) const;
  Result<node::StorePage> read(const node::StoreQuery& query) const;
  /// Compactions wait for this call or the first write: they would slow the reading at a start.
  void start_compactions();
  /// The batches in order. A failure leaves the first of them written, and the one after those perhaps in
  /// part.
  Result<void> write(std::span<const node::StoreBatch> batches, Sync sync);
  /// What was written without Sync::yes.
  Result<void> sync();
  /// Starts to return the space of deleted rows, if that is due. Call after each write, and about once a
  /// second while wants_reclaim().
  void reclaim(Reclaimer::Clock::time_point now);
  bool wants_reclaim() const { return reclaimer_ && reclaimer_->pending(); }

 private:
  explicit Database(std::unique_ptr<Rocks> rocks);
  Result<void> check(const std::string& node);
  Result<void> reopen();
  void confirm();

  std::string path_;
  std::unique_ptr<Rocks> rocks_;        ///< absent while it cannot be opened again
  std::optional<Reclaimer> reclaimer_;  ///< of rocks_
  std::string owner_;
  Confirmed confirmed_;
  bool refused_ = false;  ///< the last write: its log takes nothing more
};

}  // namespace meshmq::store
