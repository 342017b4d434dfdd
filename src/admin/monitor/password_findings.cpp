#include "admin/monitor/password_findings.hpp"

#include <fmt/format.h>

#include "node/access/access_admin.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::admin {

namespace {

void suggest_login_cache(Context& context, std::uint64_t connections, Findings& found) {
  constexpr std::uint64_t logins_min = 100;
  constexpr double share_min = 1.0 / 3;
  node::AccessAdmin& access = context.control.access();
  // The cache saves nothing for clients that connect once and stay.
  const bool reconnect = access.chain().password_checks().counters().matched >= logins_min + connections;
  const double share = context.host.hashing_share();
  if (access.config().login_cache.ttl > Duration(0) || !reconnect || share < share_min) return;
  found.push_back({"password_hashing", Severity::advice,
                   fmt::format("hashing passwords has taken {:.0f}% of the node's CPU time", 100 * share),
                   "If devices reconnect often, set auth.login_cache.ttl, for example to 1h."});
}

void report_fast_hashes(std::size_t count, Findings& found) {
  if (count == 0) return;
  found.push_back(
      {"fast_password_hashes", Severity::advice,
       fmt::format("{} accounts have a fast password hash, which protects only long random passwords", count),
       "With auth.mnesia.password_hash = argon2id, run `meshmq_ctl user import <File> background "
       "overwrite`."});
}

}  // namespace

void find_password_problems(Context& context, std::uint64_t connections, Now now,
                            const std::function<void(const Findings&)>& done) {
  const node::AccessTables& tables = context.control.access().tables();
  const auto users = chained<node::UserEntry>(
      {tables.scan_users(node::SubjectKind::username), tables.scan_users(node::SubjectKind::client_id)});
  auto step = [&context, connections, users, done, fast = std::size_t{0}](Budget& budget, Now) mutable {
    const auto count = [&](const node::UserEntry& user) { fast += sasl::is_fast_hash(user.second.hash); };
    if (!users.advance(budget, count)) return false;
    Findings found;
    report_fast_hashes(fast, found);
    suggest_login_cache(context, connections, found);
    done(found);
    return true;
  };
  context.control.jobs().run("counting password hashes", std::move(step), now);
}

}  // namespace meshmq::admin
