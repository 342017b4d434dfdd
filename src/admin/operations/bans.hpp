#pragma once
// Adding and removing bans. The command line and both APIs only parse the request and print the result.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "admin/operations/field_error.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "node/access/access_rows.hpp"

namespace meshmq::admin {

class Context;

using Ban = std::pair<node::Subject, node::BanRow>;

/// The defaults are those of EMQ X 4.3. Times are Unix seconds.
struct BanRequest {
  static constexpr std::int64_t permanent = 0;

  std::string as{};
  std::string who{};
  std::string by = "user";
  std::string reason{};
  std::optional<std::int64_t> at_s{};     ///< not set: now
  std::optional<std::int64_t> until_s{};  ///< not set: in five minutes
  bool replace = true;                    ///< false: an existing ban is Errc::already_exists
};

/// A pattern is refused unless all members are known to support it.
Result<void> put_ban(Context& context, const node::Subject& subject, const node::BanRow& row, Now now);
/// A request that fails changes nothing.
Checked<Ban> add_ban(Context& context, const BanRequest& request, Now now);
/// Fails with Errc::not_found if there is no such ban.
Checked<void> remove_ban(Context& context, std::string_view as, std::string_view who, Now now);

}  // namespace meshmq::admin
