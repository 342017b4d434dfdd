#include "rule/actions/web_hook.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "rule/actions/field_template.hpp"
#include "rule/actions/params.hpp"
#include "rule/sql/json.hpp"

namespace meshmq::rule {

namespace {

bool is_ascii_control(char c) {
  return static_cast<unsigned char>(c) < ' ' || c == '\x7f';
}

void escape_for_header(std::string& out, std::string_view text) {
  for (const char c : text) is_ascii_control(c) ? append_percent_escape(out, c) : out.push_back(c);
}

std::string header_name(std::string_view name) {
  std::string lower(name);
  for (char& c : lower) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return lower;
}

Result<void> check_headers(const Value& headers) {
  for (const Member& header : headers.members()) {
    const std::string name = header_name(header.name());
    if (name.empty() ||
        name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789!#$%&'*+-.^_`|~") != name.npos)
      return bad_param("headers", to_json(header.key) + " is not a valid header name");
    if (name == "content-length" || name == "transfer-encoding")
      return bad_param("headers", name + " is set for each request and cannot be configured");
    if (std::ranges::any_of(header.value.text(), is_ascii_control))
      return bad_param("headers", "the value of " + name + " contains a control character");
  }
  return {};
}

std::string content_type_of(const Value& params, const Value& config) {
  for (const Value* settings : {&params, &config}) {
    for (const Member& header : (*settings)["headers"].members()) {
      if (header_name(header.name()) == "content-type") return header_name(header.value.text());
    }
  }
  return "application/json";
}

/// Encodes what people type into a path, but a request line cannot hold.
std::string as_request_target(std::string_view path) {
  std::string target;
  for (const char c : path) {
    const bool allowed =
        c > ' ' && c < '\x7f' && std::string_view("#\"<>\\").find(c) == std::string_view::npos;
    allowed ? target.push_back(c) : append_percent_escape(target, c);
  }
  return target;
}

class WebHookFormat final : public RecordFormat {
 public:
  WebHookFormat(const Value& params, const Value& config, Dialect dialect)
      : method_(params["method"].text()) {
    std::string path = as_request_target(params["path"].text());
    if (!path.empty() && path[0] != '/' && path[0] != '?') path.insert(0, 1, '/');
    path_ = FieldTemplate(path, dialect, escape_for_url);
    std::string lines;
    for (const Member& header : params["headers"].members())
      lines += header_name(header.name()) + ":" + to_text(header.value, dialect) + "\n";
    headers_ = FieldTemplate(lines, dialect, escape_for_header);
    const std::string type = content_type_of(params, config);
    body_ = FieldTemplate::document(params["body"].text(), dialect, type.find("json") != type.npos);
    if (type.starts_with("application/x-www-form-urlencoded") && !body_.renders_json() &&
        !body_.source().is_placeholder())
      body_ = FieldTemplate(params["body"].text(), dialect, escape_for_url);
    if (path_.source().has_placeholders()) kind_ = web_hook_record::single_with_own_path;
    if (params["batch"].text() == "json_array") kind_ = web_hook_record::array_item;
    if (params["batch"].text() == "lines") kind_ = web_hook_record::line;
  }

  bool has_body() const { return method_ != "GET" && method_ != "DELETE"; }

  Result<mqtt::QoS> render(const ActionInput& input, RecordWriter& out) const override {
    std::string scratch;
    out.add(kind_);
    out.add(method_);
    auto done = path_.write(out, input, scratch);
    if (done) done = headers_.write(out, input, scratch);
    scratch.clear();
    if (done && has_body()) done = render_body(scratch, input);
    if (!done) return tl::unexpected(std::move(done.error()));
    out.add(scratch);
    if (body_.is_all_columns()) out.mark_all_columns(scratch.size());
    return mqtt::QoS::at_least_once;
  }

 private:
  /// One record of a batch must not be able to pass for several.
  Result<void> render_body(std::string& body, const ActionInput& input) const {
    constexpr std::size_t usual_bytes = 512;
    body.reserve(usual_bytes);
    if (auto done = body_.render(body, input); !done) return done;
    if (kind_ == web_hook_record::array_item && !body_.renders_json())
      append_as_json(body, std::exchange(body, {}));
    if (kind_ != web_hook_record::line) return {};
    body.erase(body.find_last_not_of("\r\n") + 1);
    const auto is_break = [](char c) { return c == '\r' || c == '\n'; };
    if (std::ranges::none_of(body, is_break)) return {};
    if (!parse_json(body)) return bad_param("body", "a line break is not allowed with batch = lines");
    std::ranges::replace_if(body, is_break, ' ');
    return {};
  }

  std::string_view kind_ = web_hook_record::single;
  std::string method_;
  FieldTemplate path_;
  FieldTemplate headers_;
  FieldTemplate body_;
};

Result<RecordFormatPtr> compile_web_hook(const Value& params, const Value& config, Dialect dialect) {
  if (auto checked = check_headers(params["headers"]); !checked) return tl::unexpected(checked.error());
  auto format = std::make_shared<WebHookFormat>(params, config, dialect);
  if (!format->has_body() && params["batch"].text("none") != "none")
    return bad_param("batch", "GET and DELETE requests have no body to batch");
  return format;
}

}  // namespace

std::vector<Param> http_params(bool verify_by_default) {
  using enum Param::Type;
  std::vector<Param> params = {
      {"url", string, "", "The http:// or https:// URL of the server.", true},
      {"connect_timeout", duration, R"("5s")", "How long connecting may take."},
      {"pool_size", number, "8", "The maximum number of concurrent requests from each node."},
      {"retry_statuses", array, "[301,302,307,308,401,403,404,405,407]",
       "The statuses that are retried besides 408, 429 and 5xx. Any other error rejects the record."}};
  add_timing_params(params, R"("5s")");
  add_tls_params(params, verify_by_default);
  return params;
}

Result<void> check_http_params(const Value& config) {
  const std::string url = header_name(config["url"].text());
  const std::size_t begin = url.starts_with("http://") ? 7 : url.starts_with("https://") ? 8 : url.size();
  const std::string authority = url.substr(begin, url.find_first_of("/?#", begin) - begin);
  if (authority.find('@') != authority.npos)
    return bad_param("url", "credentials are not allowed in the URL; use an authorization header");
  if (url.find("${") != url.npos) return bad_param("url", "placeholders belong in the action's path");
  if (authority.find(',') != authority.npos || !parse_servers(Value::object({{"url", authority}}), "url", 1))
    return bad_param("url", "expected http://HOST[:PORT][/PATH] or https://...");
  for (const Value& status : config["retry_statuses"].items()) {
    if (status.integer() < 300 || status.integer() > 499)
      return bad_param("retry_statuses", "expected numbers from 300 to 499");
  }
  if (auto checked = check_headers(config["headers"]); !checked) return checked;
  return check_connection_params(config);
}

ResourceType web_hook_type() {
  using enum Param::Type;
  std::vector<Param> params = http_params(false);
  params.push_back({"headers", object, "", "Headers for every request, such as credentials.", false, true});
  params.push_back({"enable_pipelining", boolean, "true",
                    "Accepted for EMQ X compatibility. A connection carries one request at a time."});
  const ActionType action{
      .name = "data_to_webserver",
      .title = "Data to web server",
      .description = "Sends each result in an HTTP request.",
      .params = {{"method",
                  string,
                  R"("POST")",
                  "The HTTP method.",
                  false,
                  false,
                  {"POST", "PUT", "PATCH", "GET", "DELETE"}},
                 {.name = "path",
                  .default_json = R"("")",
                  .description = "A template that is appended to the resource's URL.",
                  .sensitive = true},
                 {"headers", object, "", "Request headers. The values are templates.", false, true},
                 {"body", string, R"("")", "A template. Default: all columns as JSON."},
                 {"batch",
                  string,
                  R"("none")",
                  "Join the bodies of several results in one request.",
                  false,
                  false,
                  {"none", "json_array", "lines"}}},
      .compile = compile_web_hook};
  return {.name = "web_hook",
          .title = "Webhook",
          .description = "An HTTP server.",
          .params = std::move(params),
          .actions = {action},
          .check = check_http_params};
}

}  // namespace meshmq::rule
