#pragma once
// Runs admin::change_subscription() on the node that the client is connected to.

#include <string>
#include <vector>

#include "admin/operations/clients.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

/// Applies the changes in order, until one fails. `done` gets that failure, or the client's node as a row.
/// `client_id` applies to all changes.
void change_subscriptions(ApiServer& api, std::string client_id,
                          std::vector<admin::SubscriptionChange> changes, Now now, const ReportDone& done);
/// One node's part. The report has a row if the client is connected here.
void report_subscription_change(ApiServer& api, const Question& question, Now now, const ReportDone& done);

}  // namespace meshmq::rest
