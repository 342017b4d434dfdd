#include "admin/operations/users.hpp"

#include <fmt/format.h>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "admin/operations/access_warnings.hpp"
#include "base/short_string.hpp"
#include "node/access/access_admin.hpp"
#include "sasl/password_hash.hpp"
#include "sasl/saslprep.hpp"

namespace meshmq::admin {

namespace {

constexpr sasl::Digest scram_user_digests[] = {sasl::Digest::sha256, sasl::Digest::sha512};

}  // namespace

node::SubjectKind user_kind(Context& context) {
  const bool by_client_id =
      context.control.access().config().access.lookup == node::AccessSettings::Lookup::client_id;
  return by_client_id ? node::SubjectKind::client_id : node::SubjectKind::username;
}

void put_user(Context& context, const node::Subject& subject, const UserChange& change, Now now,
              std::function<void(const Result<node::UserRow>&)> done) {
  if (!ShortString::is_name(subject.name))
    return done(fail(Errc::invalid_argument, "the name must be 1 to 65535 bytes long"));
  // No client could log in with it, and no path could name it.
  if (change.add && subject.name.find('\0') != std::string::npos)
    return done(fail(Errc::invalid_argument, "the name must not contain NUL"));
  if (change.add && !change.password)
    return done(fail(Errc::invalid_argument, "a new user needs a password"));
  warn_of_configured_user(context, subject);
  warn_of_unused_password(context, subject);
  node::AccessAdmin& access = context.control.access();
  const auto hash = std::make_shared<std::string>();
  const auto work = [hash, hashing = access.config().password_hashing, password = change.password,
                     salt = access.salt()] {
    if (password) *hash = sasl::hash_password(hashing, *password, salt);
  };
  context.host.offload(work, [&context, &access, subject, change, now, hash, effect = context.effect(),
                              finish = std::move(done)] {
    const auto known = access.tables().user(subject);
    if (known && change.add) return finish(fail(Errc::already_exists, "existed"));
    if (!known && !change.add) return finish(fail(Errc::not_found, "noexisted"));
    node::UserRow row = known.value_or(node::UserRow{.created_at = now.wall});
    if (change.password) row.hash = std::move(*hash);
    row.superuser = change.superuser.value_or(row.superuser);
    row.from_bootstrap = false;
    access.tables().put_user(subject, row, now);
    if (known && change.password) warn_of_connected_clients(context, *effect);
    if (known) note_affected(*effect, subject);
    finish(row);
  });
}

bool remove_user(Context& context, const node::Subject& subject, Now now) {
  warn_of_user_deletion(context, subject);
  return context.control.access().tables().remove_user(subject, now);
}

Cursor<node::UserEntry> scan_all_users(Context& context, node::SubjectKind kind) {
  const node::AccessAdmin& access = context.control.access();
  std::set<std::string> names;
  for (const node::ConfiguredUser& user : access.config().users) {
    if (user.by_client_id == (kind == node::SubjectKind::client_id) &&
        !access.tables().user({kind, user.name}))
      names.insert(user.name);
  }
  std::vector<node::UserEntry> configured;
  configured.reserve(names.size());
  for (const std::string& name : names) configured.emplace_back(node::Subject{kind, name}, node::UserRow{});
  const Cursor<node::UserEntry> stored = access.tables().scan_users(kind);
  auto all = chained<node::UserEntry>({cursor_over(std::move(configured)), stored});
  if (stored.size) all.size = *stored.size + names.size();
  return all;
}

Result<std::string> scram_username(std::string_view given) {
  const auto prepared = sasl::saslprep(given);
  if (!prepared)
    return fail(Errc::invalid_argument, "the username contains characters that SASLprep prohibits");
  return ShortString::of(*prepared, "the username").map([](const ShortString& name) { return name.str(); });
}

void put_scram_user(Context& context, const ScramUserChange& change, Now now,
                    const std::function<void(const Result<void>&)>& done) {
  node::AccessAdmin& access = context.control.access();
  const auto username = scram_username(change.username);
  if (!username) return done(tl::unexpected(username.error()));
  const auto password = sasl::saslprep(change.password);
  if (!password)
    return done(fail(Errc::invalid_argument, "the password contains characters that SASLprep prohibits"));
  const std::uint32_t iterations = change.iterations.value_or(access.config().scram_iterations);
  if (iterations < sasl::scram_iterations_min || iterations > sasl::scram_iterations_max) {
    return done(
        fail(Errc::invalid_argument, fmt::format("<IterationCount> must be between {} and {}",
                                                 sasl::scram_iterations_min, sasl::scram_iterations_max)));
  }
  const auto made = std::make_shared<std::map<sasl::Digest, sasl::ScramVerifier>>();
  const auto work = [made, password, iterations, salt = access.salt()] {
    for (const sasl::Digest digest : scram_user_digests)
      made->emplace(digest, sasl::make_scram_verifier(digest, *password, salt, iterations));
  };
  context.host.offload(work, [&access, username, add = change.add, made, now, done] {
    const auto known = access.tables().scram_user(scram_user_digests[0], *username);
    if (known && add) return done(fail(Errc::already_exists, "Authentication information already exists"));
    if (!known && !add) return done(fail(Errc::not_found, "Authentication information not found"));
    for (const auto& [digest, verifier] : *made)
      access.tables().put_scram_user(digest, *username, {known ? known->created_at : now.wall, verifier},
                                     now);
    done({});
  });
}

Result<void> remove_scram_user(Context& context, std::string_view username, Now now) {
  return scram_username(username).map([&](const std::string& name) {
    for (const sasl::Digest digest : scram_user_digests)
      context.control.access().tables().remove_scram_user(digest, name, now);
    warn_of_remaining_logins(context, {node::SubjectKind::username, name});
  });
}

}  // namespace meshmq::admin
