#include "sinks/http_protocols.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "rule/actions/field_template.hpp"
#include "rule/actions/influxdb.hpp"
#include "rule/actions/web_hook.hpp"
#include "sasl/base64.hpp"
#include "sinks/http_destination.hpp"
#include "sinks/rejection.hpp"
#include "url/url.hpp"

namespace meshmq::sinks {

namespace {

namespace hook = rule::web_hook_record;

std::string_view field_of(const rule::Record& record, std::size_t index) {
  return record.fields[index].value_or("");
}

void add_default_header(http::Request& request, const std::string& name, const std::string& value) {
  if (std::ranges::none_of(request.headers, [&](const auto& header) { return header.first == name; }))
    request.headers.emplace_back(name, value);
}

class WebHookProtocol final : public HttpProtocol {
 public:
  explicit WebHookProtocol(const rule::Value& config) {
    for (const rule::Member& header : config["headers"].members()) {
      std::string name(header.name());
      for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
      headers_.emplace_back(std::move(name), rule::to_text(header.value, rule::Dialect::v5));
    }
  }

  bool understands(const rule::Record& record) const override {
    return record.fields.size() == hook::field_count &&
           field_of(record, hook::kind).starts_with(hook::single);
  }

  void append_group(std::string& out, const rule::Record& record) const override {
    const std::string_view kind = field_of(record, hook::kind);
    if (kind != hook::array_item && kind != hook::line) return;
    for (const auto field : {hook::kind, hook::method, hook::path, hook::headers})
      out.append(field_of(record, field)).append(1, '\n');
  }

  http::Request request(Records records) const override {
    const rule::Record& first = *records[0];
    const std::string_view kind = field_of(first, hook::kind);
    http::Request result;
    result.method = field_of(first, hook::method);
    result.target = field_of(first, hook::path);
    for (const rule::Record* record : records) {
      if (kind == hook::array_item) result.body += result.body.empty() ? '[' : ',';
      result.body += field_of(*record, hook::body);
      if (kind == hook::line) result.body += '\n';
    }
    if (kind == hook::array_item) result.body += ']';
    add_headers(result, field_of(first, hook::headers));
    add_default_header(result, "content-type",
                       kind == hook::line ? "application/x-ndjson" : "application/json");
    add_default_header(result, "idempotency-key", rule::record_id_text(request_id(records)));
    return result;
  }

  Json describe(const rule::Record& record) const override {
    return Json::object({{"method", field_of(record, hook::method)},
                         {"path", field_of(record, hook::path)},
                         {"body", field_as_json(record.fields[hook::body])}});
  }

  bool has_own_url(const rule::Record& record) const override {
    return field_of(record, hook::kind) == hook::single_with_own_path;
  }

 private:
  /// Of one record it is the record's id. It repeats only for the same records in the same order.
  static std::uint64_t request_id(Records records) {
    constexpr std::uint64_t odd_multiplier = 0x9E3779B97F4A7C15;
    std::uint64_t id = 0;
    for (const rule::Record* record : records) id = id * odd_multiplier + record->id;
    return id;
  }

  /// `lines` has `name:value\n` for each of the action's headers, which take precedence.
  void add_headers(http::Request& to, std::string_view lines) const {
    for (std::size_t end = 0; (end = lines.find('\n')) != std::string_view::npos;
         lines.remove_prefix(end + 1)) {
      const std::size_t colon = std::min(lines.find(':'), end - 1);
      to.headers.emplace_back(lines.substr(0, colon), lines.substr(colon + 1, end - colon - 1));
    }
    for (const auto& [name, value] : headers_) add_default_header(to, name, value);
  }

  http::Headers headers_;
};

class InfluxProtocol final : public HttpProtocol {
 public:
  explicit InfluxProtocol(const rule::Value& config) {
    empty_.method = "POST";
    // The default precision of both versions is nanoseconds.
    empty_.target = config["bucket"].text().empty() ? "/write" : "/api/v2/write";
    char separator = '?';
    for (const auto& [name, param] :
         {std::pair{"db", "database"}, {"rp", "retention_policy"}, {"bucket", "bucket"}, {"org", "org"}}) {
      if (const std::string_view value = config[param].text(); !value.empty())
        empty_.target += fmt::format("{}{}={}", std::exchange(separator, '&'), name, url::encode(value));
    }
    empty_.headers.emplace_back("content-type", "text/plain; charset=utf-8");
    const std::string login = fmt::format("{}:{}", config["username"].text(), config["password"].text());
    if (login != ":") empty_.headers.emplace_back("authorization", "Basic " + sasl::to_base64(login));
    if (const std::string_view token = config["token"].text(); !token.empty())
      empty_.headers.emplace_back("authorization", fmt::format("Token {}", token));
  }

  bool understands(const rule::Record& record) const override {
    return record.fields.size() % 2 == 1 && record.fields[0] == rule::influxdb_record;
  }
  void append_group(std::string& out, const rule::Record& /*record*/) const override { out += '*'; }

  http::Request request(Records records) const override {
    http::Request result = empty_;
    for (const rule::Record* record : records) append_lines(result.body, *record);
    return result;
  }

  Json describe(const rule::Record& record) const override {
    std::string lines;
    append_lines(lines, record);
    return Json::object({{"lines", field_as_json(lines)}});
  }

  std::optional<http::Request> probe() const override { return empty_; }

 private:
  /// A point replaces another with the same series and time. That makes a retry harmless, but two messages
  /// within a millisecond need different times, which Record::nanos provides.
  static void append_lines(std::string& out, const rule::Record& record) {
    constexpr std::uint64_t ns_per_ms = 1'000'000;
    const fmt::format_int arrival(static_cast<std::uint64_t>(record.created_at) * ns_per_ms + record.nanos);
    for (std::size_t i = 1; i < record.fields.size(); i += 2) {
      out.append(field_of(record, i)).append(1, ' ');
      out.append(record.fields[i + 1].value_or(std::string_view(arrival.data(), arrival.size())))
          .append(1, '\n');
    }
  }

  http::Request empty_;
};

}  // namespace

Result<DestinationPtr> make_web_hook_destination(const Setup& setup) {
  return make_http_destination(setup, std::make_unique<WebHookProtocol>(setup.config));
}

Result<DestinationPtr> make_influxdb_destination(const Setup& setup) {
  return make_http_destination(setup, std::make_unique<InfluxProtocol>(setup.config));
}

}  // namespace meshmq::sinks
