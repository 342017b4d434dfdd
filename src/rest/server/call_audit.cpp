#include "rest/server/call_audit.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <utility>

#include "rest/contract/number.hpp"
#include "rest/server/audited_body.hpp"

namespace meshmq::rest {

namespace {

std::string text_of(const boost::json::object& object, std::string_view name) {
  const auto* value = object.if_contains(name);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

/// The user that a login names; empty for other calls.
std::string login_name(const Endpoint& endpoint, std::string_view body) {
  if (endpoint.credentials != Credentials::none) return {};
  boost::system::error_code error;
  const boost::json::value value = boost::json::parse({body.data(), body.size()}, error);
  return value.is_object() ? text_of(value.get_object(), "username") : std::string();
}

std::string outcome_of_rows(const boost::json::array& rows) {
  std::size_t failed = 0;
  std::int64_t first_code = 0;
  for (const auto& row : rows) {
    const auto* object = row.if_object();
    if (object == nullptr) continue;
    if (text_of(*object, "result") == "refused") {
      const std::string key = text_of(*object, "key");
      return "refused: " + (key.empty() ? key : key + ": ") + text_of(*object, "message");
    }
    const auto* code = object->if_contains("code");
    if (code == nullptr || !code->is_int64() || code->get_int64() == 0) continue;
    if (++failed == 1) first_code = code->get_int64();
  }
  if (failed == 0) return "ok";
  return "code " + std::to_string(first_code) + " for " + std::to_string(failed) + " of " +
         std::to_string(rows.size());
}

}  // namespace

bool changes_something(const Endpoint& endpoint) {
  return endpoint.method != "GET" && endpoint.audited;
}

std::string outcome_of(const http::Response& response) {
  if (response.status >= 300) return "status " + std::to_string(response.status);
  constexpr std::string_view code = "\"code\":";
  // A failure's code comes first, that of success last.
  const bool failed = response.body.starts_with("{\"code\":");
  if (!failed) {
    boost::system::error_code error;
    const boost::json::value value = boost::json::parse({response.body.data(), response.body.size()}, error);
    const auto* envelope = error ? nullptr : value.if_object();
    const auto* data = envelope == nullptr ? nullptr : envelope->if_contains("data");
    const auto* rows = data == nullptr ? nullptr : data->if_array();
    return rows == nullptr ? "ok" : outcome_of_rows(*rows);
  }
  const std::string_view rest = std::string_view(response.body).substr(1 + code.size());
  const auto number = number_of(rest.substr(0, rest.find_first_not_of("0123456789")));
  return number.value_or(0) == 0 ? "ok" : "code " + std::to_string(*number);
}

void audit_call(admin::Audit& audit, const http::Request& request, Call& call) {
  if (!audit.on()) return;
  const std::string_view target = request.target;
  admin::AuditEntry entry{.at = call.now.wall,
                          .who = call.who,
                          .from = call.peer,
                          .action = request.method + " " + std::string(target.substr(0, target.find('?'))),
                          .detail = audited_body(*call.endpoint, request.body)};
  if (request.stream) entry.detail = "a streamed file";
  call.respond = [&audit, entry = std::move(entry), user = login_name(*call.endpoint, request.body),
                  respond = std::move(call.respond)](http::Response response) {
    admin::AuditEntry done = entry;
    done.result = outcome_of(response);
    // Anyone can claim a name, so a failed login has it in the detail only.
    if (done.who.empty() && done.result == "ok") done.who = user;
    audit.record(std::move(done));
    respond(std::move(response));
  };
}

}  // namespace meshmq::rest
