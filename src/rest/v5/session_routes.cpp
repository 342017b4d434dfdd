// Subscribing for clients and disconnecting them, below /api/v5/clients.

#include <memory>

#include "admin/context/bulk_requests.hpp"
#include "rest/contract/body.hpp"
#include "rest/v4/subscription_changes.hpp"
#include "rest/v5/answers.hpp"
#include "rest/v5/routes.hpp"

namespace meshmq::rest::v5 {

namespace {

using Changes = std::vector<admin::SubscriptionChange>;

bool is_bulk(const Call& call) {
  return call.endpoint->body.starts_with('[');
}

admin::Checked<Changes> read_subscriptions(const Call& call, bool subscribes) {
  const boost::json::array* items = call.body->if_array();
  if (is_bulk(call) && items == nullptr) return fail(Errc::invalid_argument, "the body must be a list");
  Changes changes;
  for (const auto& item :
       is_bulk(call) ? std::span(items->data(), items->size()) : std::span(call.body.get(), 1)) {
    Body body(&item);
    changes.push_back({.subscribe = subscribes,
                       .filter = body.needed("topic"),
                       .qos = static_cast<mqtt::QoS>(body.integer("qos", 0, 0, 2)),
                       .no_local = body.integer("nl", 0, 0, 1) == 1,
                       .retain_as_published = body.integer("rap", 0, 0, 1) == 1,
                       .retain_handling = static_cast<mqtt::RetainHandling>(body.integer("rh", 0, 0, 2))});
    if (!body.good()) return fail(Errc::invalid_argument, body.problem());
    if (const auto checked = changes.back().check(); !checked) return tl::unexpected(checked.error());
  }
  return changes;
}

Json subscribed_object(const std::string& node_name, std::string_view client_id,
                       const admin::SubscriptionChange& made) {
  return Json::object({{"node", node_name},
                       {"clientid", client_id},
                       {"topic", made.filter},
                       {"qos", static_cast<int>(made.qos)},
                       {"nl", made.no_local ? 1 : 0},
                       {"rap", made.retain_as_published ? 1 : 0},
                       {"rh", static_cast<int>(made.retain_handling)}});
}

template <bool subscribes>
void post_subscriptions(ApiServer& api, const Call& call) {
  const auto changes = read_subscriptions(call, subscribes);
  if (!changes) return bad_request(call, changes.error().message);
  change_subscriptions(api, std::string(call.get("clientid")), *changes, call.now,
                       [call, made = std::make_shared<Changes>(*changes)](const Report& report) {
                         if (report.code != Code::ok) return call.fail(report.code, report.message);
                         if (!subscribes) return call.ok();
                         const auto convert = [&](const auto& one) {
                           return subscribed_object(report.rows.front(), call.get("clientid"), one);
                         };
                         call.ok(is_bulk(call) ? Json::array(*made, convert) : convert(made->front()));
                       });
}

void post_kicks(ApiServer& api, const Call& call) {
  const boost::json::array* ids = call.body->if_array();
  const auto is_id = [](const boost::json::value& id) {
    return id.is_string() && ShortString::is_name(id.get_string());
  };
  if (ids == nullptr || !std::all_of(ids->begin(), ids->end(), is_id))
    return bad_request(call, "the body must be a list of client IDs");
  const auto kick_next = [&api, ids, next = std::size_t{0}](admin::BulkRequests& requests, Now now) mutable {
    if (next == ids->size()) return false;
    admin::kick_client(api.context(), std::string((*ids)[next++].get_string()), now,
                       [finished = requests.begin()](bool) { finished(); });
    return true;
  };
  // The call owns `ids`.
  const auto answer = [call] { call.ok(); };
  admin::BulkRequests::run(api.context().control.jobs(), "bulk kick", kick_next, answer, call.now);
}

constexpr Endpoint session_route_rows[] = {
    {.method = "POST",
     .path = "/clients/:clientid/subscribe",
     .name = "v5_subscribe",
     .help = "Subscribe on behalf of a connected client",
     .run = post_subscriptions<true>,
     .data = "V5Subscribed",
     .body = "V5Subscribe"},
    {.method = "POST",
     .path = "/clients/:clientid/subscribe/bulk",
     .name = "v5_subscribe_bulk",
     .help = "Add subscriptions in order, until one is refused; none if one is invalid",
     .run = post_subscriptions<true>,
     .data = "[V5Subscribed]",
     .body = "[V5Subscribe]"},
    {.method = "POST",
     .path = "/clients/:clientid/unsubscribe",
     .name = "v5_unsubscribe",
     .help = "Unsubscribe on behalf of a connected client",
     .run = post_subscriptions<false>,
     .body = "V5Subscribe"},
    {.method = "POST",
     .path = "/clients/:clientid/unsubscribe/bulk",
     .name = "v5_unsubscribe_bulk",
     .help = "Remove several subscriptions of a connected client",
     .run = post_subscriptions<false>,
     .body = "[V5Subscribe]"},
    {.method = "POST",
     .path = "/clients/kickout/bulk",
     .name = "v5_kick_clients",
     .help = "Disconnect clients and delete their sessions; unknown IDs are skipped",
     .run = post_kicks,
     .body = "[string]",
     .body_holds = Holds::plain},
};

}  // namespace

std::span<const Endpoint> session_routes() {
  return session_route_rows;
}

}  // namespace meshmq::rest::v5
