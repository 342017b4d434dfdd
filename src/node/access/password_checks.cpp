#include "node/access/password_checks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/fair_slots.hpp"
#include "front/peer_address.hpp"
#include "sasl/digest.hpp"

namespace meshmq::node {

std::string share_of_address(std::string_view address) {
  const auto raw = front::parse_address(address);
  return raw ? std::string(share_of(*raw)) : std::string();
}

namespace {

/// A login that is queued this long is part of a storm.
constexpr Duration storm_wait = std::chrono::milliseconds(500);

/// A login with long credentials takes several places of auth.max_pending, which thus bounds the memory.
std::size_t places_of(const AuthQuestion& question) {
  constexpr std::size_t place_bytes = 2048;
  const std::size_t password_bytes = question.password ? question.password->size() : 0;
  return 1 + (question.client_id.size() + question.username.size() + password_bytes) / place_bytes;
}

}  // namespace

void PasswordChecks::submit(AuthQuestionId id, const AuthQuestion& question, std::string_view account,
                            Handlers handlers) {
  MESHMQ_ASSERT(!waiting_.contains(id) && !running_.contains(id), "each check has its own ID");
  MESHMQ_ASSERT(handlers.start && handlers.skip, "a check may end either way");
  const PasswordQueue::Job job{PasswordCheckId(id.value), share_of_address(question.address),
                               question.username.empty() ? question.client_id : question.username,
                               question.since};
  std::optional<LoginDigest> login;
  if (!account.empty()) {
    login = digest_of(job.name, account, question.password.value_or(""));
    if (is_verified(*login)) return skipped_.push_back(std::bind_front(handlers.skip, Skipped::verified));
    waiting_logins_.emplace(*login, id);
  }
  waiting_.emplace(id, Check{job, login, std::move(handlers), places_of(question)});
  places_ += places_of(question);
  queue_.add(job);
  start_next();
  while (places_ > config_.auth_pending_max) {
    const auto excess = queue_.drop_one(job.from);
    if (!excess) return;
    skip(AuthQuestionId(excess->value), Skipped::busy);
  }
}

bool PasswordChecks::abandon(AuthQuestionId id) {
  const auto found = running_.find(id);
  if (found == running_.end()) return waiting_.contains(id);
  Check& check = found->second;
  if (!std::exchange(check.abandoned, true) && check.started - check.job.since >= storm_wait) {
    client_timeout_ = now_ - check.job.since;
    client_timeout_expires_ = now_ + config_.auth_timeout / 2;
  }
  return false;
}

void PasswordChecks::cancel(AuthQuestionId id) {
  if (abandon(id)) {
    ++counters_.dropped;
    places_ -= take_waiting(id).places;
  } else if (const auto found = running_.find(id); found != running_.end()) {
    places_ -= std::exchange(found->second.places, 0);
  }
}

void PasswordChecks::finished(AuthQuestionId id, bool fits) {
  const auto ended = running_.extract(id);
  if (!ended) return;
  const Check& check = ended.mapped();
  ++(fits ? counters_.matched : counters_.mismatched);
  places_ -= check.places;
  // An average, because one stalled thread must not make can_finish() reject all older logins.
  check_time_ = (7 * check_time_ + (now_ - check.started)) / 8;
  queue_.remember(check.job.from, check.job.name, fits);
  if (fits && check.login) remember_match(check);
  start_next();
}

void PasswordChecks::tick() {
  expire_logins();
  if (running_.empty()) check_time_ = {};
  // A check that several clients share is never cancelled while new ones keep joining it, so it ends here.
  while (!waiting_.empty() && now_ - waiting_.begin()->second.job.since >= config_.auth_timeout)
    skip(waiting_.begin()->first, Skipped::busy);
  run_background();
}

// ---------------------------------------------------------------- verified logins

LoginDigest PasswordChecks::digest_of(std::string_view name, std::string_view account,
                                      std::string_view password) const {
  // As in BackendGate, the digest never leaves the process, and needs no HMAC.
  const std::string text =
      fmt::format("{} {}:{}{}:{}{}", secret_, name.size(), name, account.size(), account, password);
  LoginDigest digest{};
  sasl::hash(sasl::Digest::sha256, text).copy(digest.data(), digest.size());
  return digest;
}

bool PasswordChecks::is_verified(const LoginDigest& login) {
  expire_logins();
  const bool cached = cache_.contains(login);
  if (!cached && !for_retries_.contains(login)) return false;
  ++(cached ? counters_.cache_hits : counters_.reused);
  return true;
}

void PasswordChecks::remember_match(const Check& check) {
  const LoginDigest& login = *check.login;
  const auto add_to = [&](VerifiedLogins& logins) {
    if (!logins.add(login, now_, config_.login_cache.entries_max)) ++counters_.cache_full;
  };
  if (config_.login_cache.ttl > Duration(0)) add_to(cache_);
  // In a storm, a client may also leave unnoticed, or be refused because its session is failing over.
  if (check.abandoned || check.started - check.job.since >= storm_wait) add_to(for_retries_);
  // Older logins are admitted first, or an attempt that its client has given up would take over the retry.
  const auto own = std::pair(login, AuthQuestionId(check.job.id.value));
  auto older = waiting_logins_.lower_bound({login, AuthQuestionId()});
  while (older != waiting_logins_.end() && *older < own) skip((older++)->second, Skipped::verified);
  while (report_skipped()) continue;
  auto same = waiting_logins_.lower_bound(own);
  while (same != waiting_logins_.end() && same->first == login) skip((same++)->second, Skipped::verified);
}

void PasswordChecks::expire_logins() {
  cache_.trim(now_ - config_.login_cache.ttl, config_.login_cache.entries_max);
  for_retries_.trim(now_ - retry_lifetime, config_.login_cache.entries_max);
}

// ---------------------------------------------------------------- scheduling

PasswordChecks::Check PasswordChecks::take_waiting(AuthQuestionId id) {
  MESHMQ_ASSERT(waiting_.contains(id), "the queue lists only waiting checks");
  Check check = std::move(waiting_.extract(id).mapped());
  queue_.remove(check.job.id);
  if (check.login) waiting_logins_.erase({*check.login, id});
  return check;
}

void PasswordChecks::skip(AuthQuestionId id, Skipped why) {
  ++(why == Skipped::busy ? counters_.refused : counters_.reused);
  const Check check = take_waiting(id);
  places_ -= check.places;
  skipped_.push_back(std::bind_front(check.handlers.skip, why));
}

bool PasswordChecks::report_skipped() {
  if (skipped_.empty()) return false;
  const Action report = std::move(skipped_.front());
  skipped_.pop_front();
  report();
  return true;
}

/// Logins that began at this time or later have at least half of their timeout left.
TimePoint PasswordChecks::cutoff() const {
  const Duration own = config_.auth_timeout;
  return now_ - (now_ < client_timeout_expires_ ? std::min(own, client_timeout_) : own) / 2;
}

/// Whether the check would end within auth.timeout. The estimate is capped, so that new logins still start
/// after one very slow hash.
bool PasswordChecks::can_finish(const PasswordQueue::Job& job) const {
  return now_ - job.since + std::min(check_time_, config_.auth_timeout / 2) < config_.auth_timeout;
}

void PasswordChecks::start_next() {
  const std::size_t at_once =
      std::min<std::size_t>(std::size_t{2} * config_.workers, config_.auth_pending_max);
  while (running_.size() < at_once) {
    const auto job = queue_.next(cutoff());
    if (!job) return run_background();
    if (!can_finish(*job)) continue;
    const AuthQuestionId id(job->id.value);
    Check& check = running_[id] = take_waiting(id);
    check.started = now_;
    std::exchange(check.handlers, {}).start();
  }
}

void PasswordChecks::after_logins(Action action) {
  background_.push_back(std::move(action));
  start_next();
}

void PasswordChecks::run_background() {
  if (background_.empty()) return;
  const Action action = std::move(background_.front());
  background_.pop_front();
  action();
}

}  // namespace meshmq::node
