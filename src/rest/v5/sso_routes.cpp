// /api/v5/sso: the dashboard's login through an identity provider.

#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

template <void (SingleSignOn::*Step)(const Call&)>
void run_sso_step(ApiServer& api, const Call& call) {
  (api.single_sign_on()->*Step)(call);
}

constexpr Endpoint sso_route_rows[] = {
    {.method = "POST",
     .path = "/sso/login/oidc",
     .name = "v5_sso_login",
     .help = "Start a single sign-on: set a cookie and return the provider's URL",
     .run = run_sso_step<&SingleSignOn::start>,
     .credentials = Credentials::none,
     .v5 = true,
     .audited = false,
     .needs_commit = false,
     .is_sso = true},
    {.method = "GET",
     .path = "/sso/oidc/callback",
     .name = "v5_sso_callback",
     .help = "The redirect URI of single sign-on; it redirects the browser to the dashboard",
     .run = run_sso_step<&SingleSignOn::callback>,
     .credentials = Credentials::none,
     .v5 = true,
     .needs_commit = false,
     .is_sso = true},
    {.method = "POST",
     .path = "/sso/oidc/token",
     .name = "v5_sso_token",
     .help = "Exchange the callback's cookie for a login token, once and within 30 seconds",
     .run = run_sso_step<&SingleSignOn::issue_token>,
     .credentials = Credentials::none,
     .v5 = true,
     .audited = false,
     .needs_commit = false,
     .is_sso = true},
};

}  // namespace

std::span<const Endpoint> sso_endpoints() {
  return sso_route_rows;
}

}  // namespace meshmq::rest
