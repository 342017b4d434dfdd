#include "node/access/password_checks.hpp"

#include <algorithm>
#include <utility>

#include "base/fair_slots.hpp"
#include "front/peer_address.hpp"

namespace meshmq::node {

std::string share_of_address(std::string_view address) {
  const auto raw = front::parse_address(address);
  return raw ? std::string(share_of(*raw)) : std::string();
}

void PasswordChecks::submit(AuthQuestionId id, const AuthQuestion& question, Action start, Action refuse) {
  const PasswordQueue::Job job{PasswordCheckId(id.value), share_of_address(question.address),
                               question.username.empty() ? question.client_id : question.username};
  checks_[id] = {job, std::move(start), std::move(refuse)};
  waiting_.add(job);
  start_next();
  if (checks_.size() <= config_.auth_pending_max) return;
  if (const auto dropped = waiting_.drop_one(job.from))
    refusals_.push_back(std::move(checks_.extract(AuthQuestionId(dropped->value)).mapped().refuse));
}

void PasswordChecks::cancel(AuthQuestionId id) {
  checks_.erase(id);
  waiting_.remove(PasswordCheckId(id.value));
}

void PasswordChecks::finished(AuthQuestionId id, bool fits) {
  if (running_.erase(id) == 0) return;
  if (const auto check = checks_.extract(id))
    waiting_.remember(check.mapped().job.from, check.mapped().job.name, fits);
  start_next();
}

bool PasswordChecks::refuse_next() {
  if (refusals_.empty()) return false;
  const Action refuse = std::move(refusals_.front());
  refusals_.pop_front();
  refuse();
  return true;
}

void PasswordChecks::start_next() {
  const std::size_t at_once =
      std::min<std::size_t>(std::size_t{2} * config_.workers, config_.auth_pending_max);
  while (running_.size() < at_once) {
    const auto job = waiting_.next();
    if (!job) return;
    const AuthQuestionId id(job->id.value);
    running_.insert(id);
    std::exchange(checks_.at(id).start, nullptr)();
  }
}

}  // namespace meshmq::node
