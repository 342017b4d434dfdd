#include "node/access/password_queue.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace meshmq::node {

namespace {

/// The oldest element from `cutoff` on, or else the newest.
auto first_from(const auto& by_position, TimePoint cutoff) {
  const auto found = by_position.lower_bound({cutoff, 0});
  return found == by_position.end() ? std::prev(found) : found;
}

}  // namespace

// ---------------------------------------------------------------- one queue

void PasswordQueue::Line::add(Job job) {
  last_turn_.first = std::max(last_turn_.first, job.since);
  Address& address = addresses_[job.from];
  // An address with many clients never runs out of jobs, and would stay behind the cutoff.
  if (address.jobs.empty() || address.turn.first < cutoff_) move_to_back(job.from);
  address.jobs.emplace(job.since, job.id.value);
  shares_.add(job.from);
  const PasswordCheckId id = job.id;
  jobs_.emplace(id, std::move(job));
}

void PasswordQueue::Line::move_to_back(const std::string& from) {
  ++last_turn_.second;
  Turns& turns = turns_of(from);
  turns.erase(std::exchange(addresses_.at(from).turn, last_turn_));
  turns.emplace(last_turn_, from);
}

PasswordQueue::Job PasswordQueue::Line::take(PasswordCheckId id) {
  Job job = std::move(jobs_.extract(id).mapped());
  shares_.remove(job.from);
  Address& address = addresses_.at(job.from);
  address.jobs.erase({job.since, id.value});
  if (address.jobs.empty()) {
    turns_of(job.from).erase(address.turn);
    addresses_.erase(job.from);
  }
  return job;
}

std::optional<PasswordQueue::Job> PasswordQueue::Line::next(TimePoint cutoff) {
  cutoff_ = cutoff;
  if (this_round_.empty() || served_.size() == round_turns_max) {
    this_round_.merge(next_round_);
    served_.clear();
  }
  if (jobs_.empty()) return std::nullopt;
  const std::string from = std::move(this_round_.extract(first_from(this_round_, cutoff)).mapped());
  served_.insert(from);
  move_to_back(from);
  return take(PasswordCheckId(first_from(addresses_.at(from).jobs, cutoff)->second));
}

std::optional<PasswordCheckId> PasswordQueue::Line::drop_one(const std::string& newcomer) {
  const std::string* greatest = shares_.greatest();
  if (greatest == nullptr) return std::nullopt;
  const bool own = shares_.of(newcomer) == shares_.of(*greatest);
  return take(PasswordCheckId(addresses_.at(own ? newcomer : *greatest).jobs.rbegin()->second)).id;
}

void PasswordQueue::Line::remove(PasswordCheckId id) {
  if (jobs_.contains(id)) take(id);
}

// ---------------------------------------------------------------- both queues

void PasswordQueue::add(Job job) {
  lines_[is_known(key_of(job.from, job.name)) ? 0 : 1].add(std::move(job));
}

std::optional<PasswordQueue::Job> PasswordQueue::next(TimePoint cutoff) {
  const std::size_t first = ++turn_ % 4 == 0 ? 1 : 0;
  auto job = lines_[first].next(cutoff);
  return job ? std::move(job) : lines_[1 - first].next(cutoff);
}

std::optional<PasswordCheckId> PasswordQueue::drop_one(const std::string& newcomer) {
  const auto id = lines_[1].drop_one(newcomer);
  return id ? id : lines_[0].drop_one(newcomer);
}

void PasswordQueue::remove(PasswordCheckId id) {
  for (Line& line : lines_) line.remove(id);
}

void PasswordQueue::remember(const std::string& from, const std::string& name, bool right) {
  const std::string key = key_of(from, name);
  if (!right) {
    recent_.erase(key);
    older_.erase(key);
    return;
  }
  if (recent_.size() >= known_max / 2) older_ = std::exchange(recent_, {});
  recent_.insert(key);
}

}  // namespace meshmq::node
