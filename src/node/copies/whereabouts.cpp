// Where the cluster's durable sessions are, as the workers' LateMessages need to know it.

#include "node/copies/session_copies.hpp"

namespace meshmq::node {

Whereabouts SessionCopies::whereabouts(Now now) {
  Whereabouts found{.any_durable = census_.any_durable(), .keepers = feeds_.keepers()};
  found.unsure = found.unheard = cuts_.unheard();
  for (const auto& [node, record] : context_.cluster.membership().records())
    context_.cluster.running(node) ? locate_running(node, found, now) : locate_absent(node, found);
  for (const auto& [keeper, report] : census_.reports()) {
    for (const CopyInfo& copy : report.copies) {
      if (copy.state >= CopyInfo::State::waking) found.complete = false;
      if (copy.state == CopyInfo::State::routed) found.woken.push_back(copy.home);
      // A node may be removed right after its crash, and its routes go before the workers hear of that.
      const bool is_lost = !context_.cluster.running(copy.home) && !context_.cluster.said_goodbye(copy.home);
      if (is_lost && absences_.age_of(copy.home, now) < std::chrono::seconds(1))
        found.unsure.push_back(copy.home);
    }
  }
  found.complete = found.complete && found.missing.empty();
  return found;
}

void SessionCopies::locate_running(const std::string& node, Whereabouts& found, Now now) {
  const bool is_self = node == context_.config.name;
  if (!is_self && !context_.knows_copies(node)) return;
  if (!is_self) found.audience.push_back(*context_.cluster.slot_of(node));
  const copy_wire::Report* report = census_.report_of(node);
  if (report != nullptr && report->settled && !census_.is_contested(node) &&
      (is_self || context_.cluster.replicator().in_sync_with(node)))
    return;
  found.missing.push_back(node);
  // Every message is written for a node that is unsure, so that must not last.
  if (absences_.age_of(node, now) < 2 * context_.config.start_wait) found.unsure.push_back(node);
}

void SessionCopies::locate_absent(const std::string& node, Whereabouts& found) const {
  const bool has_copy = census_.any_copy([&](const CopyInfo& copy) { return copy.home == node; });
  const bool is_member = context_.cluster.membership().is_member(node);
  if (!has_copy && !is_member) return;
  const bool woken = !has_copy && census_.has_woken(node) && !context_.cluster.seen_by_others(node);
  (woken ? found.woken : found.missing).push_back(node);
  // Routes go with a node's membership, and those of a node that came back with less were never whole.
  const bool had_less = census_.any_copy([&](const CopyInfo& copy) {
    return copy.home == node && copy.included_by != absences_.incarnation_of(node);
  });
  if (!is_member || had_less) found.unsure.push_back(node);
}

}  // namespace meshmq::node
