#include "admin/context/accounts.hpp"

#include <algorithm>
#include <memory>

#include "node/access/access_admin.hpp"
#include "sasl/password_hash.hpp"

namespace meshmq::admin {

namespace {

constexpr const char* first_tags = "administrator";

node::Application default_application(const Context& context) {
  return {
      .secret = context.defaults.application.secret, .name = "Default", .description = "Application user"};
}

/// While tables are missing, it is unknown whether stored accounts override the configured ones.
bool defaults_hold(const Context& context) {
  return !context.control.alarms().is_active(node::store_damaged_alarm);
}

}  // namespace

bool is_configured_user(Context& context, const std::string& username) {
  return !username.empty() && defaults_hold(context) && username == context.defaults.user.id &&
         !context.control.access().accounts().administrator(username);
}

std::optional<node::Administrator> administrator_of(Context& context, const std::string& username) {
  if (is_configured_user(context, username)) return node::Administrator{.tags = first_tags};
  return context.control.access().accounts().administrator(username);
}

std::optional<node::Application> application_of(Context& context, const std::string& id) {
  if (auto known = context.control.access().accounts().application(id)) return known;
  if (id.empty() || id != context.defaults.application.id || !defaults_hold(context)) return std::nullopt;
  return default_application(context);
}

std::vector<std::pair<std::string, node::Application>> applications_of(Context& context) {
  auto all = context.control.access().accounts().applications();
  const std::string& id = context.defaults.application.id;
  if (!id.empty() && !context.control.access().accounts().application(id))
    all.emplace(all.begin(), id, default_application(context));
  return all;
}

bool well_known_secret_counts(Context& context) {
  return !context.control.access().accounts().administrator(context.defaults.user.id);
}

Json application_json(const std::string& id, const node::Application& application) {
  return Json::object(
      {{"app_id", id},
       {"secret", application.secret},
       {"name", application.name},
       {"desc", application.description},
       {"status", application.enabled},
       {"expired", application.expires_s == 0 ? Json("undefined") : Json(application.expires_s)},
       {"role", to_string(application.role)}});
}

std::vector<std::pair<std::string, node::Administrator>> administrators_of(Context& context) {
  auto all = context.control.access().accounts().administrators();
  const std::string& first = context.defaults.user.id;
  if (is_configured_user(context, first))
    all.emplace(all.begin(), first, node::Administrator{.tags = first_tags});
  return all;
}

Json administrator_json(const std::string& username, const node::Administrator& user) {
  return Json::object({{"username", username}, {"tags", user.tags}, {"role", to_string(user.role)}});
}

node::Role role_of(Context& context, const std::string& username) {
  if (const auto known = context.control.access().accounts().administrator(username)) return known->role;
  return is_configured_user(context, username) ? node::Role::administrator : node::Role::viewer;
}

Result<void> may_lose_rights(Context& context, const std::string& username) {
  if (username == context.defaults.user.id)
    return fail(Errc::invalid_argument,
                username + " is dashboard.default_user.login and must remain an administrator");
  const auto all = administrators_of(context);
  const bool another = std::any_of(all.begin(), all.end(), [&](const auto& user) {
    return user.first != username && user.second.role == node::Role::administrator;
  });
  if (another || role_of(context, username) == node::Role::viewer) return {};
  return fail(Errc::invalid_argument, username + " is the last administrator: add another one first");
}

void check_administrator(Context& context, const std::string& username, const std::string& password,
                         std::function<void(Login)> done) {
  const auto known = context.control.access().accounts().administrator(username);
  const Defaults::Pair& first = context.defaults.user;
  if (is_configured_user(context, username) && password == first.secret)
    return done(first.secret == well_known_password ? Login::change_first : Login::good);
  const auto fits = std::make_shared<bool>(false);
  // Whether the user is known must not show in the time that it takes.
  const auto work = [fits, password, hash = known ? known->hash : std::string()] {
    if (hash.empty()) {
      (void)sasl::hash_password({}, password, std::string(sasl::salt_bytes, 's'));
    } else {
      *fits = sasl::password_fits(hash, password);
    }
  };
  const Login right = password == well_known_password ? Login::change_first : Login::good;
  context.host.offload(work, [fits, right, done = std::move(done)] { done(*fits ? right : Login::wrong); });
}

}  // namespace meshmq::admin
