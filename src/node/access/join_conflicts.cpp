#include "node/access/join_conflicts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "base/printable.hpp"

namespace meshmq::node {

namespace {

/// Empty for the tables whose keys are not names.
std::string_view access_entry_name(SharedTable table, std::string_view key) {
  using enum SharedTable;
  if (key.empty() || table == acl || table == dynamic_security) return {};
  const bool begins_with_kind = table == users || table == scram_users || table == bans || table == acl_lists;
  return key.substr(begins_with_kind ? 1 : 0);
}

/// `users: 12 (ann, bob, ...)`
std::string describe_access_entries(SharedTable table, const std::vector<std::string_view>& keys) {
  constexpr std::size_t names_max = 5;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < keys.size() && i < names_max; ++i) {
    if (const auto name = access_entry_name(table, keys[i]); !name.empty())
      names.push_back(shortened(name, 60));
  }
  const std::string examples =
      fmt::format(" ({}{})", fmt::join(names, ", "), keys.size() > names.size() ? ", ..." : "");
  return fmt::format("{}: {}{}", cluster::name_of(table), keys.size(), names.empty() ? "" : examples);
}

}  // namespace

void JoinConflicts::write_rows(Now now) {
  follow_membership(now);
  auto& former = access_.accounts().account_during_join;
  if (former && access_.has_cluster_tables(now)) former.reset();
}

void JoinConflicts::follow_membership(Now now) {
  const cluster::Membership& membership = cluster_.membership();
  const bool was_alone = std::exchange(was_alone_, membership.alone());
  if (std::exchange(cluster_id_, membership.id()) == membership.id()) return;
  before_.clear();
  warnings_.clear();
  if (membership.alone()) return;
  // Earlier versions cannot read a BackdatedTime, and may discard such rows as deleted.
  const auto is_earlier = [](const auto& one) { return (one.second & cluster::wire::feature_binding) == 0; };
  const bool is_added = discovery_.precedence() == cluster::JoinPrecedence::by_size
                            ? was_alone && membership.others().size() > 1
                            : discovery_.precedence() == cluster::JoinPrecedence::cluster;
  const bool yields = is_added && std::ranges::none_of(membership.features(), is_earlier);
  for (const auto& row : cluster::shared_tables) {
    if (!row.guards) continue;
    if (yields) backdate(row.table);
    const auto remember = [&](std::string_view key, cluster::RowStamp stamp, std::string_view value) {
      if (!value.empty()) before_[row.table].emplace(key, Version{stamp, hash_bytes(value)});
    };
    tables_.rows_of(row.table).for_each(cluster::BucketSet().set(), remember);
  }
  if (yields) yield_dashboard_password(now);
}

/// A password in the members' files is no row, so even a backdated one would override it. The tombstone is
/// backdated too, and loses to a password that the cluster has stored.
void JoinConflicts::yield_dashboard_password(Now now) {
  const auto table = before_.find(SharedTable::administrators);
  if (table == before_.end()) return;
  ApiAccounts& accounts = access_.accounts();
  const auto row = table->second.find(accounts.configured_administrator);
  if (row == table->second.end()) return;
  accounts.account_during_join = accounts.administrator(row->first);
  const cluster::RowStamp stamp{static_cast<std::uint64_t>(now.wall) << 16, row->second.stamp.writer};
  if (!tables_.rows_of(table->first).apply(row->first, stamp, {})) return;
  backdate(table->first);
}

void JoinConflicts::backdate(SharedTable table) {
  tables_.rows_of(table).backdate([&](std::string_view key, cluster::RowStamp stamp, std::string_view value) {
    durable_.save(SharedTables::key_of(table, key), stamp, value);
  });
}

std::vector<std::string> JoinConflicts::compare() const {
  std::vector<std::string> replaced;
  std::vector<std::string> brought;
  bool overrides_files = false;
  for (const auto& item : before_) {
    Versions current;
    const auto note = [&](std::string_view key, cluster::RowStamp stamp, std::string_view value) {
      if (item.second.contains(key)) current.emplace(key, Version{stamp, hash_bytes(value)});
    };
    tables_.rows_of(item.first).for_each(cluster::BucketSet().set(), note);
    std::vector<std::string_view> lost;
    std::vector<std::string_view> kept;
    for (const auto& [key, former] : item.second) {
      if (current[key].value_hash != former.value_hash) lost.push_back(key);
      if (current[key].stamp == former.stamp) kept.push_back(key);
    }
    if (item.first == SharedTable::administrators && !kept.empty()) overrides_files = true;
    if (!lost.empty()) replaced.push_back(describe_access_entries(item.first, lost));
    if (!kept.empty()) brought.push_back(describe_access_entries(item.first, kept));
  }
  std::vector<std::string> lines;
  if (!replaced.empty())
    lines.push_back(fmt::format("the cluster has replaced or deleted entries of this node: {}",
                                fmt::join(replaced, "; ")));
  if (!brought.empty())
    lines.push_back(
        fmt::format("entries of this node now apply to the whole cluster: {}", fmt::join(brought, "; ")));
  if (overrides_files)
    lines.emplace_back(
        "a dashboard password of this node overrides the members' dashboard.default_user.password if it is "
        "that user's: see `admins passwd`");
  return lines;
}

void JoinConflicts::tick(Now) {
  if (before_.empty() || cluster_.available_peers().empty() || !cluster_.is_in_sync()) return;
  warnings_ = compare();
  before_.clear();
  for (const std::string& warning : warnings_) log_.warning("After the join, {}", warning);
}

}  // namespace meshmq::node
