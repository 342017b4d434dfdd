#include "node/access/built_in_users.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "sasl/same_secret.hpp"

namespace meshmq::node {

namespace {

AuthAnswer bad_password(bool brought_one) {
  return AuthAnswer::deny(mqtt::ReasonCode::bad_user_name_or_password,
                          brought_one ? "wrong password" : "no password provided");
}

AuthAnswer borrowed_username() {
  return AuthAnswer::deny(mqtt::ReasonCode::bad_user_name_or_password,
                          "the username belongs to another account (auth.protect_usernames)");
}

std::vector<UserRow> stored_users(const Config& config, const AccessTables& tables,
                                  const AuthQuestion& question, bool by_client_id = true) {
  using Lookup = AccessSettings::Lookup;
  std::vector<UserRow> users;
  const auto add = [&](SubjectKind kind, const std::string& name) {
    if (name.empty()) return;
    if (auto user = tables.user({kind, name})) users.push_back(*std::move(user));
  };
  if (by_client_id && config.access.lookup != Lookup::username)
    add(SubjectKind::client_id, question.client_id);
  if (config.access.lookup != Lookup::client_id) add(SubjectKind::username, question.username);
  return users;
}

/// Changes with every change of these accounts.
std::string identity_of(const std::vector<UserRow>& users) {
  std::string identity;
  for (const UserRow& user : users) ByteWriter(identity).bytes32(user.encode());
  return identity;
}

}  // namespace

bool names_other_account(const Config& config, const AccessTables& tables, const AuthQuestion& question) {
  const std::string& name = question.username;
  if (!config.access.protect_usernames || name.empty()) return false;
  const bool is_own_id = name == question.client_id;
  const auto has_name = [&](const ConfiguredUser& user) {
    return user.name == name && !(user.by_client_id && is_own_id);
  };
  return tables.user({SubjectKind::username, name}) || tables.is_scram_user(name) ||
         (!is_own_id && tables.user({SubjectKind::client_id, name})) ||
         std::ranges::any_of(config.users, has_name);
}

std::optional<AuthAnswer> ConfiguredUsers::ask(AuthQuestionId, const AuthQuestion& question) {
  bool known = false;
  bool borrows = false;
  for (const ConfiguredUser& user : config_.users) {
    const std::string& who = user.by_client_id ? question.client_id : question.username;
    if (who.empty() || user.name != who) continue;
    known = true;
    if (!question.password || !sasl::same_secret(*question.password, user.password)) continue;
    borrows = user.by_client_id && names_other_account(config_, tables_, question);
    if (!borrows) return AuthAnswer::allow();
  }
  if (!known || !stored_users(config_, tables_, question).empty()) return AuthAnswer::unknown();
  return borrows ? borrowed_username() : bad_password(question.password.has_value());
}

std::optional<AuthAnswer> StoredUsers::ask(AuthQuestionId id, const AuthQuestion& question) {
  std::vector<UserRow> users = stored_users(config_, tables_, question);
  if (users.empty() && (question.password || !config_.access.require_password)) return AuthAnswer::unknown();
  if (!question.password) return bad_password(/*brought_one=*/false);
  if (names_other_account(config_, tables_, question))
    users = stored_users(config_, tables_, question, /*by_client_id=*/false);
  if (users.empty()) return borrowed_username();
  // The password of either row is accepted, so a superuser's name alone must not be enough.
  if (std::ranges::all_of(users, &UserRow::superuser)) superusers_.insert(id);
  std::vector<std::string> hashes(users.size());
  std::ranges::transform(users, hashes.begin(), &UserRow::hash);
  const auto start = [this, id, password = *question.password, hashes] {
    ports_.check_password(PasswordCheckId(id.value), password, hashes);
  };
  const auto skip = [this, id](PasswordChecks::Skipped why) {
    if (why == PasswordChecks::Skipped::verified) return password_checked(PasswordCheckId(id.value), true);
    superusers_.erase(id);
    chain_.answered(id, AuthAnswer::busy());
  };
  chain_.password_checks().submit(id, question, identity_of(users), {start, skip});
  return std::nullopt;
}

void StoredUsers::cancel(AuthQuestionId id) {
  superusers_.erase(id);
  chain_.password_checks().cancel(id);
}

void StoredUsers::password_checked(PasswordCheckId id, bool fits) {
  const AuthQuestionId question(id.value);
  chain_.password_checks().finished(question, fits);
  AuthAnswer answer = fits ? AuthAnswer::allow() : bad_password(/*brought_one=*/true);
  answer.superuser = superusers_.erase(question) != 0 && fits;
  chain_.answered(question, std::move(answer));
}

std::optional<AuthAnswer> ScramNames::ask(AuthQuestionId, const AuthQuestion& question) {
  if (question.username.empty() || !tables_.is_scram_user(question.username)) return AuthAnswer::unknown();
  return AuthAnswer::deny(mqtt::ReasonCode::bad_user_name_or_password,
                          "this user must authenticate with SCRAM");
}

}  // namespace meshmq::node
