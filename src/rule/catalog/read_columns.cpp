#include "rule/catalog/read_columns.hpp"

#include <set>

#include "rule/actions/ordering_key.hpp"
#include "rule/actions/record_values.hpp"
#include "rule/actions/republish.hpp"

namespace meshmq::rule {

namespace {

struct ColumnReaders {
  std::set<std::string> names{};
  bool all = false;

  void add(std::span<const Template::Segment> segments) {
    for (const Template::Segment& one : segments) {
      if (!one.path.empty()) names.insert(one.path[0]);
      all = all || (one.placeholder && one.path.empty());
    }
  }

  void add(const CompiledAction& action) {
    all = all || !action.fallbacks.empty() || action.kind == CompiledAction::Kind::console;
    if (action.republish) add(action.republish->segments());
    if (action.ordering_key) add(action.ordering_key->segments());
    if (action.kind != CompiledAction::Kind::sink) return;
    all = all || action.values->needs_all() || !action.format->reads_only_placeholders();
    add(action.values->placeholders());
  }
};

}  // namespace

std::optional<std::vector<std::string>> columns_read_by(const std::vector<CompiledAction>& actions) {
  ColumnReaders readers;
  for (const CompiledAction& action : actions) readers.add(action);
  if (readers.all) return std::nullopt;
  return std::vector(readers.names.begin(), readers.names.end());
}

}  // namespace meshmq::rule
