#include "rest/contract/endpoint.hpp"

#include <algorithm>

#include "topic/filter.hpp"
#include "url/url.hpp"

namespace meshmq::rest {

namespace {

constexpr std::string_view api_prefix = "/api/v4";
constexpr std::string_view v5_prefix = "/api/v5";
constexpr auto route_groups = {
    about_endpoints,   node_endpoints,     client_endpoints,  subscription_endpoints, routing_endpoints,
    publish_endpoints, listener_endpoints, counter_endpoints, alarm_endpoints,        retained_endpoints,
    cluster_endpoints, access_endpoints,   acl_endpoints,     history_endpoints,      chain_endpoints,
    account_endpoints, config_endpoints,   data_endpoints,    trace_endpoints,        watch_endpoints,
    tap_endpoints,     module_endpoints,   limit_endpoints,   rule_endpoints,         resource_endpoints};

/// Nothing if a `%` is not followed by two digits, or if it is no UTF-8: it may come back in an answer.
std::optional<std::string> decode(std::string_view text, bool plus_is_blank) {
  auto result = url::decode(text, plus_is_blank);
  if (result && !topic::is_valid_utf8(*result)) return std::nullopt;
  return result;
}

/// Takes the next level off.
std::string_view next_level(std::string_view& path) {
  if (path.starts_with('/')) path.remove_prefix(1);
  const std::size_t end = std::min(path.find('/'), path.size());
  const std::string_view level = path.substr(0, end);
  path.remove_prefix(end);
  return level;
}

/// Browsers resolve the levels `.` and `..` even if they are percent-encoded, so these may follow a `;`.
std::optional<std::string> decode_level(std::string_view level) {
  return decode(level == ";." || level == ";.." ? level.substr(1) : level, false);
}

std::optional<Params> match(std::string_view pattern, std::string_view path) {
  Params params;
  while (!pattern.empty() && !path.empty()) {
    const std::string_view wanted = next_level(pattern);
    const auto level = decode_level(next_level(path));
    if (!level) return std::nullopt;
    if (wanted.starts_with(':')) {
      if (level->empty()) return std::nullopt;
      params[std::string(wanted.substr(1))] = *level;
    } else if (wanted != *level) {
      return std::nullopt;
    }
  }
  if (!pattern.empty() || !path.empty()) return std::nullopt;
  return params;
}

Json code_json(Code code) {
  return Json(static_cast<int>(code));
}

/// `status` is 200 unless the caller has chosen one.
std::pair<unsigned, std::string_view> v5_error(Code code, unsigned status) {
  if (status == 403) return {403, "FORBIDDEN"};
  if (status == 404 || code == Code::not_found || code == Code::no_user) return {404, "NOT_FOUND"};
  if (status == 503 || code == Code::badrpc || code == Code::unknown) return {503, "SERVICE_UNAVAILABLE"};
  if (code == Code::wrong_password || code == Code::empty_password) return {401, "BAD_USERNAME_OR_PWD"};
  if (code == Code::not_online) return {404, "CLIENTID_NOT_FOUND"};
  if (code == Code::user_exists) return {409, "ALREADY_EXISTS"};
  return {400, "BAD_REQUEST"};
}

}  // namespace

bool is_v5_path(std::string_view path) {
  return path.starts_with(v5_prefix) && (path.size() == v5_prefix.size() || path[v5_prefix.size()] == '/');
}

std::vector<const Endpoint*> all_endpoints() {
  std::vector<const Endpoint*> all;
  for (const auto group : route_groups) {
    for (const Endpoint& endpoint : group()) all.push_back(&endpoint);
  }
  return all;
}

std::string full_path(const Endpoint& endpoint) {
  std::string path(endpoint.v5 ? v5_prefix : endpoint.outside ? std::string_view() : api_prefix);
  if (endpoint.path != "/") path += endpoint.path;
  return path;
}

Found find_endpoint(std::string_view method, std::string_view path) {
  static const auto table = [] {
    std::vector<std::pair<std::string, const Endpoint*>> rows;
    for (const Endpoint* endpoint : all_endpoints()) rows.emplace_back(full_path(*endpoint), endpoint);
    for (const Endpoint* endpoint : v5_endpoints()) rows.emplace_back(full_path(*endpoint), endpoint);
    for (const Endpoint& endpoint : sso_endpoints()) rows.emplace_back(full_path(endpoint), &endpoint);
    // A literal level is tried before a parameter: ':' comes last.
    std::stable_sort(rows.begin(), rows.end(), [](const auto& a, const auto& b) {
      return std::count(a.first.begin(), a.first.end(), ':') <
             std::count(b.first.begin(), b.first.end(), ':');
    });
    return rows;
  }();
  if (path.size() > 1 && path.ends_with('/')) path.remove_suffix(1);
  Found found;
  for (const auto& [pattern, endpoint] : table) {
    auto params = match(pattern, path);
    if (!params) continue;
    const bool reads = method == "HEAD" && endpoint->method == "GET";
    if (endpoint->method == method || reads) return {endpoint, std::move(*params), {}};
    found.allowed += (found.allowed.empty() ? "" : ", ") + std::string(endpoint->method);
  }
  return found;
}

bool streams_body(const http::Request& request) {
  const Found found = find_endpoint(request.method, request.target.substr(0, request.target.find('?')));
  return found.endpoint != nullptr && found.endpoint->streams_body;
}

std::optional<Params> parse_query(std::string_view query) {
  Params params;
  while (!query.empty()) {
    const std::string_view item = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(item.size() + 1, query.size()));
    if (item.empty()) continue;
    const std::size_t equals = std::min(item.find('='), item.size());
    const auto name = decode(item.substr(0, equals), true);
    const auto value = decode(item.substr(std::min(equals + 1, item.size())), true);
    if (!name || !value) return std::nullopt;
    params[*name] = *value;
  }
  return params;
}

// ---------------------------------------------------------------- answers

void Call::ok() const {
  if (v5) return raw({}, 204);
  raw(Json::object({{"code", code_json(Code::ok)}}).text());
}

void Call::ok(const Json& data) const {
  ok(data, {});
}

void Call::ok(const Json& data, const Members& meta) const {
  if (v5) {
    const Json answer = meta.empty() ? data : Json::object({{"data", data}, {"meta", Json::object(meta)}});
    return raw(answer.text(), endpoint->status);
  }
  Members members;
  if (!meta.empty()) members.emplace_back("meta", Json::object(meta));
  members.emplace_back("data", data);
  members.emplace_back("code", code_json(Code::ok));
  raw(Json::object(members).text());
}

void Call::fail(Code code, std::string_view message, unsigned status) const {
  if (!v5) return raw(Json::object({{"code", code_json(code)}, {"message", message}}).text(), status);
  const auto [v5_status, v5_code] = v5_error(code, status);
  refuse(v5_status, v5_code, message);
}

void Call::refuse(unsigned status, std::string_view code, std::string_view message) const {
  respond({.status = status, .body = Json::object({{"code", code}, {"message", message}}).text()});
}

void Call::forbid() const {
  if (only_publishes) return fail(Code::unknown, "An API key with the role publisher can only publish.", 403);
  fail(Code::unknown, "This operation requires the administrator role.", 403);
}

void Call::raw(std::string text, unsigned status) const {
  http::Response response{.status = status, .body = std::move(text)};
  if (endpoint != nullptr && !endpoint->media.empty()) response.content_type = endpoint->media;
  respond(std::move(response));
}

}  // namespace meshmq::rest
