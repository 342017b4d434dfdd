#include "rest/openapi/openapi.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "base/json.hpp"
#include "rest/contract/endpoint.hpp"
#include "rest/contract/schema.hpp"

namespace meshmq::rest {

namespace {

using Members = std::vector<std::pair<std::string, Json>>;

Json of_type(std::string_view type) {
  return Json::raw(schema_of(type));
}

/// `:node` -> `{node}`; the names go to `params`.
std::string template_of(const std::string& path, std::vector<std::string>& params) {
  std::string result;
  for (std::size_t i = 0; i < path.size(); ++i) {
    if (path[i] != ':') {
      result += path[i];
      continue;
    }
    const std::size_t end = std::min(path.find('/', i), path.size());
    params.push_back(path.substr(i + 1, end - i - 1));
    result += "{" + params.back() + "}";
    i = end - 1;
  }
  return result;
}

Json parameters_of(const Endpoint& endpoint, const std::vector<std::string>& in_path) {
  std::vector<Json> list;
  for (const std::string& name : in_path) {
    list.push_back(
        Json::object({{"name", name}, {"in", "path"}, {"required", true}, {"schema", of_type("string")}}));
  }
  for (const Parameter& parameter : endpoint.query) {
    list.push_back(Json::object({{"name", parameter.name},
                                 {"in", "query"},
                                 {"description", parameter.help},
                                 {"schema", of_type(parameter.type)}}));
  }
  return Json::array(list);
}

Json meta_schema(Meta meta) {
  Members members;
  std::vector<std::string> required;
  if (meta != Meta::nodes) {
    for (const char* name : {"page", "limit", "count"}) {
      members.emplace_back(name, of_type("integer"));
      required.emplace_back(name);
    }
  }
  if (meta == Meta::more) {
    members.emplace_back("hasnext", of_type("boolean"));
    required.emplace_back("hasnext");
  }
  members.emplace_back("unanswered", of_type("[string]"));
  return Json::object({{"type", "object"},
                       {"properties", Json::object(members)},
                       {"required", Json::strings(required)},
                       {"additionalProperties", false}});
}

/// Done, or a failure: both have status 200 as in EMQ X 4.3.
Json envelope(const Endpoint& endpoint) {
  Members members = {{"code", Json::object({{"const", 0}})}};
  std::vector<std::string> required = {"code"};
  if (!endpoint.data.empty()) {
    members.emplace_back("data", of_type(endpoint.data));
    members.emplace_back("meta", meta_schema(endpoint.meta));
    required.emplace_back("data");
    if (endpoint.meta != Meta::nodes) required.emplace_back("meta");
  }
  const Json done = Json::object({{"type", "object"},
                                  {"properties", Json::object(members)},
                                  {"required", Json::strings(required)},
                                  {"additionalProperties", false}});
  return Json::object({{"oneOf", Json::array({done, of_type("Failure")})}});
}

Json content(std::string_view media, const Json& schema) {
  return Json::object({{std::string(media), Json::object({{"schema", schema}})}});
}

/// Errors that the HTTP server finds, such as a malformed query or too many failed logins, are plain text.
Json error_answer(std::string_view shape) {
  const Json media = Json::object({{"application/json", Json::object({{"schema", of_type(shape)}})},
                                   {"text/plain", Json::object({{"schema", of_type("string")}})}});
  return Json::object({{"description", "An error"}, {"content", media}});
}

/// The response of a route that has a media type of its own, and no envelope.
Json media_content(std::string_view media) {
  return content(media.substr(0, media.find(';')), of_type(media == "application/json" ? "any" : "string"));
}

Json v5_data(const Endpoint& endpoint) {
  if (endpoint.meta == Meta::nodes) return of_type(endpoint.data);
  const Members members = {{"data", of_type(endpoint.data)}, {"meta", meta_schema(endpoint.meta)}};
  return Json::object({{"type", "object"},
                       {"properties", Json::object(members)},
                       {"required", Json::strings({"data", "meta"})}});
}

/// The status tells the result, and there is no envelope.
Json v5_answers_of(const Endpoint& endpoint) {
  Members success = {{"description", endpoint.help}};
  if (!endpoint.data.empty()) success.emplace_back("content", content("application/json", v5_data(endpoint)));
  if (!endpoint.media.empty()) success.emplace_back("content", media_content(endpoint.media));
  Members answers;
  answers.emplace_back(std::to_string(success.size() > 1 ? endpoint.status : 204), Json::object(success));
  for (const unsigned other : endpoint.other_statuses)
    answers.emplace_back(std::to_string(other), Json::object(success));
  answers.emplace_back("default", error_answer("V5Error"));
  return Json::object(answers);
}

Json body_content(const Endpoint& endpoint) {
  if (endpoint.body != file_body) return content("application/json", of_type(endpoint.body));
  const Json form = Json::raw(R"({"type":"object","properties":{"filename":{"format":"binary"}}})");
  return Json::object({{"application/json", Json::object({{"schema", of_type("[object]")}})},
                       {"text/csv", Json::object({{"schema", of_type("string")}})},
                       {"multipart/form-data", Json::object({{"schema", form}})}});
}

Json answers_of(const Endpoint& endpoint) {
  if (endpoint.v5) return v5_answers_of(endpoint);
  const Json success = endpoint.media.empty() ? content("application/json", envelope(endpoint))
                                              : media_content(endpoint.media);
  Members answers = {{"200", Json::object({{"description", endpoint.help}, {"content", success}})}};
  if (endpoint.credentials != Credentials::none)
    answers.emplace_back("401", Json::object({{"description", "Missing or invalid credentials"}}));
  if (!endpoint.open_to_viewers())
    answers.emplace_back("403", Json::object({{"description", "Requires the administrator role"}}));
  answers.emplace_back("default", error_answer("Failure"));
  return Json::object(answers);
}

std::string least_role(const Endpoint& endpoint) {
  if (endpoint.credentials == Credentials::none) return "";
  return endpoint.open_to_viewers() ? "viewer" : "administrator";
}

Json operation_of(const Endpoint& endpoint, const std::vector<std::string>& in_path) {
  Members members = {{"operationId", endpoint.name},
                     {"summary", endpoint.help},
                     {"parameters", parameters_of(endpoint, in_path)},
                     {"responses", answers_of(endpoint)}};
  if (!endpoint.body.empty()) {
    members.emplace_back("requestBody", Json::object({{"required", !endpoint.optional_body},
                                                      {"content", body_content(endpoint)}}));
  }
  if (endpoint.credentials == Credentials::none)
    members.emplace_back("security", Json::array({}));
  else
    members.emplace_back("x-role", least_role(endpoint));
  return Json::object(members);
}

std::string small(std::string_view text) {
  std::string result(text);
  for (char& c : result) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return result;
}

Json paths() {
  std::vector<std::string> order;
  std::map<std::string, Members> by_path;
  std::vector<const Endpoint*> endpoints = all_endpoints();
  for (const Endpoint* endpoint : v5_endpoints()) endpoints.push_back(endpoint);
  for (const Endpoint* endpoint : endpoints) {
    std::vector<std::string> params;
    const std::string path = template_of(full_path(*endpoint), params);
    if (!by_path.contains(path)) order.push_back(path);
    by_path[path].emplace_back(small(endpoint->method), operation_of(*endpoint, params));
  }
  Members members;
  for (const std::string& path : order) members.emplace_back(path, Json::object(by_path[path]));
  return Json::object(members);
}

Json components() {
  Members schemas;
  for (const Shape& shape : shapes()) schemas.emplace_back(shape.name, Json::raw(schema_of(shape)));
  for (const Shape& shape : v5_shapes()) schemas.emplace_back(shape.name, Json::raw(schema_of(shape)));
  constexpr Field failure[] = {{"code", "integer", "Error code, as in EMQ X 4.3"},
                               {"message", "string", "Error message"}};
  schemas.emplace_back("Failure", Json::raw(schema_of(Shape{"Failure", "An error", failure})));
  const Json basic = Json::object(
      {{"type", "http"}, {"scheme", "basic"}, {"description", "ID and secret of an API application"}});
  const Json bearer = Json::object(
      {{"type", "http"}, {"scheme", "bearer"}, {"description", "Token returned by POST /api/v4/auth"}});
  return Json::object({{"schemas", Json::object(schemas)},
                       {"securitySchemes", Json::object({{"basic", basic}, {"bearer", bearer}})}});
}

std::string line_of(const Endpoint& endpoint) {
  std::string text = "| " + std::string(endpoint.method) + " | `" + full_path(endpoint) + "` | " +
                     std::string(endpoint.help);
  if (!endpoint.query.empty()) {
    text += "; parameters";
    for (const Parameter& parameter : endpoint.query) text += " `" + std::string(parameter.name) + "`";
  }
  const auto type = [](std::string_view name) {
    std::string cell = name.empty() ? "" : "`" + std::string(name) + "`";
    // A bar would begin another column.
    if (const std::size_t bar = cell.find('|'); bar != std::string::npos) cell.replace(bar, 1, "` or `");
    return cell;
  };
  const std::string data = endpoint.media.empty() ? type(endpoint.data) : std::string(endpoint.media);
  return text + " | " + type(endpoint.body) + " | " + data + " | " + least_role(endpoint) + " |\n";
}

std::string describe_version(const std::vector<const Endpoint*>& endpoints, std::span<const Shape> objects) {
  std::string text =
      "| method | path | description | body | data | minimum role |\n|---|---|---|---|---|---|\n";
  for (const Endpoint* endpoint : endpoints) text += line_of(*endpoint);
  text += "\n";
  for (const Shape& shape : objects) {
    text += "### " + std::string(shape.name) + "\n\n" + std::string(shape.help) + ".\n\n";
    text += "| field | type | description |\n|---|---|---|\n";
    for (const Field& field : shape.fields) {
      std::string type(field.type);
      if (const std::size_t bar = type.find('|'); bar != std::string::npos) type.replace(bar, 1, " or ");
      text += "| `" + std::string(field.name) + "` | " + type + (field.optional ? ", optional" : "") + " | " +
              std::string(field.help) + " |\n";
    }
    text += "\n";
  }
  return text;
}

}  // namespace

std::string openapi(std::string_view version) {
  return Json::object({{"openapi", "3.1.0"},
                       {"info", Json::object({{"title", "MeshMQ"}, {"version", version}})},
                       {"security", Json::array({Json::object({{"basic", Json::array({})}}),
                                                 Json::object({{"bearer", Json::array({})}})})},
                       {"paths", paths()},
                       {"components", components()}})
      .text();
}

std::string describe_endpoints() {
  std::vector<const Endpoint*> of_emqx5 = v5_endpoints();
  // These repeat rows of the first table.
  std::erase_if(of_emqx5, [](const Endpoint* endpoint) { return endpoint->path.starts_with("/meshmq"); });
  return describe_version(all_endpoints(), shapes()) +
         "## Routes of EMQX 5\n\nSee [EMQX 5's API](../operate/rest-api-v5.md) for statuses and "
         "pagination.\n\n" +
         describe_version(of_emqx5, v5_shapes());
}

}  // namespace meshmq::rest
