#include "access/go_auth/http.hpp"

#include <fmt/format.h>

#include <boost/algorithm/string/predicate.hpp>
#include <boost/json/parse.hpp>
#include <utility>
#include <vector>

#include "access/go_auth/rules.hpp"
#include "base/json.hpp"
#include "sasl/base64.hpp"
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

using RequestFields = std::vector<std::pair<std::string, std::string>>;

std::string login_password(const node::AuthQuestion& question) {
  return question.about == About::connect ? question.password.value_or("") : "";
}

RequestFields request_fields(const node::AuthQuestion& question, RequestFormat format) {
  const bool of_topic = question.about == About::topic;
  const std::string acc = std::to_string(of_topic ? access_number(question.action) : -1);
  if (format == RequestFormat::auth_plug) {
    return {{"username", question.username},
            {"password", login_password(question)},
            {"topic", of_topic ? question.topic : ""},
            {"acc", acc},
            {"clientid", of_topic ? question.client_id : ""}};
  }
  RequestFields values;
  if (of_topic) values = {{"acc", acc}, {"clientid", question.client_id}, {"topic", question.topic}};
  if (format == RequestFormat::jwt) return values;
  if (question.about == About::connect)
    values = {{"clientid", question.client_id}, {"password", login_password(question)}};
  values.emplace_back("username", question.username);
  return values;
}

}  // namespace

std::string request_placeholders(About about) {
  if (about == About::connect) return "uPc";
  // answer_unasked() depends on the client ID.
  return about == About::topic ? "ucto" : "uc";
}

RequestFormat request_format(std::string_view name) {
  if (name == "auth_plug") return RequestFormat::auth_plug;
  return name == "go_auth_jwt" ? RequestFormat::jwt : RequestFormat::http;
}

std::optional<node::AuthAnswer> answer_unsent(const node::AuthQuestion& question, RequestFormat format) {
  if (format != RequestFormat::auth_plug) return answer_unasked(question);
  if (question.about == About::connect && question.password.value_or("").empty())
    return node::AuthAnswer::unknown("a user name and a password are required");
  if (question.about != About::connect &&
      (question.username + question.client_id).find('/') != std::string::npos)
    return node::AuthAnswer::unknown("its user name or client ID has a slash");
  return answer_unasked(question);
}

std::string authorization(const node::AuthQuestion& question, RequestFormat format) {
  if (format == RequestFormat::http) return {};
  if (format == RequestFormat::jwt) return "Bearer " + question.username;
  return "Basic " + sasl::to_base64(question.username + ":" + login_password(question));
}

std::string request_body(const node::AuthQuestion& question, RequestFormat format, bool as_json) {
  const RequestFields values = request_fields(question, format);
  if (values.empty() && as_json) return "null";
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
