#include "node/replication/replica_comparisons.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"

namespace meshmq::node {

using replica_wire::Finding;

void ReplicaComparisons::begin(const replica_wire::Verify& question, Answer answer, Now now) {
  comparisons_.push_back({std::move(answer), {question.id}, now.mono + time_max});
  advance(now);
}

void ReplicaComparisons::advance(Now now) {
  for (auto it = comparisons_.begin(); it != comparisons_.end();) {
    if (it->has_node) follow_stream(*it, now);
    while (!it->has_node && choose_node(*it, now)) follow_stream(*it, now);
    if (it->has_node) {
      ++it;
      continue;
    }
    it->found.done = true;
    it->answer(it->found, now);
    it = comparisons_.erase(it);
  }
}

bool ReplicaComparisons::choose_node(Comparison& comparison, Now now) {
  std::vector<Finding>& findings = comparison.found.findings;
  for (const std::string& node : streams_.chosen()) {
    if (std::ranges::count(findings, node, &Finding::replica_node) != 0) continue;
    findings.push_back({node});
    comparison.has_node = true;
    comparison.deadline = now.mono + page_wait;
    return true;
  }
  return false;
}

/// A replica may be completed, replaced or released during the comparison.
void ReplicaComparisons::follow_stream(Comparison& comparison, Now now) {
  Finding& finding = comparison.found.findings.back();
  if (const ReplicaId replica = streams_.complete_replica(finding.replica_node);
      std::exchange(comparison.replica, replica) != replica) {
    finding.rows = finding.unequal = comparison.page = 0;
    if (replica != 0) read_page(comparison, {});
  }
  const bool overdue = comparison.deadline <= now.mono;
  if (!overdue && now.mono < comparison.ends_at) return;
  const bool silent = overdue && comparison.replica != 0 && comparison.sums_sent;
  finish_node(comparison, silent ? Finding::Outcome::silent : Finding::Outcome::incomplete, now);
}

ReplicaComparisons::Comparison* ReplicaComparisons::waiting_for(std::uint64_t page) {
  const auto it = std::ranges::find(comparisons_, page, &Comparison::page);
  return page == 0 || it == comparisons_.end() ? nullptr : &*it;
}

void ReplicaComparisons::read_page(Comparison& comparison, const std::string& from) {
  constexpr std::size_t page_bytes = 128 * 1024;
  comparison.page = context_.random.next();
  comparison.sums_sent = false;
  const auto has_come = [this, number = comparison.page, from](const StorePage& page, Now) {
    if (Comparison* waiting = waiting_for(number)) send_sums(*waiting, from, page);
  };
  context_.journal.reads().read(
      {.from = from, .to = ReplicationStreams::end_of_replicated(), .bytes_max = page_bytes}, has_come);
}

void ReplicaComparisons::send_sums(Comparison& comparison, const std::string& from, const StorePage& page) {
  // A failed batch may be on the disk, but is in no replica.
  if (context_.journal.writer().failing()) return;
  Finding& finding = comparison.found.findings.back();
  finding.rows += page.rows.size();
  comparison.next_key = page.more ? page.next_key() : std::string();
  replica_wire::Sums sums{comparison.replica, comparison.page, from,
                          page.more ? comparison.next_key : ReplicationStreams::end_of_replicated()};
  for (const StoreChange& row : page.rows) sums.rows.emplace(row.key, hash_bytes(row.value.value_or("")));
  streams_.send_behind_rows(finding.replica_node, sums);
  comparison.sums_sent = true;
}

void ReplicaComparisons::handle(const std::string& replica_node, const replica_wire::Unequal& f, Now now) {
  Comparison* comparison = waiting_for(f.page);
  if (comparison == nullptr || comparison->replica != streams_.complete_replica(replica_node)) return;
  Finding& finding = comparison->found.findings.back();
  finding.unequal += f.rows;
  if (comparison->next_key.empty()) return finish_node(*comparison, Finding::Outcome::compared, now);
  comparison->deadline = now.mono + page_wait;
  comparison->answer({comparison->found.id}, now);
  read_page(*comparison, comparison->next_key);
}

void ReplicaComparisons::finish_node(Comparison& comparison, Finding::Outcome outcome, Now now) {
  Finding& finding = comparison.found.findings.back();
  finding.outcome = finding.unequal != 0 ? Finding::Outcome::compared : outcome;
  comparison.has_node = false;
  comparison.replica = comparison.page = 0;
  comparison.answer({comparison.found.id}, now);
  if (finding.unequal == 0) return;
  context_.log.warning("The replica of this node's sessions on {} differs in {} rows; resynchronizing it",
                       finding.replica_node, finding.unequal);
  streams_.release(finding.replica_node, now);
}

}  // namespace meshmq::node
