#pragma once
// Changes to the built-in users of MQTT clients.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "admin/context/context.hpp"
#include "node/access/access_rows.hpp"
#include "node/access/access_tables.hpp"

namespace meshmq::admin {

/// What the ID of a user is where nothing else says so: see auth.mnesia.lookup.
node::SubjectKind user_kind(Context& context);

/// What is not set stays as it is.
struct UserChange {
  std::optional<std::string> password{};
  std::optional<bool> superuser{};
  bool add = false;
};
/// Fails with Errc::already_exists or Errc::not_found. The password is hashed on another thread.
void put_user(Context& context, const node::Subject& subject, const UserChange& change, Now now,
              std::function<void(const Result<node::UserRow>&)> done);

/// False: there is no such user. Its clients are disconnected.
bool remove_user(Context& context, const node::Subject& subject, Now now);

/// The users that only the configuration defines, with empty rows, and then the stored ones.
Cursor<node::UserEntry> scan_all_users(Context& context, node::SubjectKind kind);

struct ScramUserChange {
  std::string username{};
  std::string password{};
  std::optional<std::uint32_t> iterations{};  ///< not set: the configured number
  bool add = false;
};
/// The name as it is stored and looked up.
Result<std::string> scram_username(std::string_view given);
/// Stores verifiers for all mechanisms. Fails like put_user().
void put_scram_user(Context& context, const ScramUserChange& change, Now now,
                    const std::function<void(const Result<void>&)>& done);
/// Succeeds for an unknown user too.
Result<void> remove_scram_user(Context& context, std::string_view username, Now now);

}  // namespace meshmq::admin
