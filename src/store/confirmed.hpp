#pragma once
// How far a database has confirmed its changes: what tells a torn end of its files from damage.

#include <cstdint>
#include <optional>
#include <string>

namespace meshmq::store {

/// A few bytes beside the database's files, replaced after every write that the medium has. A log that ends
/// earlier has lost something that others were told is safe; one that is torn behind it has not. Counts for
/// the session of the database that wrote it only: another version may have written since. Thread rule: one
/// owner.
class Confirmed {
 public:
  struct Found {
    std::uint64_t change = 0;  ///< the last one that was confirmed
    bool manifest_is_cut = false;
  };

  Confirmed() = default;
  Confirmed(const Confirmed&) = delete;
  Confirmed& operator=(const Confirmed&) = delete;
  ~Confirmed();

  /// Before the database is opened; nothing if it is not known.
  static std::optional<Found> read(const std::string& path);
  /// A CURRENT that is cut short gets its end back, if the note proves which manifest it named.
  static void mend_torn_current(const std::string& path);
  /// The session that is open now begins with this change. Without the file nothing is noted.
  void begin(const std::string& path, std::uint64_t change);
  void note(std::uint64_t change);

 private:
  void close() const;

  int fd_ = -1;
  int manifest_ = -1;
  std::uint64_t session_ = 0;
  std::uint64_t manifest_bytes_ = 0;  ///< at the change before: by now the medium has them
};

}  // namespace meshmq::store
