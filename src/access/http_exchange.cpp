#include "access/http_exchange.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "access/go_auth/http.hpp"
#include "access/http_answer.hpp"
#include "access/json_rights.hpp"
#include "base/json.hpp"
#include "base/text.hpp"
#include "node/access/auth_placeholders.hpp"
#include "url/url.hpp"

namespace meshmq::access {

using node::AuthQuestion;

namespace {

constexpr std::string_view form_type = "application/x-www-form-urlencoded";
constexpr std::string_view json_type = "application/json";

/// Services know EMQ X's words for a value that the client lacks.
std::string parameter_placeholder(const topic::Token& token, const AuthQuestion& question) {
  const char letter = token.letter;
  const bool is_undefined =
      letter == 'u' || letter == 'm' || (letter == 'P' && question.about != AuthQuestion::About::topic);
  return node::placeholder_value(token, question).value_or(is_undefined ? "undefined" : "null");
}

/// Within other text only `%u` and `%c` have a short form: a constant with `%P` must not leak the password.
topic::PlaceholderSet short_forms_of(std::string_view parameter) {
  return node::whole_placeholder(parameter, topic::http_placeholders) ? topic::http_placeholders
                                                                      : topic::name_placeholders;
}

std::string parameter_value(const std::string& written, const AuthQuestion& question) {
  const auto value_of = [&](const topic::Token& token) { return parameter_placeholder(token, question); };
  return topic::replace_placeholders(written, topic::http_placeholders, short_forms_of(written), value_of)
      .value_or("");
}

/// For URL, headers and `body`: only long forms count, and a missing value is empty. `escape` may fail.
template <class Escape>
std::optional<std::string> fill_template(std::string_view text, const AuthQuestion& question,
                                         const Escape& escape) {
  return topic::replace_placeholders(text, topic::http_placeholders, {}, [&](const topic::Token& token) {
    return escape(node::placeholder_value(token, question).value_or(""));
  });
}

std::string filled_text(std::string_view text, const AuthQuestion& question) {
  return fill_template(text, question, [](std::string value) { return value; }).value_or("");
}

Json filled_json(const boost::json::value& value, const AuthQuestion& question);

Json filled_object(const boost::json::object& object, const AuthQuestion& question) {
  std::vector<std::pair<std::string, Json>> members;
  for (const auto& member : object)
    members.emplace_back(filled_text(member.key(), question), filled_json(member.value(), question));
  return Json::object(members);
}

Json filled_json(const boost::json::value& value, const AuthQuestion& question) {
  if (value.is_string()) return filled_text(value.get_string(), question);
  if (value.is_object()) return filled_object(value.get_object(), question);
  if (!value.is_array()) return Json::raw(boost::json::serialize(value));
  return Json::array(value.get_array(),
                     [&](const boost::json::value& item) { return filled_json(item, question); });
}

/// Servers resolve `..` even if it is encoded.
std::optional<std::string> path_segment(const std::string& value) {
  return value == "." || value == ".." ? std::nullopt : std::optional(url::encode(value));
}

/// Servers drop the blanks around a header, so that `ann ` would pass for `ann`.
std::optional<std::string> header_text(const std::string& value) {
  const bool has_control = std::ranges::any_of(value, [](unsigned char c) { return c < ' ' || c == 0x7F; });
  return has_control || trim(value) != value ? std::nullopt : std::optional(value);
}

}  // namespace

Result<HttpQuestion> HttpQuestion::read(const BackendSettings& settings, const std::string& name) {
  HttpQuestion question;
  const std::string method = settings.text(name + ".method");
  question.method_ = method == "get" ? "GET" : method == "put" ? "PUT" : "POST";
  question.of_go_auth_ = settings.text("response_format").starts_with(go_auth::format_prefix);
  question.request_format_ = go_auth::request_format(settings.text("request_format"));
  if (!question.of_go_auth_ && question.request_format_ != go_auth::RequestFormat::http)
    return settings.wrong("request_format", "needs one of the go_auth_* values of response_format");
  question.posts_ = method != "get" || question.of_go_auth_;
  if (question.of_go_auth_ && settings.has(name + ".body"))
    return settings.wrong(name + ".body", "the formats of go-auth have fixed bodies");
  for (const auto step : {&HttpQuestion::read_url, &HttpQuestion::read_headers, &HttpQuestion::read_params}) {
    if (const auto done = (question.*step)(settings, name); !done) return tl::unexpected(done.error());
  }
  return question;
}

Result<void> HttpQuestion::read_url(const BackendSettings& settings, const std::string& name) {
  const std::string key = name + ".url";
  const std::string text = settings.text(key);
  if (const std::size_t first = text.find("${"); first != std::string::npos) {
    const std::size_t scheme = text.find("://");
    const std::size_t end = text.find_first_of("/?", scheme < text.find('/') ? scheme + 3 : 0);
    if (first < end)
      return settings.wrong(key, "placeholders are supported in the path and the query, not in the host");
    target_ = text.substr(end);
  }
  return read_web_address(settings, key).map([this](http::Url address) { address_ = std::move(address); });
}

Result<void> HttpQuestion::read_headers(const BackendSettings& settings, const std::string& name) {
  const bool has_body = settings.has(name + ".body");
  std::string type(has_body ? json_type : form_type);
  for (const auto& [written, value] : settings.below(name + ".headers")) {
    std::string header = lower_case(written);
    // Only the first, as in EMQ X: services expect what they have always got.
    const auto at = std::find(header.begin(), header.end(), '_');
    if (at != header.end() && (!has_body || header == "content_type")) *at = '-';
    if (header == "content-type") {
      type = value;
    } else {
      headers_.emplace_back(header, value);
    }
  }
  if (!posts_) return {};
  as_json_ = type.starts_with(json_type);
  if (!as_json_ && !type.starts_with(form_type))
    return settings.wrong(name + ".headers.content_type",
                          fmt::format("expected {} or {}", json_type, form_type));
  headers_.emplace_back("content-type", type);
  return {};
}

Result<void> HttpQuestion::read_params(const BackendSettings& settings, const std::string& name) {
  if (of_go_auth_) return {};
  if (!settings.has(name + ".body")) {
    for (const std::string& pair : split_list(settings.text(name + ".params"))) {
      const std::size_t sign = pair.find('=');
      if (sign == 0 || sign == std::string::npos)
        return settings.wrong(name + ".params", "expected comma-separated name=value pairs");
      params_.emplace_back(trim(pair.substr(0, sign)), trim(pair.substr(sign + 1)));
    }
    return {};
  }
  body_ = parse_json_object(settings.text(name + ".body"));
  if (!body_)
    return settings.wrong(name + ".body", R"(expected a JSON object, such as {"user": "${username}"})");
  if (as_json_) return {};
  for (const auto& member : *body_) {
    const boost::json::value& value = member.value();
    if (value.is_structured())
      return settings.wrong(name + ".body", "a form or a query cannot hold lists and objects");
    params_.emplace_back(member.key(),
                         value.is_string() ? std::string(value.get_string()) : boost::json::serialize(value));
  }
  return {};
}

node::AuthTemplate HttpQuestion::described() const {
  const std::string shown =
      target_.empty() ? shown_address(address_) : address_.origin() + target_.substr(0, target_.find('?'));
  node::AuthTemplate asked{method_ + ' ' + shown, {}};
  const auto note = [&](std::string_view text, topic::PlaceholderSet short_forms) {
    topic::replace_placeholders(text, topic::http_placeholders, short_forms, [&](const topic::Token& token) {
      if (asked.placeholders.find(token.letter) == std::string::npos) asked.placeholders += token.letter;
      return std::string();
    });
  };
  note(target_, {});
  for (const auto& [name, value] : headers_) note(value, {});
  if (body_) {
    note(boost::json::serialize(*body_), {});
    return asked;
  }
  for (const auto& [name, value] : params_) note(value, short_forms_of(value));
  return asked;
}

Result<http::Url> HttpQuestion::fill_url(const AuthQuestion& question) const {
  if (target_.empty()) return address_;
  const std::size_t mark = std::min(target_.find('?'), target_.size());
  const auto path = fill_template(std::string_view(target_).substr(0, mark), question, path_segment);
  if (!path) return fail(Errc::invalid_argument, "a value for the path of the URL is . or ..");
  const auto query = fill_template(std::string_view(target_).substr(mark), question,
                                   [](const std::string& value) { return url::encode(value); });
  return http::Url::parse(address_.origin() + *path + query.value_or(""));
}

std::string HttpQuestion::fill_params(const AuthQuestion& question) const {
  if (of_go_auth_) return go_auth::request_body(question, request_format_, as_json_);
  if (body_ && as_json_) return filled_object(*body_, question).text();
  std::vector<std::pair<std::string, Json>> members;
  std::string form;
  for (const auto& [written_name, written] : params_) {
    const std::string name = body_ ? filled_text(written_name, question) : written_name;
    const std::string value = body_ ? filled_text(written, question) : parameter_value(written, question);
    if (as_json_) {
      members.emplace_back(name, value);
    } else {
      form +=
          fmt::format("{}{}={}", form.empty() ? "" : "&", url::encode_form(name), url::encode_form(value));
    }
  }
  return as_json_ ? Json::object(members).text() : form;
}

Result<HttpQuestion::Filled> HttpQuestion::fill(const AuthQuestion& question) const {
  auto address = fill_url(question);
  if (!address) return tl::unexpected(address.error());
  Filled made{*std::move(address), {method_, {}, {}, {}, {}}};
  for (const auto& [name, written] : headers_) {
    auto value = fill_template(written, question, header_text);
    if (!value)
      return fail(
          Errc::invalid_argument,
          fmt::format("a value for the header {} has control characters or surrounding spaces", name));
    made.request.headers.emplace_back(name, *std::move(value));
  }
  if (const std::string value = go_auth::authorization(question, request_format_); !value.empty()) {
    if (!header_text(value))
      return fail(Errc::invalid_argument, "the token has control characters or trailing spaces");
    if (made.request.header("authorization").empty())
      made.request.headers.emplace_back("authorization", value);
  }
  std::string params = fill_params(question);
  if (posts_) {
    made.request.body = std::move(params);
  } else if (!params.empty()) {
    made.request.target = "?" + params;
  }
  return made;
}

}  // namespace meshmq::access
