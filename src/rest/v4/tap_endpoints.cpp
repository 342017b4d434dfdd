// Live samples of published messages, for the dashboard's topic tree and Tools page.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>

#include "admin/context/listing.hpp"
#include "broker/observe/taps.hpp"
#include "node/access/access_admin.hpp"
#include "node/retained_and_delayed.hpp"
#include "rest/server/api_server.hpp"
#include "sasl/base64.hpp"
#include "topic/filter.hpp"
#include "topic/shared_filter.hpp"

namespace meshmq::rest {

namespace {

// Limits of a node between two reads, which its workers divide among themselves.
constexpr std::size_t tap_samples_max = 5000;
constexpr std::size_t tap_bytes_max = std::size_t{1} << 20;
/// With more workers the node's limits grow, so that a worker's share stays useful.
constexpr std::size_t tap_shares_max = 16;
constexpr std::size_t open_taps_max = 8;
constexpr std::size_t taps_reserved_for_administrators = 2;
constexpr std::size_t tap_id_bytes_max = 64;

struct TapRow {
  broker::TapSample sample;
  bool with_payload = false;

  Json json() const {
    const mqtt::Message& message = *sample.message;
    Call::Members row = {{"topic", message.topic()},           {"count", sample.count},
                         {"at", message.created_at()},         {"qos", static_cast<int>(message.qos())},
                         {"retain", message.retain()},         {"from_clientid", message.publisher()},
                         {"payload_size", sample.payload_size}};
    if (with_payload) row.emplace_back("payload", sasl::to_base64(message.payload()));
    return Json::object(row);
  }
};

Json tap_batch_json(std::string_view node, std::string_view state, std::uint64_t skipped,
                    const std::vector<TapRow>& rows) {
  return Json::object({{"node", node},
                       {"state", state},
                       {"skipped", skipped},
                       {"samples", Json::array(rows, [](const TapRow& row) { return row.json(); })}});
}

/// Viewers may read the retained table. The flag alone does not show that the message was stored there.
bool is_in_retained_table(admin::Context& context, const mqtt::Message& message) {
  if (!message.retain()) return false;
  const mqtt::MessagePtr stored = context.control.messages().retained_store().find(message.topic());
  return stored && stored->payload().starts_with(message.payload());
}

void report_tap_batches(admin::Context& context, bool administrator, const ReportDone& done,
                        const std::vector<node::QueryReply>& replies) {
  static constexpr std::array state_names = {"complete", "sampled", "opened", "refused"};
  const bool all_replied = replies.size() == context.control.access().config().workers;
  broker::TapState state = all_replied ? broker::TapState::complete : broker::TapState::sampled;
  std::uint64_t skipped = 0;
  std::vector<TapRow> rows;
  for (const node::QueryReply& reply : replies) {
    if (!reply.tap) continue;
    state = std::max(state, reply.tap->state);
    skipped += reply.tap->skipped;
    for (const broker::TapSample& sample : reply.tap->samples)
      rows.push_back({sample, administrator || is_in_retained_table(context, *sample.message)});
  }
  const auto report = std::make_shared<Report>();
  const std::size_t count = rows.size();
  auto format = [report, name = context.name, state, skipped, rows = std::move(rows)] {
    *report = Report::one(tap_batch_json(name, state_names[static_cast<std::size_t>(state)], skipped, rows));
  };
  admin::process_rows(context, count, std::move(format), [report, done] { done(std::move(*report)); });
}

void report_tap(ApiServer& api, const Question& question, Now now, const ReportDone& done) {
  Params params = question.params;
  if (!topic::is_valid_filter(params["topic"])) return done(Report::failure(Code::bad_topic, "bad_topic"));
  admin::Context& context = api.context();
  const bool administrator = params["role"] == "administrator";
  const auto shares = std::clamp<std::size_t>(context.control.access().config().workers, 1, tap_shares_max);
  node::Query query;
  query.kind = node::QueryKind::read_tap;
  query.tap = std::make_shared<const broker::TapRequest>(
      broker::TapRequest{.id = params["id"],
                         .filter = params["topic"],
                         .by_topic = params["per"] != "message",
                         .samples_max = tap_samples_max / shares,
                         .bytes_max = tap_bytes_max / shares,
                         .taps_max = open_taps_max - (administrator ? 0 : taps_reserved_for_administrators)});
  context.ask_workers(std::move(query), now, [&context, administrator, done](const auto& replies) {
    report_tap_batches(context, administrator, done, replies);
  });
}

void answer_tap_batches(ApiServer& api, const Call& call, Gathered gathered) {
  std::size_t bytes = 0;
  for (auto& [node, report] : gathered.reports) {
    if (report.rows.empty()) report = Report::one(tap_batch_json(node, "unsupported", 0, {}));
    bytes += report.rows.front().size();
  }
  answer_in_background(
      api, call, bytes / Budget::bytes_per_unit, [all = std::move(gathered)](const Call& out) {
        out.ok(Json::array(all.reports, [](const auto& one) { return Json::raw(one.second.rows.front()); }),
               all.notes());
      });
}

void read_tap(ApiServer& api, const Call& call) {
  const std::string filter(call.get("topic").empty() ? "#" : call.get("topic"));
  const std::string per(call.get("per").empty() ? "topic" : call.get("per"));
  if (!topic::is_valid_filter(filter)) return call.fail(Code::bad_topic, "invalid topic filter: " + filter);
  if (topic::is_shared(filter))
    return call.fail(Code::bad_topic,
                     "a tap cannot join a shared subscription or queue: use its topic filter");
  if (per != "topic" && per != "message")
    return call.fail(Code::bad_parameter, "per must be topic or message");
  if (call.get("id").size() > tap_id_bytes_max)
    return call.fail(Code::bad_parameter,
                     fmt::format("the tap ID is longer than {} bytes", tap_id_bytes_max));
  // Each account has its own IDs, so nobody can drain another's tap.
  const bool is_local = call.sso_subject.empty();
  const std::string_view local_kind = call.token.empty() ? "key" : "user";
  const std::string& account = is_local ? call.who : call.sso_subject;
  const std::string id =
      fmt::format("{} {}:{}{}", is_local ? local_kind : "oidc", account.size(), account, call.get("id"));
  const std::string role = call.all_rights ? "administrator" : "viewer";
  api.ask_all({"tap", {{"id", id}, {"topic", filter}, {"per", per}, {"role", role}}}, call.now,
              [&api, call](Gathered gathered) { answer_tap_batches(api, call, std::move(gathered)); });
}

constexpr Parameter tap_parameters[] = {
    {"topic", "string", "Topic filter; # by default"},
    {"per", "string",
     "topic (default): the last message and the count of each topic; message: each message"}};

constexpr Endpoint tap_rows[] = {
    {.method = "GET",
     .path = "/taps/:id",
     .name = "read_tap",
     .help = "Sample what was published on all nodes since the last request with this ID, if that was within "
             "15 s",
     .run = read_tap,
     .data = "[TapBatch]",
     .query = tap_parameters},
};

constexpr Reporter tap_reports[] = {{"tap", report_tap}};

}  // namespace

std::span<const Endpoint> tap_endpoints() {
  return tap_rows;
}

std::span<const Reporter> tap_reporters() {
  return tap_reports;
}

}  // namespace meshmq::rest
