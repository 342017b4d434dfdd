// Findings, the support bundle, and a client's recent connections.

#include "admin/commands/connection_history.hpp"
#include "admin/commands/doctor.hpp"
#include "admin/commands/support_bundle.hpp"
#include "rest/server/api_server.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

void list_findings(ApiServer& api, const Call& call) {
  admin::check_cluster(api.context(), call.now,
                       [call](const admin::Checkup& checkup) { call.ok(checkup.json()); });
}

void send_support_bundle(ApiServer& api, const Call& call) {
  admin::collect_support_bundle(api.context(), call.now, [call](const Result<admin::SupportBundle>& bundle) {
    bundle ? call.raw(bundle->archive) : call.fail(Code::unknown, bundle.error().message);
  });
}

void list_ended_connections(ApiServer& api, const Call& call) {
  const auto respond = [call](const admin::RecentRows& recent) {
    call.ok(Json::object({{"connections", recent.json()}, {"unanswered", Json::strings(recent.unanswered)}}));
  };
  admin::gather_connections(api.context(), std::string(call.get("clientid")), call.now, respond);
}

constexpr Endpoint diagnosis_route_rows[] = {
    {.method = "GET",
     .path = "/meshmq/findings",
     .name = "v5_list_findings",
     .help = "Check all nodes, as `meshmq_ctl doctor` does",
     .run = list_findings,
     .data = "Checkup"},
    {.method = "POST",
     .path = "/meshmq/support_bundle",
     .name = "v5_create_support_bundle",
     .help = "Download settings, findings, metrics and logs of all nodes as a .tar.gz",
     .run = send_support_bundle,
     .media = "application/gzip",
     .needs_commit = false},
    {.method = "GET",
     .path = "/meshmq/connection_history/:clientid",
     .name = "v5_list_ended_connections",
     .help = "List a client's recent connections on all nodes, and why each ended",
     .run = list_ended_connections,
     .data = "ConnectionHistory"},
};

}  // namespace

std::span<const Endpoint> diagnosis_routes() {
  return diagnosis_route_rows;
}

}  // namespace meshmq::rest::v5
