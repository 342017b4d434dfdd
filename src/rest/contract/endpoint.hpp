#pragma once
// The API as data: what can be asked, with which parameters, and who answers. Served, described
// (openapi.hpp) and documented from the same rows.

#include <boost/json/fwd.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/context/caller.hpp"
#include "base/json.hpp"
#include "base/time.hpp"
#include "http/message.hpp"
#include "rest/contract/schema.hpp"

namespace meshmq::rest {

class ApiServer;
struct Call;

struct Parameter {
  std::string_view name;
  std::string_view type;  ///< string, integer, number, boolean
  std::string_view help;
  bool repeats = false;  ///< below /api/v5; Call::params then has the values separated by NUL
  bool narrows = false;  ///< it limits what is changed, so an empty value must not pass for an absent one
};

/// Who may ask.
enum class Credentials : std::uint8_t {
  needed,         ///< any role for GET, an administrator for every other method
  administrator,  ///< a GET whose answer may hold secrets
  any_role,       ///< no GET, but it changes nothing beyond the caller's own login
  none,
};

/// What stands beside `data` in the answer.
enum class Meta : std::uint8_t {
  nodes,  ///< `unanswered`, if a node has not answered
  page,   ///< page, limit, count, and the same
  more,   ///< the same and hasnext
};

/// The type of a body that is a file, either as it is or in a form. Handlers read Call::body_text.
inline constexpr std::string_view file_body = "file";

struct Endpoint {
  std::string_view method;
  std::string_view path;  ///< `:name` is a parameter
  std::string_view name;  ///< as EMQ X 4.3 lists it
  std::string_view help;
  void (*run)(ApiServer&, const Call&);
  std::string_view data = {};             ///< type of `data`; empty: none
  std::span<const Parameter> query = {};  ///< parameters in the URL
  std::string_view body = {};             ///< type of the request's body; empty: none
  Meta meta = Meta::nodes;
  Credentials credentials = Credentials::needed;
  std::string_view media = {};                    ///< not the envelope, but this content type
  bool outside = false;                           ///< `path` is not below /api/v4
  unsigned status = 200;                          ///< of /api/v5: the status of an answer with data
  std::span<const unsigned> other_statuses = {};  ///< that come with the same data
  bool v5 = false;                                ///< `path` is below /api/v5
  bool streams_body = false;       ///< it reads Call::body_stream, whatever management.max_body_size is
  Holds body_holds = Holds::file;  ///< for a body that has no Shape
  bool audited = true;             ///< false: not a GET, but it only reads, tests or publishes
  std::string_view dry_run_parameter = {};  ///< with the value `true`, the call changes nothing
  bool needs_commit = true;                 ///< false: it succeeds even if its change could not be stored
  bool changes_password = false;            ///< open to a login with the default password
  bool is_metrics = false;                  ///< needs credentials if prometheus.auth is on
  bool open_to_publishers = false;
  bool optional_body = false;  ///< of /api/v5: none counts as `{}`
  /// Served only while single sign-on is enabled. It accepts any parameter that a provider adds.
  bool is_sso = false;

  bool open_to_viewers() const {
    return credentials == Credentials::needed ? method == "GET" : credentials != Credentials::administrator;
  }
};

/// Parameters by name, as text.
using Params = std::map<std::string, std::string, std::less<>>;

/// EMQ X 4.3's numbers.
enum class Code : int {
  ok = 0,
  badrpc = 101,  ///< a node has not answered
  unknown = 102,
  wrong_password = 103,
  empty_password = 104,
  no_user = 105,
  admin_stays = 106,
  missing_parameter = 107,
  bad_parameter = 108,
  not_json = 109,
  not_online = 112,
  user_exists = 113,
  bad_topic = 115,
  bad_request = 400,  ///< of the rule engine
  not_found = 404,
};

/// One request under way. Copied into the continuations of asynchronous ones; exactly one answer is given.
/// Below /api/v5 answers have EMQX 5's form: ok() is status 204, data has no envelope unless it has `meta`,
/// and a Code becomes a status.
struct Call {
  const Endpoint* endpoint = nullptr;
  Params params;  ///< of path and query
  std::shared_ptr<const boost::json::value> body;
  std::string peer;
  std::string token{};          ///< of the login; empty: it came with an application's secret
  std::string who{};            ///< whose credentials came with it
  bool all_rights = false;      ///< their role is administrator
  bool only_publishes = false;  ///< their role is publisher
  Now now;
  http::Respond respond;
  bool v5 = false;
  std::string_view body_text{};    ///< valid only until the handler returns
  http::BodyStream body_stream{};  ///< replaces a large body; see Endpoint::streams_body
  admin::CallerGone caller_gone{};
  std::string_view cookies{};  ///< the header; valid only until the handler returns
  std::string sso_subject{};   ///< identifies a provider's user, whose `who` names no account

  /// Empty if it is not given.
  std::string_view get(std::string_view name) const {
    const auto found = params.find(name);
    return found == params.end() ? std::string_view() : std::string_view(found->second);
  }
  void ok() const;
  void ok(const Json& data) const;
  /// `meta` has members or is not sent.
  using Members = std::vector<std::pair<std::string, Json>>;
  void ok(const Json& data, const Members& meta) const;
  void fail(Code code, std::string_view message, unsigned status = 200) const;
  /// An error in the form of EMQX 5: `refuse(409, "ALREADY_EXISTS", ...)`.
  void refuse(unsigned status, std::string_view code, std::string_view message) const;
  /// The refusal of a viewer.
  void forbid() const;
  /// Not the envelope.
  void raw(std::string text, unsigned status = 200) const;
};

/// Each part of the API has its table.
std::span<const Endpoint> about_endpoints();
std::span<const Endpoint> node_endpoints();
std::span<const Endpoint> client_endpoints();
std::span<const Endpoint> limit_endpoints();
std::span<const Endpoint> subscription_endpoints();
std::span<const Endpoint> routing_endpoints();
std::span<const Endpoint> publish_endpoints();
std::span<const Endpoint> listener_endpoints();
std::span<const Endpoint> counter_endpoints();
std::span<const Endpoint> alarm_endpoints();
std::span<const Endpoint> retained_endpoints();
std::span<const Endpoint> cluster_endpoints();
std::span<const Endpoint> access_endpoints();
std::span<const Endpoint> acl_endpoints();
std::span<const Endpoint> history_endpoints();
std::span<const Endpoint> chain_endpoints();
std::span<const Endpoint> account_endpoints();
std::span<const Endpoint> config_endpoints();
std::span<const Endpoint> data_endpoints();
std::span<const Endpoint> trace_endpoints();
std::span<const Endpoint> watch_endpoints();
std::span<const Endpoint> tap_endpoints();
std::span<const Endpoint> module_endpoints();
std::span<const Endpoint> rule_endpoints();
std::span<const Endpoint> resource_endpoints();

/// All of them, in that order.
std::vector<const Endpoint*> all_endpoints();
/// Those below /api/v5 (v5/routes.cpp).
std::vector<const Endpoint*> v5_endpoints();
/// Also below /api/v5, but only for browsers, and so not in the OpenAPI document.
std::span<const Endpoint> sso_endpoints();
/// What to use instead of a route of /api/v5 that is not served.
std::string_view v5_alternative(std::string_view path);
bool is_v5_path(std::string_view path);
/// `/api/v4/nodes/:node`, or /metrics.
std::string full_path(const Endpoint& endpoint);

struct Found {
  const Endpoint* endpoint = nullptr;  ///< nullptr: there is none
  Params params;                       ///< of the path
  std::string allowed{};               ///< the path is known, but with these methods only
};
/// `path` is percent-encoded, without query.
Found find_endpoint(std::string_view method, std::string_view path);
bool streams_body(const http::Request& request);
/// Of `a=1&b=%20`; nothing if it is ill-formed.
std::optional<Params> parse_query(std::string_view query);

}  // namespace meshmq::rest
