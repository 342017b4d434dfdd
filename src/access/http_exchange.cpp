#include "access/http_exchange.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>

#include "access/json_rights.hpp"
#include "base/json.hpp"
#include "base/text.hpp"
#include "node/access/auth_placeholders.hpp"
#include "topic/filter.hpp"
#include "url/url.hpp"

namespace meshmq::access {

using node::AuthAnswer;
using node::AuthQuestion;

namespace {

constexpr std::string_view http_letters = "ucaPCdprmAt";
constexpr std::string_view form_type = "application/x-www-form-urlencoded";

std::string in_small_letters(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

/// Services know EMQ X's words for a value that the client lacks.
std::string http_placeholder_value(char letter, const AuthQuestion& question) {
  const bool is_undefined =
      letter == 'u' || letter == 'm' || (letter == 'P' && question.about != AuthQuestion::About::topic);
  return node::placeholder_value(letter, question).value_or(is_undefined ? "undefined" : "null");
}

/// Within other text only `%u` and `%c` have a short form: a constant with `%P` must not leak the password.
template <class ValueOf>
std::string fill_parameter(std::string_view written, ValueOf&& value_of) {
  const bool whole = node::whole_placeholder(written, http_letters).has_value();
  return node::replace_placeholders(written, http_letters, whole ? http_letters : topic::name_letters,
                                    value_of)
      .value_or("");
}

std::string parameter_value(const std::string& written, const AuthQuestion& question) {
  return fill_parameter(written, [&](char letter) { return http_placeholder_value(letter, question); });
}

/// [RFC 9111 5.2.2]
std::optional<Duration> cache_lifetime(const http::Headers& headers) {
  constexpr std::string_view max_age = "max-age=";
  std::optional<Duration> lifetime;
  for (const auto& [name, value] : headers) {
    if (name != "cache-control") continue;
    for (const std::string& directive : split_list(in_small_letters(value))) {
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

bool says_yes(const boost::json::value& value) {
  return value == true || value == 1 || value == "true" || value == "1";
}

AuthAnswer accepted_with(const boost::json::object& body) {
  const auto given = [&](std::string_view name) {
    const auto* value = body.if_contains(name);
    return value == nullptr || value->is_null() ? nullptr : value;
  };
  AuthAnswer answer = AuthAnswer::allow();
  if (const auto* value = given("is_superuser")) {
    if (!says_no(*value) && !says_yes(*value))
      return AuthAnswer::unusable("is_superuser: expected true or false");
    // EMQ X 4.3 reads no member, so a number or a text makes no superuser by itself.
    if (value->is_bool() || says_no(*value)) answer.superuser = says_yes(*value);
  }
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
  const std::string result = in_small_letters(json_text(*body, "result"));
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

}  // namespace

Result<HttpQuestion> HttpQuestion::read(const BackendSettings& settings, const std::string& name) {
  auto address = read_web_address(settings, name + ".url");
  if (!address) return tl::unexpected(address.error());
  HttpQuestion question;
  question.address_ = *std::move(address);
  question.posts_ = settings.text(name + ".method") != "get";
  for (const std::string& pair : split_list(settings.text(name + ".params"))) {
    const std::size_t sign = pair.find('=');
    if (sign == 0 || sign == std::string::npos)
      return settings.wrong(name + ".params", "expected comma-separated name=value pairs");
    question.params_.emplace_back(trim(pair.substr(0, sign)), trim(pair.substr(sign + 1)));
  }
  if (auto headers = question.read_headers(settings, name); !headers) return tl::unexpected(headers.error());
  return question;
}

Result<void> HttpQuestion::read_headers(const BackendSettings& settings, const std::string& name) {
  std::string type(form_type);
  for (const auto& [written, value] : settings.below(name + ".headers")) {
    std::string header = in_small_letters(written);
    // Only the first, as in EMQ X: services expect what they have always got.
    if (const auto at = std::find(header.begin(), header.end(), '_'); at != header.end()) *at = '-';
    if (header == "content-type") {
      type = value;
    } else {
      headers_.emplace_back(header, value);
    }
  }
  if (!posts_) return {};
  as_json_ = type.starts_with("application/json");
  if (!as_json_ && !type.starts_with(form_type))
    return settings.wrong(name + ".headers.content_type",
                          fmt::format("expected application/json or {}", form_type));
  headers_.emplace_back("content-type", type);
  return {};
}

node::AuthTemplate HttpQuestion::described() const {
  node::AuthTemplate asked{(posts_ ? "POST " : "GET ") + shown_address(address_), {}};
  for (const auto& [name, value] : params_) {
    fill_parameter(value, [&](char letter) { return asked.placeholders += letter; });
  }
  return asked;
}

http::Request HttpQuestion::request(const AuthQuestion& question) const {
  std::vector<std::pair<std::string, Json>> members;
  std::string form;
  for (const auto& [name, written] : params_) {
    const std::string value = parameter_value(written, question);
    if (as_json_) {
      members.emplace_back(name, value);
    } else {
      form +=
          fmt::format("{}{}={}", form.empty() ? "" : "&", url::encode_form(name), url::encode_form(value));
    }
  }
  http::Request made{posts_ ? "POST" : "GET", {}, headers_, {}, {}};
  if (posts_) {
    made.body = as_json_ ? Json::object(members).text() : form;
  } else if (!form.empty()) {
    made.target = "?" + form;
  }
  return made;
}

AuthAnswer read_http_answer(AuthQuestion::About about, const http::Response& response) {
  AuthAnswer answer = response.status == 200 ? answer_of_body(about, response.body)
                                             : answer_of_status(about, response.status);
  answer.keep = cache_lifetime(response.headers);
  return answer;
}

}  // namespace meshmq::access
