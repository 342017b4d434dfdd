#include "node/access/password_queue.hpp"

#include <algorithm>
#include <utility>

namespace meshmq::node {

// ---------------------------------------------------------------- one queue

void PasswordQueue::Line::add(Job job) {
  std::deque<Job>& own = jobs_[job.from];
  if (own.empty()) turns_.push_back(job.from);
  shares_.add(job.from);
  ++size_;
  own.push_back(std::move(job));
}

/// Call after a job of this address has been removed.
void PasswordQueue::Line::took(const std::string& from) {
  shares_.remove(from);
  --size_;
  if (!jobs_.at(from).empty()) return;
  jobs_.erase(from);
  std::erase(turns_, std::string(from));
}

std::optional<PasswordQueue::Job> PasswordQueue::Line::next() {
  if (turns_.empty()) return std::nullopt;
  const std::string from = turns_.front();
  std::deque<Job>& own = jobs_.at(from);
  Job job = std::move(own.front());
  own.pop_front();
  turns_.pop_front();
  if (!own.empty()) turns_.push_back(from);
  took(from);
  return job;
}

std::optional<PasswordCheckId> PasswordQueue::Line::drop_one(const std::string& newcomer) {
  const std::string* greatest = shares_.greatest();
  if (greatest == nullptr) return std::nullopt;
  const bool own = shares_.of(newcomer) == shares_.of(*greatest);
  const std::string from = own ? newcomer : *greatest;
  std::deque<Job>& jobs = jobs_.at(from);
  const PasswordCheckId id = jobs.back().id;
  jobs.pop_back();
  took(from);
  return id;
}

void PasswordQueue::Line::remove(PasswordCheckId id) {
  for (auto& [from, jobs] : jobs_) {
    const auto found = std::find_if(jobs.begin(), jobs.end(), [id](const Job& job) { return job.id == id; });
    if (found == jobs.end()) continue;
    jobs.erase(found);
    return took(std::string(from));
  }
}

// ---------------------------------------------------------------- both queues

void PasswordQueue::add(Job job) {
  lines_[is_known(key_of(job.from, job.name)) ? 0 : 1].add(std::move(job));
}

std::optional<PasswordQueue::Job> PasswordQueue::next() {
  const std::size_t first = ++turn_ % 4 == 0 ? 1 : 0;
  auto job = lines_[first].next();
  return job ? std::move(job) : lines_[1 - first].next();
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
