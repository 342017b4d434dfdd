#pragma once
// Records how far a database has confirmed its writes, to tell a torn tail from corruption.

#include <cstdint>
#include <optional>
#include <string>

namespace meshmq::store {

/// The content of CURRENT; empty if it cannot be read.
std::string current_manifest(const std::string& path);

/// A small file next to the database, replaced after every fsynced write. A log that ends earlier has lost
/// acknowledged data; one that is torn after that point has not. It is valid only for the database session
/// that wrote it, because another version may have written since.
/// Thread rule: one owner.
class Confirmed {
 public:
  struct Found {
    std::uint64_t change = 0;  ///< the last one that was confirmed
    bool manifest_truncated = false;
  };

  Confirmed() = default;
  Confirmed(const Confirmed&) = delete;
  Confirmed& operator=(const Confirmed&) = delete;
  ~Confirmed();

  /// Reads the record, before the database is opened. Returns nothing if it is unknown.
  static std::optional<Found> read(const std::string& path);
  /// Repairs a truncated CURRENT file, if the record proves which manifest it named.
  static void repair_torn_current(const std::string& path);
  /// Starts recording at sequence number `change`. If the file cannot be created, note() does nothing.
  void begin(const std::string& path, std::uint64_t change);
  void note(std::uint64_t change);

 private:
  void close() const;

  int fd_ = -1;
  int manifest_ = -1;
  std::uint64_t session_ = 0;
  std::uint64_t manifest_bytes_ = 0;  ///< at the previous change, so fsynced by now
};

}  // namespace meshmq::store
