#pragma once
// The listings of routes, clients and subscriptions behind the command line and both versions of the API.

#include <functional>
#include <string>

#include "admin/context/listing.hpp"
#include "node/route_listing.hpp"

namespace meshmq::admin {

/// The cluster's routes, by filter and node.
Listing<node::Route> route_listing(const Context& context, node::RouteListing::Wanted wanted = {});

/// This node's clients by ID, or only the one with `client_id`. All workers call `wanted` concurrently.
Listing<broker::ClientInfo> client_listing(Context& context, std::optional<std::string> client_id = {},
                                           std::function<bool(const broker::ClientInfo&)> wanted = {});
/// The same for subscriptions, by client ID and filter.
Listing<broker::SubscriptionInfo> subscription_listing(
    Context& context, std::optional<std::string> client_id = {},
    std::function<bool(const broker::SubscriptionInfo&)> wanted = {});

/// Where a message to this topic would go, in sorted lists.
void find_routes(Context& context, const std::string& topic, CallerGone caller_gone,
                 std::function<void(const Result<node::MatchedRoutes>&, Now)> done);

}  // namespace meshmq::admin
