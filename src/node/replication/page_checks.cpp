#include "node/replication/page_checks.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"

namespace meshmq::node {

void PageChecks::begin(const std::string& primary, replica_wire::Sums sums, std::string prefix, Now now) {
  const std::uint64_t page = sums.page;
  checks_.try_emplace(page, Check{primary, std::move(sums), std::move(prefix), now.mono + lifetime,
                                  context_.journal.writer().last()});
}

void PageChecks::note_change(ReplicaId replica, const std::string& key) {
  for (auto& [page, check] : checks_) {
    if (check.sums.replica == replica && check.sums.from <= key && key < check.sums.to)
      check.changed.insert(key);
  }
}

void PageChecks::advance(Now now) {
  std::erase_if(checks_, [&](const auto& item) { return item.second.ends_at <= now.mono; });
  for (auto& [page, check] : checks_) {
    if (check.after_change > context_.journal.writer().durable()) continue;
    check.after_change = UINT64_MAX;
    read(check, check.prefix + check.sums.from);
  }
}

void PageChecks::read(const Check& check, const std::string& from) {
  const auto has_come = [this, number = check.sums.page](const StorePage& page, Now) {
    if (const auto it = checks_.find(number); it != checks_.end()) compare(it->second, page);
  };
  // The primary rebuilds a replica that differs.
  const auto on_damage = [this, number = check.sums.page](Now) {
    const auto failed = checks_.extract(number);
    if (!failed) return;
    const std::uint64_t rows = std::max<std::uint64_t>(failed.mapped().sums.rows.size(), 1);
    context_.send(failed.mapped().primary, replica_wire::Unequal{number, rows});
  };
  context_.journal.reads().read({StoreArea::replicas, from, check.prefix + check.sums.to}, has_come,
                                on_damage);
}

void PageChecks::compare(Check& check, const StorePage& page) {
  for (const StoreChange& row : page.rows) {
    std::string key = row.key.substr(check.prefix.size());
    const auto sum = check.sums.rows.extract(key);
    if (!sum || sum.mapped() != hash_bytes(row.value.value_or(""))) check.unequal.insert(std::move(key));
  }
  if (page.more) return read(check, page.next_key());
  for (const auto& [missing, sum] : check.sums.rows) check.unequal.insert(missing);
  for (const std::string& key : check.changed) check.unequal.erase(key);
  const replica_wire::Unequal answer{check.sums.page, check.unequal.size()};
  context_.send(check.primary, answer);
  checks_.erase(answer.page);
}

}  // namespace meshmq::node
