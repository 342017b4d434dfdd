#pragma once
// Files of built-in users: CSV with a header row, or a JSON list of objects. The fields are `user_id`,
// `password` or else `password_hash` and `salt`, and `is_superuser`.

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/data/file_source.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "node/access/access_rows.hpp"

namespace meshmq::admin {

class Context;

struct UserImport {
  node::SubjectKind kind = node::SubjectKind::username;
  bool hashed = false;   ///< the file has hashes
  std::string scheme{};  ///< of those hashes, as in auth.mnesia.import_hash
  bool overwrite = false;
  bool bootstrap = false;  ///< see node::UserRow::from_bootstrap
  /// Reports before hashing, ignores auth.mnesia.bulk_threshold, and lets logins go first.
  bool background = false;
};

struct ImportedUser {
  std::string name{};
  std::string secret{};  ///< the password, or the stored form of its hash
  bool superuser = false;
};

struct UserImportReport {
  std::size_t added = 0;
  std::size_t replaced = 0;
  std::size_t skipped = 0;  ///< users that exist
  std::string remark{};     ///< not empty if auth.mnesia.bulk_threshold has applied
  std::size_t pending = 0;  ///< users that a background import has yet to store
};
using UsersImported = std::function<void(const Result<UserImportReport>&)>;

/// Loads the file, unless it is large and its beginning shows that it has no users. Blocks.
Result<std::string> load_user_file(const FileSource& file, std::size_t bytes_max);
/// Errors name the line or the entry, and never repeat a password.
Result<std::vector<ImportedUser>> read_users(std::string_view bytes, const UserImport& how);
/// Hashes on another thread. Fails only for a second background import.
void store_users(Context& context, std::vector<ImportedUser> users, const UserImport& how, Now now,
                 UsersImported done);
/// Both steps. A file with an error changes nothing. An empty `how.scheme` means auth.mnesia.import_hash.
void import_users(Context& context, std::string bytes, UserImport how, Now now, UsersImported done);

}  // namespace meshmq::admin
