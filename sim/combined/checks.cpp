// What must hold when the cluster of the combined mode has come to rest.

#include <fmt/format.h>

#include <algorithm>

#include "broker/broker.hpp"
#include "broker/journal/journal_rows.hpp"
#include "node/retained_and_delayed.hpp"
#include "sim/combined/combined.hpp"

namespace meshmq::sim {

using broker::RowKind;

void Combined::add_counted(Process& process, CountedLosses& sum) {
  for (std::size_t i = 0; i < process.workers(); ++i) {
    const broker::Metrics& metrics = process.worker(i).broker().metrics();
    sum.ids_dropped += metrics.session_dedup_overflow;
    sum.refused += metrics.packets_publish_dropped;
    sum.evicted += metrics.messages_evicted_acknowledged;
    sum.expired += metrics.messages_dropped_expired + metrics.delivery_dropped_expired;
  }
}

CountedLosses Combined::counted() const {
  CountedLosses sum = counted_;
  for (const auto& [node, process] : processes_) add_counted(*process, sum);
  return sum;
}

/// Not if its subscriber was connected to a healthy cluster all that time.
bool Combined::may_expire(const Ledger::Entry& entry, Ledger::Subscriptions subscription) const {
  const Micros lifetime = entry.publication.expiry_s * 1_s;
  const Span waiting{entry.published_at - latency_max, entry.acknowledged_at + lifetime};
  if (plan_.clocks || entry.publication.delay_s != 0 || history_.any(Outage::any, waiting)) return true;
  if ((subscription & (sink_ | bridge_ | queue_ | faulty_sink_)) != 0) return true;
  const auto covers = [&](Span online) {
    return online.contains(waiting.begin) && online.contains(waiting.end);
  };
  return std::ranges::any_of(clients_, [&](const Client& client) {
    return ((client.subscription | client.second.subscription) & subscription) != 0 &&
           std::ranges::none_of(client.online, covers);
  });
}

void Combined::check_clients(Violations& found) {
  // Other nodes hold the wills of a crashed node in memory only, and may crash too before they publish them.
  for (const Client& client : clients_) {
    if (client.device->settings.will && client.will_at_risk) ledger_.forgive(*client.device->settings.will);
  }
  outcome_.promises = ledger_.check(counted(), std::bind_front(&Combined::may_expire, this), found);
  for (const Client& client : clients_) {
    if (client.gone) continue;
    const Device& device = *client.device;
    if (!device.ready() || device.in_flight() != 0) found.push_back(device.id() + " is never answered");
    if (device.unreleased() != 0) found.push_back(device.id() + " holds a packet id for ever");
  }
}

/// The PUBACK of a retained message waits for the disk of its publisher's node only.
void Combined::check_retained(Violations& found) {
  std::set<std::string> topics;
  std::set<std::string> expiring;
  for (const Ledger::Entry& entry : ledger_.entries()) {
    const Publication& publication = entry.publication;
    if (publication.retain && entry.acknowledged_at >= 0 && entry.published_at > disk_lost_at_)
      topics.insert(publication.topic);
    if (publication.retain && publication.expiry_s != mqtt::no_message_expiry)
      expiring.insert(publication.topic);
  }
  for (const auto& [node, process] : processes_) {
    if (process->control().stats().delayed != 0) found.push_back(node + " still has delayed messages");
    for (const std::string& topic : topics) {
      if (!expiring.contains(topic) && process->control().messages().retained(topic).empty())
        found.push_back(fmt::format("{} has no retained message for {}", node, topic));
    }
  }
}

void Combined::check_disks(bool with_ids, Violations& found) {
  std::map<RowKind, std::size_t> rows;
  for (const std::string& node : names_) {
    for (const auto& [key, value] : disk(node).rows()) {
      if (key.first == node::StoreArea::journal) ++rows[static_cast<RowKind>(key.second[0])];
    }
    if (find(node)->control().stats().session_store_bytes != 0)
      found.push_back(node + " counts bytes of messages");
  }
  const auto persistent = std::ranges::count(plan_.clients, ClientPlan::Role::persistent, &ClientPlan::role);
  if (rows[RowKind::head] < static_cast<std::size_t>(persistent))
    found.emplace_back("a session is not on disk");
  const std::size_t lanes = (plan_.sink ? 2 : 0) + (plan_.bridge ? 1 : 0) + (plan_.mistakes ? 3 : 0);
  for (const auto& [kind, count] : rows) {
    if (kind >= RowKind::position || (kind == RowKind::dedup && !with_ids)) continue;
    const std::size_t of_clients =
        clients_.size() * (plan_.resubscribing && kind == RowKind::subscription ? 2 : 1);
    // A queue has two lanes with three subscriptions.
    if (count > (kind <= RowKind::window ? of_clients + lanes + 3 * plan_.config.queues.size() : 0))
      found.push_back(fmt::format("{} rows of kind {} are on the disks", count, static_cast<int>(kind)));
  }
}

/// Each row of a journal is in as many replicas as there can be, and no other row is in any.
void Combined::check_replicas(Violations& found) {
  const auto wanted = static_cast<int>(std::min(plan_.config.session_copies, names_.size() - 1));
  std::map<std::pair<std::string_view, std::string_view>, int> missing;
  for (const std::string& node : names_) {
    for (const auto& [place, value] : disk(node).rows()) {
      const std::string_view key = place.second;
      if (place.first == node::StoreArea::replicas) --missing[{key.substr(sizeof(std::uint64_t)), value}];
      if (place.first == node::StoreArea::journal && static_cast<RowKind>(key[0]) < RowKind::position)
        missing[{key, value}] += wanted;
    }
  }
  if (std::ranges::any_of(missing, [](const auto& row) { return row.second != 0; }))
    found.emplace_back("replicas differ from their journals");
}

}  // namespace meshmq::sim
