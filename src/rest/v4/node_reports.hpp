#pragma once
// What a node reports of itself, for both versions of the API.

#include <string>
#include <vector>
#include "rest/monitor/prometheus.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

/// Turns a row of /api/v4/clients into another form.
using ClientForm = void (*)(Call::Members& row, const broker::ClientInfo&, const Question&);
using SubscriptionForm = Json (*)(const std::string& node, const broker::SubscriptionInfo&);

/// The question has the filters of /api/v4. `form` may be nullptr.
void report_clients_as(ClientForm form, ApiServer& api, const Question& question, const ReportDone& done);
void report_subscriptions_as(SubscriptionForm form, ApiServer& api, const Question& question,
                             const ReportDone& done);
/// `replies` are those to QueryKind::stats.
Exposed exposed_by(ApiServer& api, const std::vector<node::QueryReply>& replies, Now now);

}  // namespace meshmq::rest
