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

std::vector<UserRow> stored_users(const Config& config, const AccessTables& tables,
                                  const AuthQuestion& question) {
  using Lookup = AccessSettings::Lookup;
  std::vector<UserRow> users;
  const auto add = [&](SubjectKind kind, const std::string& name) {
    if (name.empty()) return;
    if (auto user = tables.user({kind, name})) users.push_back(*std::move(user));
  };
  if (config.access.lookup != Lookup::username) add(SubjectKind::client_id, question.client_id);
  if (config.access.lookup != Lookup::client_id) add(SubjectKind::username, question.username);
  return users;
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
  if (!known || !stored_users(config_, tables_, question).empty()) return AuthAnswer::unknown();
  return bad_password(question.password.has_value());
}

std::optional<AuthAnswer> StoredUsers::ask(AuthQuestionId id, const AuthQuestion& question) {
  const std::vector<UserRow> users = stored_users(config_, tables_, question);
  if (users.empty() && (question.password || !config_.access.require_password)) return AuthAnswer::unknown();
  if (!question.password) return bad_password(/*brought_one=*/false);
  const PasswordCheckId check(id.value);
  const std::string from = share_of_address(question.address);
  const std::string& who = question.username.empty() ? question.client_id : question.username;
  // The password of either row is accepted, so a superuser's name alone must not be enough.
  checks_[check] = {from, who, std::ranges::all_of(users, &UserRow::superuser)};
  std::vector<std::string> hashes(users.size());
  std::ranges::transform(users, hashes.begin(), &UserRow::hash);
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
    AuthAnswer answer = fits ? AuthAnswer::allow() : bad_password(/*brought_one=*/true);
    answer.superuser = fits && check.mapped().superuser;
    chain_.answered(AuthQuestionId(id.value), std::move(answer));
  }
  check_next();
}

std::optional<AuthAnswer> ScramNames::ask(AuthQuestionId, const AuthQuestion& question) {
  if (question.username.empty() || !tables_.is_scram_user(question.username)) return AuthAnswer::unknown();
  return AuthAnswer::deny(mqtt::ReasonCode::bad_user_name_or_password,
                          "this user must authenticate with SCRAM");
}

}  // namespace meshmq::node
