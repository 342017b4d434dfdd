#pragma once
// Users, API keys and bans that a node reads from files at each start.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/data/user_import.hpp"
#include "admin/dynsec/file.hpp"
#include "node/access/api_accounts.hpp"

namespace meshmq::admin {

struct Bootstrap {
  using ApiKeys = std::vector<std::pair<std::string, node::Application>>;
  using Bans = std::vector<std::pair<node::Subject, node::BanRow>>;

  std::vector<ImportedUser> users{};
  bool hashed = false;  ///< see UserImport
  ApiKeys api_keys{};
  Bans bans{};
  dynsec::File security{};  ///< for dynsec::seeding()
};

/// Lines of `id:secret` or `id:secret:role`. Errors start with the line.
Result<Bootstrap::ApiKeys> read_api_keys(std::string_view bytes);
/// CSV with the columns `as` and `who`, and optionally `by`, `reason`, `at` and `until`.
Result<Bootstrap::Bans> read_bans(std::string_view bytes);

/// Existing users and bans are kept; API keys get the file's secret and role.
void apply_bootstrap(Context& context, Bootstrap files, Now now, UsersImported done);

}  // namespace meshmq::admin
