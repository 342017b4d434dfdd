#include "node/shared/group_hints.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/bytes.hpp"
#include "base/hash.hpp"

namespace meshmq::node {

namespace {

/// The prefix of an unmatched hint's name; the hashes of the groups that were served follow.
constexpr std::string_view unmatched_prefix = "$*";
/// The name has a 16-bit length. Further groups may get the message twice after a crash.
constexpr std::size_t served_max = 8000;

template <class Visit>
void for_each_group_name(const cluster::RouteMatch& match, Visit&& visit) {
  for (std::size_t i = 0; i < match.group_count(); ++i) visit(match.group(i).name);
  for (const std::string& name : match.away_groups) visit(name);
}

std::string unmatched_name(const std::vector<std::uint64_t>& served) {
  std::string name(unmatched_prefix);
  for (std::size_t i = 0; i < std::min(served.size(), served_max); ++i) ByteWriter(name).u64(served[i]);
  return name;
}

}  // namespace

GroupHints::Hint GroupHints::create(std::string_view name, const mqtt::MessagePtr& message, Now now) {
  bytes_ += message->footprint();
  if (!durable()) return {message, 0, now.mono};
  journal_->wait_for_original_commit();
  return {message,
          journal_->write(broker::RowKind::hint,
                          broker::hint_value({0, std::string(name), message, !replicated_})),
          now.mono};
}

void GroupHints::erase(const Hint& hint) {
  MESHMQ_ASSERT(bytes_ >= hint.message->footprint(), "a hint is erased once");
  bytes_ -= hint.message->footprint();
  if (hint.row != 0) journal_->erase(broker::RowKind::hint, hint.row);
}

void GroupHints::restore(const broker::JournalHint& row, Now now) {
  bytes_ += row.message->footprint();
  Hint hint{row.message, row.row != 0 ? row.row : journal_->write(broker::RowKind::hint, hint_value(row)),
            now.mono};
  if (!row.node.starts_with(unmatched_prefix)) return wait(row.node, std::move(hint));
  Unmatched& unmatched = unmatched_.emplace_back(Unmatched{std::move(hint), {}});
  for (ByteReader r(std::string_view(row.node).substr(unmatched_prefix.size())); r.ok() && !r.at_end();)
    unmatched.served.push_back(r.u64());
}

void GroupHints::wait(std::string_view group, Hint hint) {
  auto it = waiting_.find(group);
  if (it == waiting_.end()) it = waiting_.try_emplace(std::string(group)).first;
  it->second.push_back(std::move(hint));
}

broker::Token GroupHints::begin_sending(std::string_view group, Hint hint) {
  sending_.try_emplace(++last_token_, group, std::move(hint));
  return last_token_;
}

void GroupHints::committed(broker::Token token) {
  if (const auto sent = sending_.extract(token)) erase(sent.mapped().second);
}

void GroupHints::failed(broker::Token token) {
  if (const auto sent = sending_.extract(token)) wait(sent.mapped().first, std::move(sent.mapped().second));
}

void GroupHints::add_unmatched(const mqtt::MessagePtr& message, const cluster::RouteMatch& match, Now now) {
  std::vector<std::uint64_t> served;
  for_each_group_name(match, [&](std::string_view group) { served.push_back(hash_bytes(group)); });
  const std::string name = unmatched_name(served);
  unmatched_.push_back({create(name, message, now), std::move(served)});
}

void GroupHints::match(Unmatched& unmatched, const cluster::RouteMatch& match, Now now) {
  for_each_group_name(match, [&](std::string_view group) {
    if (std::ranges::count(unmatched.served, hash_bytes(group)) != 0) return;
    unmatched.served.push_back(hash_bytes(group));
    wait(group, create(group, unmatched.hint.message, now));
  });
}

std::vector<broker::JournalHint> GroupHints::extract() {
  std::vector<broker::JournalHint> rows;
  for (const auto& [group, hints] : std::exchange(waiting_, {})) {
    for (const Hint& hint : hints) rows.push_back({hint.row, group, hint.message});
  }
  for (const auto& [hint, served] : std::exchange(unmatched_, {}))
    rows.push_back({hint.row, unmatched_name(served), hint.message});
  for (const broker::JournalHint& row : rows) bytes_ -= row.message->footprint();
  return rows;
}

void GroupHints::copy_sending_to(std::vector<broker::JournalHint>& hints) const {
  const std::map<broker::Token, std::pair<std::string, Hint>> in_order(sending_.begin(), sending_.end());
  for (const auto& [token, sent] : in_order) hints.push_back({0, sent.first, sent.second.message});
}

}  // namespace meshmq::node
