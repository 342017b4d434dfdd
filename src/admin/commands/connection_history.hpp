#pragma once
// A client's recent connections, from all nodes.

#include "admin/commands/recent_rows.hpp"

namespace meshmq::admin {

/// The rows have the API's shape EndedConnection.
void gather_connections(Context& context, const std::string& client_id, Now now,
                        const std::function<void(const RecentRows&)>& done);

/// `clients history <ClientId>`, and one node's part of it. False: the words are no form of these.
bool run_connection_history(Context& context, const Call& call);

}  // namespace meshmq::admin
