#include "cluster/members/verification.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace meshmq::cluster {

namespace {

std::string_view name_of(MemberStatus status) {
  switch (status) {
    case MemberStatus::removed:
      return "removed";
    case MemberStatus::member:
      return "a member";
    case MemberStatus::cleaned:
      return "removed by autoclean";
  }
  return "unknown";
}

/// Compares the nodes' replies. Rows that change during the check may be in flight, and are not a difference.
class Comparison {
 public:
  using Replies = std::map<std::string, wire::VerifyReply>;

  /// `before`: the replies of the previous round; empty in the first.
  Comparison(const Replies& replies, const Replies& before, VerifyReport& report)
      : replies_(replies),
        before_(before),
        report_(report),
        without_tombstones_(std::all_of(replies.begin(), replies.end(),
                                        [](const auto& item) { return item.second.rows.has_value(); })) {}

  /// Returns true if something differs but may still be in flight.
  bool run() {
    for (const auto& [node, reply] : replies_) {
      compare_members(node, reply);
      compare_shared(node, reply);
      for (const auto& [owner, state] : reply.owners) compare_owner(node, owner, state);
    }
    return !report_.differences.empty() || !report_.busy.empty();
  }
  /// The (replica, owner) pairs that must be fetched again.
  const std::vector<std::pair<std::string, std::string>>& damaged() const { return damaged_; }
  bool shared_tables_differ() const { return shared_differ_; }

 private:
  template <class... Values>
  void differ(fmt::format_string<Values...> text, Values&&... values) {
    report_.differences.push_back(fmt::format(text, std::forward<Values>(values)...));
  }
  using Sums = std::map<std::uint8_t, wire::TableSum>;
  /// Nodes drop tombstones at different times, but earlier versions include them in their sums.
  const Sums& sums_of(const wire::VerifyReply& reply) const {
    return without_tombstones_ && reply.rows ? *reply.rows : reply.shared;
  }
  wire::TableSum sum_at(const Replies& replies, const std::string& node, std::uint8_t table) const {
    const auto reply = replies.find(node);
    if (reply == replies.end()) return {};
    const Sums& sums = sums_of(reply->second);
    const auto sum = sums.find(table);
    return sum == sums.end() ? wire::TableSum() : sum->second;
  }
  bool stood_still(const std::string& node, std::uint8_t table) const {
    return before_.contains(node) && sum_at(before_, node, table) == sum_at(replies_, node, table);
  }
  /// Whether a lagging replica has advanced since the previous round.
  bool gets_on(const std::string& node, const std::string& owner, const wire::OwnerState& state) const {
    const auto reply = before_.find(node);
    if (reply == before_.end()) return true;
    const auto known = reply->second.owners.find(owner);
    return known == reply->second.owners.end() || known->second.seq != state.seq ||
           known->second.incarnation != state.incarnation;
  }

  void compare_members(const std::string& node, const wire::VerifyReply& reply) {
    const auto& [first, reference] = *replies_.begin();
    for (const auto& [name, record] : reference.records) {
      const auto theirs = reply.records.find(name);
      if (theirs != reply.records.end() && theirs->second == record) continue;
      differ("membership: {} is {} at {}, {} at {}", name, name_of(record.status), first,
             theirs == reply.records.end() ? "unknown" : name_of(theirs->second.status), node);
    }
    for (const auto& [name, record] : reply.records) {
      if (!reference.records.contains(name))
        differ("membership: {} is {} at {}, unknown at {}", name, name_of(record.status), node, first);
    }
  }

  void compare_shared(const std::string& node, const wire::VerifyReply& reply) {
    const auto& [first, reference] = *replies_.begin();
    if (node == first) {
      for (const auto& [table, sum] : sums_of(reply)) report_.shared_rows += sum.rows;
      return;
    }
    std::set<std::uint8_t> tables;
    for (const auto& [table, sum] : sums_of(reference)) tables.insert(table);
    for (const auto& [table, sum] : sums_of(reply)) tables.insert(table);
    for (const std::uint8_t table : tables) {
      const wire::TableSum a = sum_at(replies_, first, table);
      const wire::TableSum b = sum_at(replies_, node, table);
      if (a == b) continue;
      const std::string_view known = cluster::name_of(static_cast<SharedTable>(table));
      const std::string name = known.empty() ? fmt::format("shared table {}", table) : std::string(known);
      if (!stood_still(first, table) || !stood_still(node, table)) {
        report_.busy.push_back(fmt::format("{}: {} rows at {}, {} at {}, and still changing", name, a.rows,
                                           first, b.rows, node));
        continue;
      }
      shared_differ_ = true;
      differ("{}: {} rows at {}, {} at {}{}", name, a.rows, first, b.rows, node,
             a.rows == b.rows ? ", with different contents" : "");
    }
  }

  void compare_owner(const std::string& node, const std::string& owner, const wire::OwnerState& state) {
    if (node == owner) {
      for (const auto& [table, sum] : state.sums) report_.rows += sum.rows;
      return;
    }
    const auto origin = replies_.find(owner);
    if (origin == replies_.end()) return;
    const wire::OwnerState& truth = origin->second.owners.at(owner);
    if (state.incarnation != truth.incarnation || state.seq != truth.seq) {
      if (gets_on(node, owner, state)) {
        return report_.busy.push_back(fmt::format(
            "{} has replicated the rows of {} up to change {} of {}, and both are still advancing", node,
            owner, state.seq, truth.seq));
      }
      return differ("{} has replicated the rows of {} up to change {} of {}", node, owner, state.seq,
                    truth.seq);
    }
    bool damage = false;
    for (const auto table : {LogEntry::Table::routes, LogEntry::Table::clients, LogEntry::Table::groups}) {
      const wire::TableSum ours = wire::sum_of(state.sums, table);
      const wire::TableSum theirs = wire::sum_of(truth.sums, table);
      if (ours == theirs) continue;
      damage = true;
      differ("{} of {}: {} has {}, {} has {}{}", cluster::name_of(table), owner, node, ours.rows, owner,
             theirs.rows, ours.rows == theirs.rows ? ", with different contents" : "");
    }
    if (damage) damaged_.emplace_back(node, owner);
  }

  const Replies& replies_;
  const Replies& before_;
  VerifyReport& report_;
  const bool without_tombstones_;
  std::vector<std::pair<std::string, std::string>> damaged_;
  bool shared_differ_ = false;
};

}  // namespace

void Verification::verify(OperationId operation, Now now) {
  running_.push_back({.operation = operation, .id = ++last_id_});
  ask(running_.back(), now);
  if (running_.back().replies.size() == running_.back().asked.size()) compare(running_.back(), now);
}

void Verification::ask(Running& running, Now now) {
  running.asked = world_.running_nodes();
  running.before = std::exchange(running.replies, {});
  running.again.reset();
  running.deadline = now.mono + answer_wait;
  world_.broadcast(wire::VerifyRequest{running.id});
  if (auto reply = count(world_.settings.self, running.id))
    running.replies[world_.settings.self] = *std::move(reply);
}

std::optional<wire::VerifyReply> Verification::count(const std::string& node, std::uint64_t id) {
  ++recounts_;
  Recount recount(world_);
  auto reply = recount.advance();
  if (reply) {
    reply->id = id;
  } else {
    requests_.push_back({node, id, std::move(recount)});
  }
  return reply;
}

bool Verification::end_of_turn(Now now) {
  if (requests_.empty()) return false;
  auto reply = requests_.front().recount.advance();
  if (!reply) return true;
  const std::string node = std::move(requests_.front().node);
  reply->id = requests_.front().id;
  requests_.pop_front();
  if (node == world_.settings.self) {
    handle(node, *reply, now);
  } else if (world_.running(node)) {
    world_.send(node, *reply);
  }
  return !requests_.empty();
}

void Verification::handle(const std::string& node, const wire::VerifyRequest& frame) {
  if (!world_.running(node)) return;
  if (const auto reply = count(node, frame.id)) world_.send(node, *reply);
}

void Verification::handle(const std::string& node, const wire::VerifyReply& frame, Now now) {
  for (Running& running : running_) {
    if (running.id != frame.id || running.again || !running.asked.contains(node)) continue;
    running.replies[node] = frame;
    if (running.replies.size() == running.asked.size()) compare(running, now);
    return;  // compare() may have ended it
  }
}

void Verification::compare(Running& running, Now now) {
  VerifyReport report;
  Comparison comparison(running.replies, running.before, report);
  if (comparison.run() && --running.tries_left > 0) {
    running.again = now.mono + pause;
    return;
  }
  for (const auto& [replica, owner] : comparison.damaged()) {
    if (replica == world_.settings.self) {
      world_.replicator.fetch_anew(owner);
    } else {
      world_.send(replica, wire::Resync{owner});
    }
  }
  if (comparison.shared_tables_differ()) {
    world_.broadcast(wire::Resync{});
    world_.shared_sync.compare_anew();
  }
  for (const std::string& node : running.asked) {
    if (world_.clocks.is_apart_from(node)) report.clocks.push_back(node);
    (running.replies.contains(node) ? report.nodes : report.silent).push_back(node);
  }
  const OperationId operation = running.operation;
  std::erase_if(running_, [&](const Running& item) { return item.operation == operation; });
  world_.ports.verified(operation, report);
}

void Verification::handle(const std::string& node, const wire::Resync& frame) {
  if (frame.owner.empty()) {
    world_.log.error("{} found that shared tables differ: resynchronizing them with all nodes", node);
    return world_.shared_sync.compare_anew();
  }
  world_.log.error("{} found that this node's replica of the rows of {} differs: fetching a snapshot", node,
                   frame.owner);
  world_.replicator.fetch_anew(frame.owner);
}

void Verification::tick(Now now) {
  // compare() may end a verification, which invalidates positions but not ids.
  std::vector<std::uint64_t> ids;
  for (const Running& running : running_) ids.push_back(running.id);
  for (const std::uint64_t id : ids) {
    const auto it = std::find_if(running_.begin(), running_.end(),
                                 [id](const Running& running) { return running.id == id; });
    if (it->again) {
      if (*it->again <= now.mono) ask(*it, now);
    } else if (!it->replies.contains(world_.settings.self)) {
      it->deadline = now.mono + answer_wait;  // the others have as many rows to count
    } else if (it->deadline <= now.mono || it->asked.size() == 1) {
      compare(*it, now);
    }
  }
}

}  // namespace meshmq::cluster
