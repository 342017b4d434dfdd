#pragma once
// What the handlers of /api/v5 share.

#include <fmt/format.h>
#include <algorithm>
#include <string_view>
#include "admin/context/rfc3339.hpp"
#include "json/json.hpp"
#include "rest/contract/body.hpp"
#include "rest/server/paging.hpp"

namespace meshmq::rest::v5 {

inline void bad_request(const Call& call, std::string_view message) {
  call.refuse(400, "BAD_REQUEST", message);
}

/// `run`, on a node that has a configuration.
template <auto run>
void configured(ApiServer& api, const Call& call) {
  if (api.context().configuration == nullptr)
    return call.fail(Code::unknown, "this node has no configuration");
  run(api, call);
}

/// The usual status for the error of an operation.
inline void refuse_with(const Call& call, const Error& error) {
  if (error.code == Errc::not_found) return call.refuse(404, "NOT_FOUND", error.message);
  if (error.code == Errc::already_exists) return call.refuse(409, "ALREADY_EXISTS", error.message);
  bad_request(call, error.message);
}

/// The same, with status 501 for what EMQX can do and MeshMQ cannot.
inline void refuse_change(const Call& call, const Error& error) {
  error.code == Errc::unsupported ? call.refuse(501, "NOT_IMPLEMENTED", error.message)
                                  : refuse_with(call, error);
}

/// Status 204, or the error.
template <class Value, class Failure>
void answer_result(const Call& call, const tl::expected<Value, Failure>& result) {
  result ? call.ok() : refuse_with(call, result.error());
}

/// Unix seconds, from a number or an RFC 3339 time.
inline std::int64_t read_time(Body& body, const std::string& name, std::int64_t otherwise) {
  if (!body.has(name) || !body.find(name)->is_string())
    return body.integer(name, otherwise, 1, INT64_MAX / 2000);
  const std::int64_t seconds = admin::parse_rfc3339(body.text(name)).value_or(0);
  if (seconds <= 0)
    body.fail(Code::bad_parameter, name + " must be Unix time in seconds, or like 2030-01-31T12:00:00Z");
  return seconds;
}

/// The same; 0 if it is missing or `infinity`.
inline std::int64_t read_end_time(Body& body, const std::string& name) {
  const bool is_text = body.has(name) && body.find(name)->is_string();
  return is_text && body.text(name) == "infinity" ? 0 : read_time(body, name, 0);
}

/// Whether the text contains the value of a `like_` parameter, if that is given.
inline bool is_like(const Call& call, std::string_view parameter, std::string_view text) {
  return text.find(call.get(parameter)) != std::string_view::npos;
}

/// A page of the items that `wanted(call, item)` accepts. It is asked only if the call has filters.
template <class Item, class Wanted, class Convert>
void answer_items(ApiServer& api, const Call& call, Cursor<Item> items, Wanted wanted, Convert convert) {
  const auto is_filter = [&](const Parameter& one) {
    return one.name != "page" && one.name != "limit" && call.params.contains(one.name);
  };
  if (std::ranges::any_of(call.endpoint->query, is_filter))
    items = only(std::move(items), [call, wanted](const Item& item) { return wanted(call, item); });
  answer_page(api, call, std::move(items), convert);
}

/// Of the routes for Prometheus. Empty: the call has been refused.
inline std::string scrape_mode(const Call& call) {
  std::string mode(call.get("mode").empty() ? "node" : call.get("mode"));
  if (mode == "node" || mode == "all_nodes_aggregated" || mode == "all_nodes_unaggregated") return mode;
  bad_request(call, "mode must be node, all_nodes_aggregated or all_nodes_unaggregated");
  return {};
}

/// For answers that would be wrong without some node. False: the call has been refused.
inline bool all_have_answered(const Call& call, const Gathered& gathered) {
  if (const Report* failed = gathered.failure()) {
    call.fail(failed->code, failed->message);
    return false;
  }
  if (!gathered.unanswered.empty())
    call.fail(Code::badrpc, fmt::format("{} did not respond", gathered.unanswered.front()));
  return gathered.unanswered.empty();
}

/// A missing value if the node has reported none.
inline json::Value first_row(const Report& report) {
  return report.rows.empty() ? json::Value() : json::parse_json(report.rows.front()).value_or(json::Value());
}

}  // namespace meshmq::rest::v5
