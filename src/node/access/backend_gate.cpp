#include "node/access/backend_gate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "node/access/auth_placeholders.hpp"
#include "node/access/password_checks.hpp"
#include "sasl/digest.hpp"

namespace meshmq::node {

using About = AuthQuestion::About;
using Decision = AuthAnswer::Decision;

namespace {

const std::string& user_asked_about(const AuthQuestion& question) {
  return question.username.empty() ? question.client_id : question.username;
}

}  // namespace

std::optional<AuthAnswer> BackendGate::ask(AuthQuestionId id, const AuthQuestion& question) {
  if (traits_.is_local) return ask_local(id, question);
  if (traits_.needs_password && question.about == About::connect && !question.password)
    return AuthAnswer::deny(mqtt::ReasonCode::bad_user_name_or_password, "no password provided");
  const auto key = key_of(question);
  if (!key) return AuthAnswer::unknown("the client lacks a value that the query requires");
  const AuthAnswer* kept = cache_.find(*key, context_.now.mono);
  if (kept != nullptr && !question.uncached) {
    ++stats_.cache_hits;
    return *kept;
  }
  const auto [entry, is_new] = query_by_key_.try_emplace(*key, AuthQuestionId(++context_.last_id));
  const AuthQuestionId query = entry->second;
  query_by_asker_[id] = query;
  if (!is_new) {
    ++stats_.coalesced;
    queries_.at(query).askers.insert(id);
    return std::nullopt;
  }
  queries_.emplace(query, Query{*key, question, {id}});
  queue_of(question).emplace(question.since, query);
  places_.set_places(context_.config.auth_pending_max);
  const auto place = places_.take(query, share_of_address(question.address));
  places_.set_served(query, true);
  if (place.leaves) finish(*place.leaves, AuthAnswer::busy());
  if (!place.admitted) finish(query, AuthAnswer::busy());
  run_queued();
  return std::nullopt;
}

AuthAnswer BackendGate::ask_local(AuthQuestionId id, const AuthQuestion& question) {
  ++stats_.queries;
  AuthAnswer answer = backend_->ask(id, question).value_or(AuthAnswer());
  answer.origin = std::make_shared<const broker::AnswerOrigin>(
      broker::AnswerOrigin{traits_.name, describe(question), context_.now.mono});
  answer.password.serial = id.value;
  answer.fresh_until = TimePoint::max();
  return answer;
}

/// A running query continues, because its result serves the client's next attempt.
void BackendGate::cancel(AuthQuestionId id) {
  const auto asker = query_by_asker_.extract(id);
  if (!asker) return;
  std::set<AuthQuestionId>& askers = queries_.at(asker.mapped()).askers;
  askers.erase(id);
  if (!askers.empty()) return;
  if (backend_->withdraw(asker.mapped())) running_.erase(asker.mapped());
  if (!running_.contains(asker.mapped())) return finish(asker.mapped(), {});
  // Closed logins that stay queued must keep their order, or they would take the sessions of their retries.
  if (context_.config.drop_closed_logins) shorten_login_wait(asker.mapped());
}

void BackendGate::shorten_login_wait(AuthQuestionId query) {
  constexpr Duration backlog_wait = std::chrono::milliseconds(500);
  const AuthQuestion& question = queries_.at(query).question;
  if (question.about != About::connect) return;
  const Duration waited = running_.at(query) - question.since;
  if (context_.now.mono < login_wait_expires_) {
    login_wait_max_ = std::min(login_wait_max_, waited / 2);
  } else if (waited >= backlog_wait) {
    login_wait_max_ = waited / 2;
    login_wait_expires_ = context_.now.mono + context_.config.auth_timeout / 2;
  }
}

bool BackendGate::abandon(AuthQuestionId id) {
  const auto asker = query_by_asker_.find(id);
  if (asker == query_by_asker_.end()) return false;
  return !running_.contains(asker->second) || backend_->abandon(asker->second);
}

void BackendGate::answered(AuthQuestionId query, const AuthAnswer& answer) {
  if (!running_.contains(query)) return;
  settle(query, answer);
  run_queued();
}

void BackendGate::forget(const broker::Forgetting& what) {
  cache_.forget(what);
  for (const auto& [id, since] : running_) {
    Query& query = queries_.at(id);
    if (scope_of(query.question).is_meant_by(what)) query_by_key_.erase(std::exchange(query.key, {}));
  }
}

void BackendGate::tick() {
  cache_.trim(context_.config.auth_cache.entries_max, context_.now.mono);
  std::vector<AuthQuestionId> late;
  for (const auto& [id, since] : running_) {
    if (context_.now.mono - since >= traits_.timeout) late.push_back(id);
  }
  for (const AuthQuestionId id : late) {
    ++stats_.timeouts;
    settle(id, AuthAnswer::failed(fmt::format("no response within {} ms", traits_.timeout.count())));
    backend_->cancel(id);
  }
  run_queued();
}

/// A backend that fails every request of one kind locks clients out just like one that is down.
std::string BackendGate::trouble() const {
  const auto is_broken = [](const auto& kind) { return kind.second >= CircuitBreaker::failures_max; };
  const bool down = breaker_.is_open() || std::ranges::any_of(unusable_in_a_row_, is_broken);
  return down ? stats_.last_error : backend_->trouble();
}

/// In a queue that is longer than its clients wait, the oldest login belongs to a client that is about to
/// leave. Other queries never yield, because their clients are already authenticated.
AuthQuestionId BackendGate::next_queued() const {
  if (queued_logins_.empty()) return queued_others_.begin()->second;
  auto login = queued_logins_.begin();
  if (context_.now.mono < login_wait_expires_) {
    login = queued_logins_.lower_bound({context_.now.mono - login_wait_max_, AuthQuestionId()});
    if (login == queued_logins_.end()) --login;
  }
  return queued_others_.empty() ? login->second : std::min(*login, *queued_others_.begin()).second;
}

void BackendGate::run_queued() {
  while (!queued_logins_.empty() || !queued_others_.empty()) {
    const AuthQuestionId id = next_queued();
    const AuthQuestion& question = queries_.at(id).question;
    const bool has_room = running_.size() < traits_.parallel;
    const std::string& user = user_asked_about(question);
    if (!has_room && !breaker_.is_open_for(user)) return;
    if (!has_room || !breaker_.lets_pass(user, context_.now.mono)) {
      finish(id, AuthAnswer::failed(stats_.last_error + " (not retried yet)"));
      continue;
    }
    queue_of(question).erase({question.since, id});
    places_.leave(id);
    running_[id] = context_.now.mono;
    ++stats_.queries;
    if (auto answer = backend_->ask(id, question)) settle(id, *std::move(answer));
  }
}

void BackendGate::settle(AuthQuestionId id, AuthAnswer answer) {
  const Now now = context_.now;
  const Query& query = queries_.at(id);
  stats_.query_ms += static_cast<std::uint64_t>((now.mono - running_.extract(id).mapped()).count());
  answer.origin = std::make_shared<const broker::AnswerOrigin>(
      broker::AnswerOrigin{traits_.name, describe(query.question), now.mono});
  answer.password.serial = id.value;
  answer.fresh_until = now.mono;
  const bool failed = answer.decision == Decision::failed;
  failed && !answer.reached ? breaker_.failed(user_asked_about(query.question), now.mono)
                            : breaker_.succeeded();
  int& unusable = unusable_in_a_row_[query.question.about];
  if (!failed) unusable = 0;
  if (answer.reached && !answer.provoked) unusable = std::min(unusable + 1, CircuitBreaker::failures_max);
  if (failed) {
    ++stats_.errors;
    stats_.last_error = answer.why;
    stats_.last_error_at = now.wall;
  } else if (!query.key.empty()) {
    answer.fresh_until += lifetime(query, answer);
    cache_.put(query.key, scope_of(query.question), answer);
    cache_.trim(context_.config.auth_cache.entries_max, now.mono);
  }
  finish(id, answer);
}

void BackendGate::finish(AuthQuestionId id, const AuthAnswer& answer) {
  const auto ended = queries_.extract(id);
  const Query& query = ended.mapped();
  queue_of(query.question).erase({query.question.since, id});
  places_.leave(id);
  query_by_key_.erase(query.key);
  for (const AuthQuestionId asker : query.askers) {
    query_by_asker_.erase(asker);
    context_.answers.emplace_back(asker, answer);
  }
}

Duration BackendGate::lifetime(const Query& query, const AuthAnswer& answer) const {
  const AuthCacheSettings& cache = context_.config.auth_cache;
  Duration time = cache.ttl;
  if (scope_of(query.question).of_rules) {
    time = cache.rules ? cache.acl_ttl : Duration();
  } else if (query.question.about == About::connect &&
             (answer.decision == Decision::deny || answer.decision == Decision::unknown)) {
    time = std::min(cache.ttl, cache.negative_ttl);
  }
  time = answer.keep.value_or(time);
  if (answer.until) time = std::min(time, Duration(*answer.until - context_.now.wall));
  // Up to an eighth less, so that the results of one storm do not expire together.
  return time - time * static_cast<unsigned char>(query.key.front()) / 2048;
}

std::optional<std::string> BackendGate::key_of(const AuthQuestion& question) const {
  std::string values = fmt::format("{} {} ", static_cast<int>(question.about), question.stored.serial);
  for (const char letter : traits_.questions.at(question.about).placeholders) {
    const auto value = placeholder_value(letter, question);
    if (!value && !traits_.takes_missing_values) return std::nullopt;
    values += value ? fmt::format("{}:{}", value->size(), *value) : "-";
  }
  // Keys never leave the process, so HMAC would only cost more: OpenSSL looks it up anew for each call.
  return sasl::hash(sasl::Digest::sha256, context_.secret + ' ' + values);
}

AnswerScope BackendGate::scope_of(const AuthQuestion& question) const {
  const std::string& letters = traits_.questions.at(question.about).placeholders;
  AnswerScope scope{.of_rules = question.about == About::rules || question.about == About::topic};
  if (letters.find('c') != std::string::npos) scope.client_id = AnswerScope::hash(question.client_id);
  if (letters.find('u') != std::string::npos) scope.username = AnswerScope::hash(question.username);
  return scope;
}

std::string BackendGate::describe(const AuthQuestion& question) const {
  const AuthTemplate& asked = traits_.questions.at(question.about);
  std::string text = asked.text;
  std::string_view joint = " with";
  for (const char letter : asked.placeholders) {
    const auto value = placeholder_value(letter, question);
    if (!value || traits_.secrets.find(letter) != std::string::npos) continue;
    text += fmt::format("{} {} = '{:.100}'", std::exchange(joint, ","), topic::shortest_form(letter), *value);
  }
  std::ranges::replace(text, '\n', ' ');
  return text;
}

}  // namespace meshmq::node
