#include "admin/context/bans.hpp"

#include "admin/context/client_access.hpp"
#include "admin/context/context.hpp"
#include "node/access/access_admin.hpp"

namespace meshmq::admin {

Result<Ban> add_ban(Context& context, const BanRequest& request, Now now) {
  constexpr std::int64_t default_seconds = 300;
  const auto subject = node::Subject::of_ban(request.as, request.who);
  if (!subject) return tl::unexpected(subject.error());
  const std::int64_t now_s = now.wall / 1000;
  const node::BanRow row{.by = request.by,
                         .reason = request.reason,
                         .at_s = request.at_s.value_or(now_s),
                         .until_s = request.until_s.value_or(now_s + default_seconds)};
  // Stored, it would lift an existing ban.
  if (row.over(now.wall))
    return fail(Errc::invalid_argument, "until is in the past: it is a point in time, not a duration");
  if (!request.replace && context.control.access().tables().ban(*subject, now))
    return fail(Errc::already_exists, subject->name + " is already banned");
  return put_ban(context, *subject, row, now).map([&] { return Ban(*subject, row); });
}

Result<void> remove_ban(Context& context, std::string_view as, std::string_view who, Now now) {
  const auto subject = node::Subject::of_ban(as, who);
  if (!subject) return tl::unexpected(subject.error());
  if (context.control.access().tables().remove_ban(*subject, now)) return {};
  return fail(Errc::not_found, subject->name + " is not banned");
}

}  // namespace meshmq::admin
