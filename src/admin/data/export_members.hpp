#pragma once
// The members of a JSON export of MeshMQ or EMQ X 4.

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/contract/tables.hpp"

namespace meshmq::admin {

/// A member that is a list of rows.
struct ImportSection {
  std::string name;
  cluster::SharedTable table;
};

/// In the order of their import.
inline const std::vector<ImportSection>& import_sections() {
  static const std::vector<ImportSection> sections = [] {
    std::vector<ImportSection> all;
    for (const cluster::SharedTableRow& row : cluster::shared_tables) {
      for (const std::string_view name : row.sections) {
        if (!name.empty() && row.table != cluster::SharedTable::settings)
          all.push_back({std::string(name), row.table});
      }
    }
    return all;
  }();
  return sections;
}
/// An import only reports their rows as skipped.
inline constexpr const char* unsupported_sections[] = {"schemas", "modules", "configs", "confs"};
/// `filename` belongs to the object around an uploaded export, `defaultACLAccess` to a file of mosquitto.
inline constexpr const char* export_attributes[] = {"product",        "version",  "settings",
                                                    "auth.mnesia.as", "filename", "defaultACLAccess"};

inline bool is_export_member(std::string_view name) {
  const auto is_in = [name](const auto& names) { return std::ranges::count(names, name) != 0; };
  return std::ranges::count(import_sections(), name, &ImportSection::name) != 0 ||
         is_in(unsupported_sections) || is_in(export_attributes);
}

}  // namespace meshmq::admin
