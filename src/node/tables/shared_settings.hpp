#pragma once
// Cluster-wide values of configuration keys.

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/time.hpp"
#include "node/contract/control_part.hpp"
#include "node/contract/fwd.hpp"
#include "node/tables/lww_rows.hpp"
#include "node/tables/shared_tables.hpp"

namespace meshmq::node {

/// Who set a value.
struct SettingAuthor {
  std::string who{};
  std::string from{};
  std::string node{};  ///< that received the request
};

/// A last-writer-wins table on every node, so a node that was down receives what was set meanwhile. The owner
/// of the node interprets the keys and values. Thread rule: one owner.
class SharedSettings final : public ControlPart {
 public:
  SharedSettings(SharedTables& shared, SharedWriter& writer, ControlPorts& ports)
      : writer_(writer), ports_(ports) {
    shared.add(SharedTable::settings, rows_);
    rows_.on_change = [this](std::string_view key, std::string_view) { changed_.emplace(key); };
    shared.add(SharedTable::pins, pins_);
    pins_.on_change = [this](std::string_view, std::string_view) { pins_changed_ = true; };
  }

  /// `value` is one line. An empty value unsets the key on all nodes.
  void put(std::string_view key, std::string_view value, const SettingAuthor& author, Now now);
  /// Empty if the key is not set.
  std::string_view value(std::string_view key) const {
    const std::string* row = rows_.find(key);
    return row == nullptr ? std::string_view() : part_of(*row, 0);
  }
  /// Who set or unset the value; all fields are empty if that is unknown.
  SettingAuthor author(std::string_view key) const;
  /// Sorted by key.
  std::map<std::string, std::string> all() const;
  /// Pins have a table of their own, which earlier versions replicate but do not apply.
  void pin(std::string_view key, std::string_view value, Now now);
  std::map<std::string, std::string, std::less<>> pins() const;
  void write_rows(Now) override;
  /// The keys whose values changed since the last call, including those loaded from disk.
  std::set<std::string> take_changed() { return std::exchange(changed_, {}); }

 private:
  /// A row is the value and the author's fields, one per line.
  static constexpr char separator = '\n';
  static std::string_view part_of(std::string_view row, std::size_t index) {
    for (; index > 0; --index) {
      const std::size_t end = row.find(separator);
      row = end == std::string_view::npos ? std::string_view() : row.substr(end + 1);
    }
    return row.substr(0, row.find(separator));
  }

  SharedWriter& writer_;
  ControlPorts& ports_;
  LwwRows rows_;
  std::set<std::string> changed_;
  LwwRows pins_;
  bool pins_changed_ = false;
};

}  // namespace meshmq::node
