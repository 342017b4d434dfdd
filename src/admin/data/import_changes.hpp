#pragma once
// Decides which entries an import writes, and lists them.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "base/json.hpp"
#include "base/result.hpp"

namespace meshmq::admin {

struct ImportMode {
  bool dry_run = false;   ///< nothing is written
  bool add_only = false;  ///< existing entries stay as they are
};

/// What the cluster has under the name of an imported entry.
enum class Existing : std::uint8_t { nothing, same, different };

/// `current` is a pointer or an optional.
template <class Current, class IsSame>
Existing compare_existing(const Current& current, IsSame is_same) {
  return !current ? Existing::nothing : is_same(*current) ? Existing::same : Existing::different;
}

/// A count, and the first names.
struct NameList {
  static constexpr std::size_t names_max = 1000;

  std::size_t count = 0;
  std::vector<std::string> names{};

  void add(std::string_view name);
  std::string text(std::size_t shown_max = names_max) const;
};

/// Every write of an import passes through apply().
class ImportChanges {
 public:
  ImportChanges() = default;
  explicit ImportChanges(ImportMode mode) : mode_(mode) {}

  const ImportMode& mode() const { return mode_; }
  /// Calls `write` unless the mode forbids it, and lists the entry unless that fails.
  Result<void> apply(const std::string& section, std::string_view name, Existing existing,
                     const std::function<Result<void>()>& write);
  /// Only lists the entry.
  void note(const std::string& section, std::string_view name, Existing existing);
  /// The entries that differ, and that ImportMode::add_only has left alone.
  std::size_t kept(const std::string& section) const;

  /// A line for each section and action. Entries that stay the same are left out.
  std::string text() const;
  Json json() const;

 private:
  enum class Action : std::uint8_t { replace, keep, add };

  ImportMode mode_;
  std::map<std::pair<Action, std::string>, NameList> lists_;
};

}  // namespace meshmq::admin
