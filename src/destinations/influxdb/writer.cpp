// The requests that write to InfluxDB.

#include <fmt/format.h>
#include <cstdlib>
#include <set>
#include <utility>

#include "destinations/influxdb/record.hpp"
#include "json/value.hpp"
#include "sasl/base64.hpp"
#include "sinks/http_destination.hpp"
#include "sinks/rejection.hpp"
#include "url/url.hpp"

namespace meshmq::sinks {

namespace {

class InfluxProtocol final : public HttpProtocol {
 public:
  explicit InfluxProtocol(const json::Value& config) {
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

  /// Some versions answer the empty probe with 400 too, so the status does not tell. Where a response cites a
  /// point, its quotes are escaped and do not match.
  bool blames_settings(const http::Response& response) const override {
    const auto has = [&](std::string_view text) { return response.body.find(text) != std::string::npos; };
    return response.status == 400 &&
           (has("Please provide either orgID or org\"") || has("\"database is required\""));
  }

  bool may_regroup() const override { return true; }

  /// The message about a partial write ends with the number of points that were dropped.
  bool rejects_all(Records records, const http::Response& response) const override {
    std::size_t points = 0;
    for (const rule::Record* record : records) points += record->fields.size() / 2;
    return response.body.find(fmt::format(" dropped={}\"", points)) != std::string::npos;
  }

  /// InfluxDB 3 numbers the lines from 1. It confirms a write only once a second, so halving would be slow.
  std::vector<std::size_t> named_in(Records records, const http::Response& response) const override {
    std::set<std::size_t> lines;
    for (const std::string_view label : {"\"line_number\":", " line "}) {
      for (std::size_t at = 0; (at = response.body.find(label, at)) != std::string::npos;) {
        at += label.size();
        lines.insert(std::strtoul(response.body.c_str() + at, nullptr, 10));
      }
    }
    std::vector<std::size_t> named;
    for (std::size_t i = 0, last_line = 0; i < records.size(); ++i) {
      const auto next = lines.upper_bound(last_line);
      last_line += records[i]->fields.size() / 2;
      if (next != lines.end() && *next <= last_line) named.push_back(i);
    }
    return named;
  }

  std::optional<http::Request> probe() const override { return empty_; }

  bool is_overloaded(const http::Response& response) const override {
    const auto says = [&](std::string_view text) { return response.body.find(text) != std::string::npos; };
    return response.status == 500 && (says("cache-max-memory-size") || says("timeout"));
  }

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

Result<DestinationPtr> make_influxdb_destination(const Setup& setup) {
  return make_http_destination(setup, std::make_unique<InfluxProtocol>(setup.config));
}

}  // namespace meshmq::sinks
