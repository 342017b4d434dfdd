#pragma once
// The findings of all nodes.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "admin/context/context.hpp"
#include "base/finding.hpp"

namespace meshmq::admin {

struct Checkup {
  struct Row {
    Finding finding;
    std::vector<std::string> nodes;
  };
  std::vector<Row> rows;             ///< the most severe first
  std::vector<std::string> checked;  ///< the nodes that have answered
  std::optional<Duration> backup_age{};

  /// Nodes with the same finding share a row.
  void add(const std::string& node, const Finding& finding);
  std::ptrdiff_t count(Severity severity) const;
  std::string text() const;
  Json json() const;
};

void check_cluster(Context& context, Now now, const std::function<void(Checkup)>& done);
/// The members that are stopped or unreachable, also after cluster.autoclean.
std::vector<std::string> members_that_are_down(const Context& context);

}  // namespace meshmq::admin
