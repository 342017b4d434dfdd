#pragma once
// The tables of /api/v5. Their paths are relative to it; Call answers in the form of EMQX 5.

#include <span>

#include "rest/contract/endpoint.hpp"

namespace meshmq::rest::v5 {

inline constexpr Parameter page_number = {"page", "integer", "Page number, starting at 1"};
inline constexpr Parameter page_limit = {"limit", "integer",
                                         "Rows per page: 100, or up to management.max_row_limit"};

inline constexpr Parameter page_only[] = {page_number, page_limit};
inline constexpr Parameter mode_parameters[] = {
    {"mode", "string", "node (default), all_nodes_aggregated or all_nodes_unaggregated"}};

std::span<const Endpoint> node_routes();
std::span<const Endpoint> prometheus_routes();
std::span<const Endpoint> client_routes();
std::span<const Endpoint> publish_routes();
std::span<const Endpoint> ban_routes();
std::span<const Endpoint> queue_routes();
std::span<const Endpoint> stream_routes();
std::span<const Endpoint> chain_routes();
std::span<const Endpoint> exhook_routes();
std::span<const Endpoint> sink_routes();
std::span<const Endpoint> policy_routes();
std::span<const Endpoint> dynsec_routes();
std::span<const Endpoint> user_routes();
std::span<const Endpoint> acl_routes();
std::span<const Endpoint> counter_routes();
std::span<const Endpoint> listener_routes();
std::span<const Endpoint> message_routes();
std::span<const Endpoint> session_routes();
std::span<const Endpoint> account_routes();
std::span<const Endpoint> watch_routes();
std::span<const Endpoint> cluster_routes();
std::span<const Endpoint> config_routes();
std::span<const Endpoint> rebalance_routes();
std::span<const Endpoint> file_routes();
std::span<const Endpoint> diagnosis_routes();
std::span<const Endpoint> backend_routes();
std::span<const Endpoint> rule_routes();
std::span<const Endpoint> bridge_routes();

}  // namespace meshmq::rest::v5
