#include "access/http_answer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>

#include "access/json_rights.hpp"
#include "base/text.hpp"
#include "topic/filter.hpp"
#include "url/url.hpp"

namespace meshmq::access {

using node::AuthAnswer;
using node::AuthQuestion;

namespace {

/// [RFC 9111 5.2.2]
std::optional<Duration> cache_lifetime(const http::Headers& headers) {
  constexpr std::string_view max_age = "max-age=";
  std::optional<Duration> lifetime;
  for (const auto& [name, value] : headers) {
    if (name != "cache-control") continue;
    for (const std::string& directive : split_list(lower_case(value))) {
      if (directive == "no-store" || directive == "no-cache") return Duration();
      if (!directive.starts_with(max_age)) continue;
      std::uint32_t seconds = 0;
      std::from_chars(directive.data() + max_age.size(), directive.data() + directive.size(), seconds);
      lifetime = std::chrono::seconds(seconds);
    }
  }
  return lifetime;
}

AuthAnswer answer_of_status(AuthQuestion::About about, unsigned status) {
  using enum mqtt::ReasonCode;
  const std::string why = fmt::format("status {}", status);
  if (status >= 500) {
    AuthAnswer answer = AuthAnswer::unusable(why);
    if (status == 504) answer.reason = server_busy;
    return answer;
  }
  if (status == 403 || about != AuthQuestion::About::connect) return AuthAnswer::deny(not_authorized, why);
  if (status == 400 || status == 401) return AuthAnswer::deny(bad_user_name_or_password, why);
  // No failure, which on_error = ignore would pass over: a service may well mean "no" by 404.
  return AuthAnswer::deny(status == 429 ? banned : server_unavailable, why);
}

/// Services write "no" as their databases do.
bool says_no(const boost::json::value& value) {
  return value == false || value == 0 || value == "false" || value == "0";
}

AuthAnswer accepted_with(const boost::json::object& body) {
  const auto given = [&](std::string_view name) {
    const auto* value = body.if_contains(name);
    return value == nullptr || value->is_null() ? nullptr : value;
  };
  AuthAnswer answer = AuthAnswer::allow();
  if (const auto* value = given("is_superuser")) {
    if (!says_no(*value) && !json_is_true(value))
      return AuthAnswer::unusable("is_superuser: expected true or false");
    // EMQ X 4.3 reads no member, so a number or a text makes no superuser by itself.
    if (value->is_bool() || says_no(*value)) answer.superuser = json_is_true(value);
  }
  answer.attributes = json_attributes(body);
  if (const auto* value = given("mountpoint")) {
    answer.mountpoint = json_text(body, "mountpoint");
    if (!value->is_string() || answer.mountpoint->size() > 1024 || answer.mountpoint->starts_with('$') ||
        !topic::is_valid_name(*answer.mountpoint + "t"))
      return AuthAnswer::unusable("mountpoint: expected a topic prefix without $, of at most 1024 bytes");
  }
  if (const auto* value = given("expire_at")) {
    answer.until = json_time(*value);
    if (!answer.until) return AuthAnswer::unusable("expire_at: expected Unix time in seconds");
  }
  if (const auto* value = given("acl")) {
    const auto rules = json_rules(*value);
    if (!rules) return AuthAnswer::unusable("acl: " + rules.error().message);
    answer.rules = *rules;
  }
  return answer;
}

/// A body that is not UTF-8 is read as ISO-8859-1, the default of servlet containers.
std::string body_as_utf8(const std::string& bytes) {
  std::string text = meshmq::plain_text(bytes);
  if (find_no_utf8(text) == std::string::npos) return text;
  std::string converted;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte >= 0x80) converted += static_cast<char>(0xC0 | byte >> 6);
    converted += static_cast<char>(byte >= 0x80 ? byte & 0xBF : byte);
  }
  return converted;
}

AuthAnswer answer_of_body(AuthQuestion::About about, const std::string& bytes) {
  const std::string text = body_as_utf8(bytes);
  if (text == "ignore" || text == "ignore\n") return AuthAnswer::unknown("ignore");
  const auto body = parse_json_object(text);
  // An object that is cut off or misspelt may have been a denial.
  if (!body)
    return trim(text).starts_with('{') ? AuthAnswer::unusable("the body is not valid JSON")
                                       : AuthAnswer::allow();
  const std::string result = lower_case(json_text(*body, "result"));
  if (result == "ignore") return AuthAnswer::unknown("result: ignore");
  const auto* written = body->if_contains("result");
  if (result == "deny" || (written != nullptr && *written == false))
    return AuthAnswer::deny(mqtt::ReasonCode::not_authorized, "result: deny");
  if (about == AuthQuestion::About::topic) return AuthAnswer::allow();
  AuthAnswer answer = accepted_with(*body);
  if (about == AuthQuestion::About::superuser && !answer.superuser.value_or(true))
    return AuthAnswer::unknown();
  return answer;
}

boost::json::object form_members(std::string_view form) {
  boost::json::object members;
  while (!form.empty()) {
    const std::string_view pair = form.substr(0, form.find('&'));
    form.remove_prefix(std::min(pair.size() + 1, form.size()));
    if (const std::size_t sign = pair.find('='); sign != std::string_view::npos)
      members[pair.substr(0, sign)] = url::decode(pair.substr(sign + 1), /*plus_is_space=*/true).value_or("");
  }
  return members;
}

/// Only an explicit `allow` accepts. What is not understood leaves the decision to the next backend.
AuthAnswer answer_of_result(AuthQuestion::About about, const http::Response& response) {
  if (response.status >= 500) return answer_of_status(about, response.status);
  if (response.status == 204) return AuthAnswer::allow();
  if (response.status != 200) return AuthAnswer::unknown(fmt::format("status {}", response.status));
  const std::string text = body_as_utf8(response.body);
  const std::string type = lower_case(response.content_type);
  const bool is_form = type.starts_with("application/x-www-form-urlencoded");
  if (!is_form && !type.empty() && !type.starts_with("application/json"))
    return AuthAnswer::unknown("the content type is neither JSON nor a form");
  auto body = is_form ? form_members(trim(text)) : parse_json_object(text);
  if (!body && trim(text).starts_with('{')) return AuthAnswer::unusable("the body is not valid JSON");
  const std::string result = body ? json_text(*body, "result") : std::string();
  if (result == "deny") return AuthAnswer::deny(mqtt::ReasonCode::not_authorized, "result: deny");
  if (result != "allow") return AuthAnswer::unknown("the result is neither allow nor deny");
  if (about == AuthQuestion::About::topic) return AuthAnswer::allow();
  if (auto* flag = body->if_contains("is_superuser")) *flag = json_is_true(flag);
  AuthAnswer answer = accepted_with(*body);
  return about == AuthQuestion::About::superuser && answer.superuser == false ? AuthAnswer::unknown()
                                                                              : answer;
}

}  // namespace

std::string lower_case(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

AuthAnswer read_http_answer(AuthQuestion::About about, const http::Response& response,
                            ResponseFormat format) {
  AuthAnswer answer = format == ResponseFormat::result ? answer_of_result(about, response)
                      : response.status == 200         ? answer_of_body(about, response.body)
                                                       : answer_of_status(about, response.status);
  answer.keep = cache_lifetime(response.headers);
  return answer;
}

}  // namespace meshmq::access
