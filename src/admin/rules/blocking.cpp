#include "admin/rules/blocking.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "json/json.hpp"

namespace meshmq::admin {

namespace {

using BlockingAction = node::BlockingRequest::Action;

// In the order of the enumeration.
constexpr std::string_view blocking_actions[] = {"blocking", "retry", "skip"};

Result<json::Value> blocking_total(const std::string& resource, BlockingAction action,
                                   const NodeAnswers& all) {
  const std::int64_t count = sum_of(all.answers, "count");
  json::Value records = json::Value::list();
  for (const json::Value& answer : all.answers) {
    if (const std::string_view why = answer["refusal"].text(); !why.empty())
      return fail(Errc::refused,
                  fmt::format("a record cannot be set aside: {}; {} others are being skipped", why, count));
    for (const json::Value& record : answer["records"].items()) {
      if (records.size() < node::BlockingReply::listed_max) records.push(record);
    }
  }
  if (count == 0 && action != BlockingAction::show) {
    if (all.unanswered.empty())
      return fail(Errc::not_found, fmt::format("no such record blocks a key of {}", resource));
    return fail(Errc::unreachable,
                fmt::format("the record may be on {}, which did not respond or runs an older version",
                            fmt::join(all.unanswered, ", ")));
  }
  json::Value unanswered = json::Value::list();
  for (const std::string& name : all.unanswered) unanswered.push(name);
  return json::Value::object(
      {{"count", count}, {"records", std::move(records)}, {"unanswered", std::move(unanswered)}});
}

}  // namespace

void ask_blocking(Context& context, const std::string& resource, const node::BlockingRequest& request,
                  Now now, std::function<void(const Result<json::Value>&)> done) {
  if (!integration_of(context).catalog().resources.contains(resource))
    return done(fail(Errc::not_found, fmt::format("resource {} does not exist", resource)));
  if (!request.client && (request.action == BlockingAction::skip || !request.record.empty()))
    return done(fail(Errc::invalid_argument, "clientid: required"));
  std::vector<std::string> words{std::string(blocking_actions[static_cast<std::size_t>(request.action)]),
                                 resource};
  if (request.client) words.push_back(*request.client);
  if (!request.record.empty()) words.push_back(request.record);
  survey_rule_nodes(context, words, now,
                    [resource, action = request.action, then = std::move(done)](const NodeAnswers& all) {
                      then(blocking_total(resource, action, all));
                    });
}

std::optional<node::BlockingRequest> read_blocking_request(std::span<const std::string> words) {
  if (words.size() < 2 || words.size() > 4 || (words.size() == 4 && words[3].empty())) return std::nullopt;
  const auto* action = std::ranges::find(blocking_actions, words[0]);
  if (action == std::end(blocking_actions)) return std::nullopt;
  node::BlockingRequest request{static_cast<BlockingAction>(action - blocking_actions)};
  if (words.size() > 2) request.client = words[2];
  if (words.size() > 3) request.record = words[3];
  if (request.action == BlockingAction::skip && !request.client) return std::nullopt;
  return request;
}

void add_blocking_reply(json::Value& answer, const node::BlockingReply& reply) {
  json::Value records = json::Value::list();
  for (const node::BlockingRecord& one : reply.listed)
    records.push(
        json::Value::object({{"id", one.id},
                             {"clientid", one.client},
                             {"timestamp", one.created_at},
                             {"attempts", std::uint64_t{one.attempts}},
                             {"error", one.error},
                             {"record", json::parse_json(one.description).value_or(json::Value::object())}}));
  answer.set("count", reply.count);
  answer.set("records", std::move(records));
  answer.set("refusal", reply.refusal);
}

}  // namespace meshmq::admin
