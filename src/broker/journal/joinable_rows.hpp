#pragma once
// Message rows that sessions share although they arrive one after another.

#include <cstddef>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/time.hpp"
#include "broker/journal/journal_rows.hpp"

namespace meshmq::broker {

/// Every session that moves here brings its own copy of a broadcast. The first one opens a row; later ones
/// join it, and the row is written again with its longer list of receivers. Thread rule: one owner.
class JoinableRows {
 public:
  /// A row that no session has joined for this long is forgotten.
  static constexpr Duration lifetime = std::chrono::seconds(10);

  struct Row {
    RowNumber number = 0;
    mqtt::MessagePtr message;
    std::string receivers{};
    std::uint32_t readers = 0;      ///< of the receivers: those that still need it
    std::uint32_t new_readers = 0;  ///< since the last batch
    BatchNumber batch = 0;          ///< that wrote it last; 0: none yet
    TimePoint joined_at{};
    bool shared = false;
  };

  bool empty() const { return rows_.empty(); }
  std::size_t bytes() const { return bytes_; }
  /// A row of this message that follows the row `after`, and that is worth writing again; or nullptr.
  Row* find(const mqtt::Message& message, RowNumber after);
  Row& open(RowNumber number, const mqtt::MessagePtr& message);
  void join(Row& row, RowNumber session, const Outgoing& outgoing, TimePoint now);
  /// One reader has finished. Any row may be passed.
  void release(RowNumber number);
  /// The row's value, which the disk may not have yet; empty for other rows.
  std::string read(RowNumber number);
  /// Adds the rows that have changed.
  void write(JournalBatch& batch);
  void expire(BatchNumber committed, TimePoint now);

 private:
  void close(const Row& row);

  std::unordered_map<RowNumber, Row> rows_;
  std::unordered_map<std::uint64_t, Row*> open_;  ///< by message id
  std::vector<Row*> changed_;
  std::size_t bytes_ = 0;
  TimePoint expires_at_{};
};

}  // namespace meshmq::broker
