// The rates of all nodes over the last hours or days.

#include <algorithm>

#include "rest/contract/number.hpp"
#include "rest/contract/strict.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

struct HistorySpan {
  std::string_view name;
  std::int64_t minutes;  ///< of one point
  std::int64_t points;
};
constexpr HistorySpan history_spans[] = {{"1h", 1, 60}, {"6h", 1, 360}, {"24h", 5, 288}, {"7d", 30, 336}};

const HistorySpan* history_span(const Params& params) {
  const auto given = params.find("span");
  if (given == params.end()) return &history_spans[0];
  const auto* found = std::ranges::find(history_spans, std::string_view(given->second), &HistorySpan::name);
  return found == std::end(history_spans) ? nullptr : found;
}

/// The requesting node chooses the last minute, so that the points of all nodes line up.
void report_week(ApiServer& api, const Question& question, Now, const ReportDone& done) {
  const HistorySpan* span = history_span(question.params);
  const auto given = question.params.find("last");
  const auto last = number_of(given == question.params.end() ? std::string_view() : given->second);
  if (span == nullptr || !last)
    return done(Report::failure(Code::unknown, "this node does not support the request"));
  const std::int64_t first = static_cast<std::uint32_t>(*last) - (span->points - 1) * span->minutes;
  done(Report::one(to_json(api.context().name, api.week().points(first, span->minutes, span->points))));
}

void show_rate_history(ApiServer& api, const Call& call) {
  const HistorySpan* span = history_span(call.params);
  if (span == nullptr) return call.fail(Code::bad_parameter, "span must be 1h, 6h, 24h or 7d");
  const std::int64_t last = call.now.wall / WeekHistory::minute_ms / span->minutes * span->minutes;
  const Question question{"week", {{"span", std::string(span->name)}, {"last", std::to_string(last)}}};
  api.ask_all(question, call.now, [call, span, last](Gathered gathered) {
    std::vector<Json> nodes;
    for (const auto& [name, report] : gathered.reports) {
      // A node of an earlier version has no history, which must not hide that of the others.
      if (report.rows.empty()) gathered.unanswered.push_back(name);
      for (const std::string& row : report.rows) nodes.push_back(Json::raw(row));
    }
    call.ok(Json::object({{"at", last * WeekHistory::minute_ms},
                          {"interval_ms", span->minutes * WeekHistory::minute_ms},
                          {"nodes", Json::array(nodes)}}),
            gathered.notes());
  });
}

constexpr Parameter history_parameters[] = {{"span", "string", "`1h` (default), `6h`, `24h` or `7d`"}};
constexpr Endpoint history_routes[] = {
    {.method = "GET",
     .path = "/history",
     .name = "show_rate_history",
     .help = "Get the rates and connection counts of each running node, for up to seven days",
     .run = strictly<show_rate_history>,
     .data = "RateHistory",
     .query = history_parameters},
};
constexpr Reporter history_reports[] = {{"week", report_week}};

}  // namespace

std::span<const Endpoint> history_endpoints() {
  return history_routes;
}

std::span<const Reporter> history_reporters() {
  return history_reports;
}

}  // namespace meshmq::rest
