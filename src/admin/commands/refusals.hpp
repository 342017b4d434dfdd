#pragma once
// The recent refusals of clients, from all nodes.

#include "admin/commands/recent_rows.hpp"

namespace meshmq::admin {

/// The rows have the API's shape Refusal. An empty ID selects all clients.
void gather_refusals(Context& context, const std::string& client_id, Now now,
                     const std::function<void(const RecentRows&)>& done);

/// `clients refusals [<ClientId>]`, and one node's part of it. False: the words are no form of these.
bool run_refusals(Context& context, const Call& call);

}  // namespace meshmq::admin
