// The settings and records of webhooks.

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "json/json.hpp"
#include "rule/actions/field_template.hpp"
#include "rule/actions/http.hpp"
#include "rule/actions/params.hpp"

namespace meshmq::rule {

namespace {

void escape_for_header(std::string& out, std::string_view text) {
  for (const char c : text) is_ascii_control(c) ? append_percent_escape(out, c) : out.push_back(c);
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

  bool reads_only_placeholders() const override { return !has_body() || !body_.is_all_columns(); }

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
    if (!json::parse_json(body)) return bad_param("body", "a line break is not allowed with batch = lines");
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

Result<void> check_web_hook(const Value& config) {
  if (const std::int64_t retries = config["batch_retries"].integer(-1);
      retries < 0 || retries > 1'000'000'000)
    return bad_param("batch_retries", "expected a number from 0 to 1000000000");
  return check_http_params(config);
}

emqx5::Type http_connector_type() {
  using Form = emqx5::Field::Form;
  return {"http",
          "web_hook",
          "data_to_webserver",
          emqx5::with_tls({{"url", "url"},
                           {"headers", "headers", Form::same, R"({"accept":"application/json"})"},
                           {"pool_size", "pool_size"},
                           {"connect_timeout", "connect_timeout", Form::millis, R"("15s")"},
                           {"request_timeout", "request_timeout", Form::millis, R"("45s")"}},
                          ""),
          {{"method", "method"}, {"path", "path"}, {"headers", "headers"}, {"body", "body"}}};
}

}  // namespace

ResourceType web_hook_type() {
  using enum Param::Type;
  std::vector<Param> params = http_params(false);
  params.push_back({"headers", object, "", "Headers for every request, such as credentials.", false, true});
  params.push_back({"enable_pipelining", boolean, "true",
                    "Accepted for EMQ X compatibility. A connection carries one request at a time."});
  params.push_back(
      {"batch_retries", number, "3", "How often a failed batch is retried unchanged before it is divided."});
  params.push_back({"retry_after_scope",
                    string,
                    R"("sink")",
                    "Whether Retry-After pauses the whole sink or only the refused key.",
                    false,
                    false,
                    {"sink", "key"}});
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
          .check = check_web_hook,
          .connectors = {http_connector_type()}};
}

}  // namespace meshmq::rule
