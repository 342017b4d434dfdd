#pragma once
// The files of a database as they were at one moment.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/result.hpp"

namespace meshmq::store {

struct Rocks;

/// Hard links in a directory next to the database, which the destructor removes. rocksdb::Checkpoint would
/// copy and fsync the write-ahead log and the manifest while writes wait. Those files only grow, so this
/// class links them too, and notes their lengths. Thread rule: any thread; the destructor blocks.
class Checkpoint {
 public:
  struct File {
    std::string name;
    std::uint64_t bytes = 0;  ///< the linked file may be longer
    std::string contents{};   ///< unless empty, there is no link
  };

  /// No write may run meanwhile.
  static Result<std::shared_ptr<const Checkpoint>> create(const Rocks& rocks);
  /// Removes the checkpoints that an earlier process has left next to the database at `path`.
  static void remove_stale(const std::string& path);

  explicit Checkpoint(std::string directory) : directory_(std::move(directory)) {}
  Checkpoint(const Checkpoint&) = delete;
  Checkpoint& operator=(const Checkpoint&) = delete;
  ~Checkpoint();

  const std::string& directory() const { return directory_; }
  const std::vector<File>& files() const { return files_; }
  /// The size of the files that the database has deleted since.
  std::uint64_t pinned_bytes() const;

 private:
  Result<void> link_files(const Rocks& rocks);

  const std::string directory_;
  std::vector<File> files_;
};

}  // namespace meshmq::store
