#include "access/go_auth/http.hpp"

#include <fmt/format.h>

#include <boost/algorithm/string/predicate.hpp>
#include <boost/json/parse.hpp>
#include <utility>
#include <vector>

#include "access/go_auth/rules.hpp"
#include "base/json.hpp"
#include "url/url.hpp"

namespace meshmq::access::go_auth {

namespace {

using About = node::AuthQuestion::About;

bool has_true_ok(const boost::json::object& body) {
  bool ok = false;
  for (const auto& member : body) {
    if (boost::iequals(std::string_view(member.key()), "ok")) ok = member.value() == true;
  }
  return ok;
}

}  // namespace

std::string request_placeholders(About about) {
  if (about == About::connect) return "uPc";
  // answer_unasked() depends on the client ID.
  return about == About::topic ? "ucto" : "uc";
}

std::string request_body(const node::AuthQuestion& question, bool as_json) {
  std::vector<std::pair<std::string, std::string>> values;
  if (question.about == About::topic)
    values.emplace_back("acc", std::to_string(access_number(question.action)));
  if (question.about != About::rules) values.emplace_back("clientid", question.client_id);
  if (question.about == About::connect) values.emplace_back("password", question.password.value_or(""));
  if (question.about == About::topic) values.emplace_back("topic", question.topic);
  values.emplace_back("username", question.username);
  std::vector<std::pair<std::string, Json>> members;
  std::string form;
  for (const auto& [name, value] : values) {
    if (as_json) members.emplace_back(name, name == "acc" ? Json::raw(value) : Json(value));
    if (!as_json) form += fmt::format("{}{}={}", form.empty() ? "" : "&", name, url::encode_form(value));
  }
  return as_json ? Json::object(members).text() : form;
}

node::AuthAnswer read_response(About about, const http::Response& response, std::string_view format) {
  const auto refused = [about](const std::string& why) {
    return about == About::connect ? node::AuthAnswer::deny(mqtt::ReasonCode::not_authorized, why)
                                   : node::AuthAnswer::unknown(why);
  };
  if (response.status >= 500) return node::AuthAnswer::unusable(fmt::format("status {}", response.status));
  if (response.status / 100 != 2) return refused(fmt::format("status {}", response.status));
  if (format == "go_auth_text" && response.body != "ok") return refused("the body is not `ok`");
  if (format == "go_auth_json") {
    boost::system::error_code error;
    const boost::json::value body = boost::json::parse(response.body, error);
    if (!body.is_object()) return node::AuthAnswer::unusable("the body is not a JSON object");
    if (!has_true_ok(body.get_object())) return refused("`ok` is not true");
  }
  return about == About::rules ? superuser_rules() : node::AuthAnswer::allow();
}

}  // namespace meshmq::access::go_auth
