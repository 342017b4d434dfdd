#include "rest/server/v5_request.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <boost/json/parse.hpp>
#include "admin/context/accounts.hpp"
#include "rest/contract/body.hpp"
#include "rest/contract/number.hpp"
#include "rest/contract/schema.hpp"

namespace meshmq::rest {

namespace {

template <class Known>
tl::unexpected<Error> unknown_name(std::string_view what, std::string_view name, const Known& known) {
  std::string names;
  for (const auto& one : known) names.append(names.empty() ? "" : ", ").append(one.name);
  return fail(Errc::invalid_argument,
              fmt::format("unknown {} '{}'; expected {}", what, name, names.empty() ? "none" : names));
}

Result<void> check_v5_parameter(const Endpoint& endpoint, const std::string& name, const std::string& value) {
  const auto known = std::ranges::find(endpoint.query, name, &Parameter::name);
  if (known == endpoint.query.end()) return unknown_name("parameter", name, endpoint.query);
  if (known->type == "boolean" && value != "true" && value != "false")
    return fail(Errc::invalid_argument, name + " must be true or false");
  if (known->type == "integer" && !number_of(value))
    return fail(Errc::invalid_argument, name + " must be a non-negative integer");
  return {};
}

Result<void> read_v5_query(Call& call, std::string_view target) {
  const Endpoint& endpoint = *call.endpoint;
  Params seen;
  for (std::size_t at = target.find('?'); at != std::string_view::npos; at = target.find('&')) {
    target.remove_prefix(at + 1);
    for (const auto& [name, value] : parse_query(target.substr(0, target.find('&'))).value_or(Params())) {
      if (const auto [earlier, is_first] = seen.emplace(name, value); !is_first) {
        const auto known = std::ranges::find(endpoint.query, name, &Parameter::name);
        if (known == endpoint.query.end() || !known->repeats)
          return fail(Errc::invalid_argument, name + " may be given only once");
        call.params[name] = earlier->second.append(1, '\0').append(value);
      }
      if (value.empty()) continue;
      if (auto checked = check_v5_parameter(endpoint, name, value); !checked) return checked;
    }
  }
  return {};
}

/// Removes null members. Wrong types are left to the handler.
Result<void> check_v5_members(std::string_view type, boost::json::value& value) {
  if (type.starts_with('[') && value.is_array()) {
    for (boost::json::value& item : value.get_array()) {
      if (auto checked = check_v5_members(type.substr(1, type.size() - 2), item); !checked) return checked;
    }
  }
  const auto known = type.starts_with("V5") ? v5_shapes() : shapes();
  const auto shape = std::ranges::find(known, type, &Shape::name);
  if (shape == known.end() || !value.is_object()) return {};
  boost::json::object given;
  for (auto& member : value.get_object()) {
    if (member.value().is_null()) continue;
    const std::string_view name = member.key();
    const auto field = std::ranges::find(shape->fields, name, &Field::name);
    if (field == shape->fields.end()) return unknown_name("field", name, shape->fields);
    if (auto checked = check_v5_members(field->type, member.value()); !checked) return checked;
    given.emplace(name, std::move(member.value()));
  }
  value = std::move(given);
  return {};
}

/// The only part of a form [RFC 7578], or else the whole body.
Result<std::string_view> uploaded_file(const http::Request& request) {
  const std::string_view body = request.body;
  if (!request.header("content-type").starts_with("multipart/form-data")) return body;
  const std::string delimiter = fmt::format("\r\n{}", body.substr(0, body.find("\r\n")));
  const std::size_t headers_end = body.find("\r\n\r\n");
  const std::size_t end =
      headers_end == std::string_view::npos ? headers_end : body.find(delimiter, headers_end + 4);
  if (!body.starts_with("--") || end == std::string_view::npos ||
      body.substr(end + delimiter.size(), 2) != "--")
    return fail(Errc::malformed, "the form must have exactly one part, the file");
  return body.substr(headers_end + 4, end - headers_end - 4);
}

}  // namespace

Result<void> read_v5_request(const http::Request& request, Call& call) {
  const Endpoint& endpoint = *call.endpoint;
  if (auto checked = read_v5_query(call, request.target); !checked || endpoint.body.empty()) return checked;
  if (endpoint.streams_body) {
    call.body_stream = request.stream;
    call.body_text = request.body;
    return {};
  }
  if (endpoint.body == file_body)
    return uploaded_file(request).map([&](std::string_view file) { call.body_text = file; });
  boost::system::error_code error;
  // ApiServer::parse() has made it, and nobody else refers to it yet.
  auto body = std::const_pointer_cast<boost::json::value>(call.body);
  if (request.body.empty() && endpoint.optional_body)
    body = std::make_shared<boost::json::value>(boost::json::object());
  if (!body) body = std::make_shared<boost::json::value>(boost::json::parse(request.body, error));
  if (error) return fail(Errc::malformed, "the body is not valid JSON: " + error.message());
  call.body = body;
  call.body_text = request.body;
  return check_v5_members(endpoint.body, *body);
}

bool needs_private_secret(const Endpoint& endpoint, const http::Request& request) {
  // A token comes from a login, and the default secret of an API key is accepted only for `localhost`.
  if (endpoint.credentials != Credentials::none) return true;
  const auto login = parse_body(request.body);
  return endpoint.path == "/login" && login &&
         Body(login->get()).text("password") != admin::well_known_password;
}

}  // namespace meshmq::rest
