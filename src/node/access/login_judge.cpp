#include "node/access/login_judge.hpp"

#include <algorithm>
#include <array>

#include "base/hash.hpp"
#include "node/access/built_in_users.hpp"
#include "sasl/same_secret.hpp"

namespace meshmq::node {

namespace {

/// The two low bits of a fingerprint, which is therefore never 0.
enum class PasswordOrigin : std::uint8_t { configured = 1, stored = 2, scram = 3 };

std::uint32_t password_fingerprint(PasswordOrigin origin, std::string_view stored) {
  return static_cast<std::uint32_t>(hash_bytes(stored)) << 2 | static_cast<std::uint32_t>(origin);
}

}  // namespace

LoginJudge::LoginJudge(const Config& config, const AccessTables& tables, AuthChain& chain)
    : config_(config), tables_(tables), chain_(chain) {
  chain.set_proofs(std::bind_front(&LoginJudge::proof_for, this));
}

bool LoginJudge::configured(const std::vector<LoginChange>& changes) {
  const std::set<std::string> former = std::exchange(authenticators_, {});
  for (const AuthMember& member : chain_.members()) {
    if (member.is_asked(AuthQuestion::About::connect)) authenticators_.insert(member.name);
  }
  for (const std::string& name : former) {
    if (!authenticators_.contains(name) || std::ranges::count(changes, LoginChange{name, true}) != 0)
      ++key_epochs_[name];
  }
  // Any of its keys can add a backend. Hook servers join the chain only after the call that announces them.
  const auto is_new = [&](const std::string& name) { return name != hook_member && !former.contains(name); };
  const auto applies = [&](const LoginChange& one) {
    return !one.member || authenticators_.contains(*one.member);
  };
  return std::ranges::any_of(authenticators_, is_new) || std::ranges::any_of(changes, applies);
}

broker::LoginProof LoginJudge::proof_of(const sasl::ScramVerifier& verifier) {
  return {.of_username = password_fingerprint(PasswordOrigin::scram, verifier.stored_key)};
}

broker::LoginProof LoginJudge::proof_for(const std::string& member, const AuthQuestion& question) const {
  if (member != built_in_member)
    return {.key_epoch = key_epochs_.contains(member) ? key_epochs_.at(member) : 0};
  if (!question.password) return {};
  const bool borrows = names_other_account(config_, tables_, question);
  for (const ConfiguredUser& user : config_.users) {
    const bool applies =
        user.by_client_id ? user.name == question.client_id && !borrows : user.name == question.username;
    if (!applies || !sasl::same_secret(*question.password, user.password)) continue;
    const std::uint32_t fingerprint = password_fingerprint(PasswordOrigin::configured, user.password);
    return {user.by_client_id ? fingerprint : 0, user.by_client_id ? 0 : fingerprint};
  }
  const auto stored = [this](const Subject& account) {
    const auto user = stored_user(account);
    return user ? password_fingerprint(PasswordOrigin::stored, user->hash) : 0;
  };
  return {borrows ? 0 : stored({SubjectKind::client_id, question.client_id}),
          stored({SubjectKind::username, question.username})};
}

std::optional<UserRow> LoginJudge::stored_user(const Subject& account) const {
  using Lookup = AccessSettings::Lookup;
  const Lookup other_kind = account.kind == SubjectKind::client_id ? Lookup::username : Lookup::client_id;
  return account.name.empty() || config_.access.lookup == other_kind ? std::nullopt : tables_.user(account);
}

bool LoginJudge::has_password(const Subject& account, std::uint32_t fingerprint) const {
  const auto origin = static_cast<PasswordOrigin>(fingerprint & 3U);
  if (origin == PasswordOrigin::stored) {
    // Each node hashes the passwords of its bootstrap file with its own salt.
    const auto user = stored_user(account);
    return user && (user->from_bootstrap || password_fingerprint(origin, user->hash) == fingerprint);
  }
  if (origin == PasswordOrigin::scram) {
    return std::ranges::any_of(std::array{sasl::Digest::sha256, sasl::Digest::sha512},
                               [&](sasl::Digest digest) {
                                 const auto user = tables_.scram_user(digest, account.name);
                                 return user && proof_of(user->verifier).of_username == fingerprint;
                               });
  }
  return std::ranges::any_of(config_.users, [&](const ConfiguredUser& user) {
    return user.name == account.name && user.by_client_id == (account.kind == SubjectKind::client_id) &&
           password_fingerprint(origin, user.password) == fingerprint;
  });
}

std::string_view LoginJudge::denial(const broker::Login& login) const {
  const broker::LoginProof& proof = login.proof;
  if (!login.backend.empty()) {
    const auto member = std::ranges::find(chain_.members(), login.backend, &AuthMember::name);
    if (member == chain_.members().end() || !member->is_asked(AuthQuestion::About::connect))
      return "the backend that accepted it is no longer used";
    return proof == proof_for(login.backend, {})
               ? ""
               : "the backend that accepted it was replaced, or has a new key";
  }
  const bool has_proved_name = proof.of_username != 0 && proof.of_client_id == 0;
  if (!has_proved_name &&
      names_other_account(config_, tables_, {.client_id = login.client_id, .username = login.username}))
    return "its user name belongs to another account (auth.protect_usernames)";
  const bool is_current =
      (proof.of_client_id == 0 ||
       has_password({SubjectKind::client_id, login.client_id}, proof.of_client_id)) &&
      (proof.of_username == 0 || has_password({SubjectKind::username, login.username}, proof.of_username));
  return is_current ? "" : "its password has changed";
}

}  // namespace meshmq::node
