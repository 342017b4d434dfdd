#include "node/access/built_in_users.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/fair_slots.hpp"
#include "front/peer_address.hpp"
#include "sasl/same_secret.hpp"

namespace meshmq::node {

namespace {

AuthAnswer bad_password(bool brought_one) {
  return AuthAnswer::deny(mqtt::ReasonCode::bad_user_name_or_password,
                          brought_one ? "wrong password" : "no password provided");
}

std::vector<std::string> stored_hashes(const AccessTables& tables, const AuthQuestion& question) {
  std::vector<std::string> hashes;
  for (const Subject& subject : {Subject{SubjectKind::client_id, question.client_id},
                                 Subject{SubjectKind::username, question.username}}) {
    if (subject.name.empty()) continue;
    if (auto user = tables.user(subject)) hashes.push_back(std::move(user->hash));
  }
  return hashes;
}

}  // namespace

std::string share_of_address(std::string_view address) {
  const auto raw = front::parse_address(address);
  return raw ? std::string(share_of(*raw)) : std::string();
}

std::optional<AuthAnswer> ConfiguredUsers::ask(AuthQuestionId, const AuthQuestion& question) {
  bool known = false;
  for (const ConfiguredUser& user : config_.users) {
    const std::string& who = user.by_client_id ? question.client_id : question.username;
    if (who.empty() || user.name != who) continue;
    if (question.password && sasl::same_secret(*question.password, user.password)) return AuthAnswer::allow();
    known = true;
  }
  if (!known || !stored_hashes(tables_, question).empty()) return AuthAnswer::unknown();
  return bad_password(question.password.has_value());
}

std::optional<AuthAnswer> StoredUsers::ask(AuthQuestionId id, const AuthQuestion& question) {
  std::vector<std::string> hashes = stored_hashes(tables_, question);
  if (hashes.empty()) return AuthAnswer::unknown();
  if (!question.password) return bad_password(/*brought_one=*/false);
  const PasswordCheckId check(id.value);
  const std::string from = share_of_address(question.address);
  const std::string& who = question.username.empty() ? question.client_id : question.username;
  checks_[check] = {from, who};
  waiting_.add(
      {.id = check, .from = from, .name = who, .password = *question.password, .hashes = std::move(hashes)});
  check_next();
  if (checks_.size() <= config_.auth_pending_max) return std::nullopt;
  const auto dropped = waiting_.drop_one(from);
  if (!dropped) return std::nullopt;  // all are being checked
  checks_.erase(*dropped);
  if (*dropped == check) return AuthAnswer::busy();
  chain_.answered(AuthQuestionId(dropped->value), AuthAnswer::busy());
  return std::nullopt;
}

void StoredUsers::cancel(AuthQuestionId id) {
  const PasswordCheckId check(id.value);
  checks_.erase(check);
  waiting_.remove(check);
}

void StoredUsers::check_next() {
  const std::size_t at_once =
      std::min<std::size_t>(std::size_t{2} * config_.workers, config_.auth_pending_max);
  while (under_way_ < at_once) {
    auto job = waiting_.next();
    if (!job) return;
    ++under_way_;
    ports_.check_password(job->id, std::move(job->password), std::move(job->hashes));
  }
}

void StoredUsers::password_checked(PasswordCheckId id, bool fits) {
  --under_way_;
  if (const auto check = checks_.extract(id)) {
    waiting_.remember(check.mapped().from, check.mapped().name, fits);
    chain_.answered(AuthQuestionId(id.value),
                    fits ? AuthAnswer::allow() : bad_password(/*brought_one=*/true));
  }
  check_next();
}

std::optional<AuthAnswer> ScramNames::ask(AuthQuestionId, const AuthQuestion& question) {
  if (question.username.empty() || !tables_.is_scram_user(question.username)) return AuthAnswer::unknown();
  return AuthAnswer::deny(mqtt::ReasonCode::bad_user_name_or_password,
                          "this user must authenticate with SCRAM");
}

}  // namespace meshmq::node
