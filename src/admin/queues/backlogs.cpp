#include "admin/queues/backlogs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "admin/queues/survey.hpp"
#include "admin/queues/views.hpp"
#include "base/quantity.hpp"
#include "broker/queues/backlog_of.hpp"
#include "node/integration/integration.hpp"
#include "node/queues/queue_control.hpp"

namespace meshmq::admin {

namespace {

using broker::BacklogAction;

// In the order of their enumerations.
constexpr std::string_view backlog_actions[] = {"peek", "purge", "requeue"};
constexpr std::string_view backlog_kinds[] = {"queue", "session", "sink"};

constexpr std::int64_t backlog_limit_max = 500;

tl::unexpected<Error> no_such_sink(const std::string& id) {
  return fail(Errc::not_found, fmt::format("resource {} does not exist", id));
}

Result<broker::Backlog> find_backlog(Context& context, const BacklogCall& call) {
  const bool requeues = call.action == BacklogAction::requeue;
  if (call.kind == BacklogOf::session) return broker::backlog_of_client(call.name);
  if (call.kind == BacklogOf::sink) {
    broker::Backlog letters = context.control.integration().dead_letters(call.name);
    if (requeues && !letters.requeued) return no_such_sink(call.name);
    return letters;
  }
  const node::Declarations& declarations = context.control.queues().declarations();
  Result<broker::DeclaredQueue> queue = declarations.find(call.name);
  if (queue && !queue->holds_dead_letters && requeues)
    queue = declarations.find(call.name + std::string(broker::dead_queue_suffix));
  if (queue && !queue->holds_dead_letters && !call.only.empty())
    return fail(Errc::invalid_argument, "id: only dead letters can be purged singly");
  return queue.map(broker::backlog_of_queue);
}

Result<broker::BacklogRequest> backlog_request(Context& context, const BacklogCall& call) {
  const std::int64_t usual = call.kind == BacklogOf::sink ? 100 : 10;
  const std::int64_t limit = call.limit.empty() ? usual : parse_integer(call.limit).value_or(0);
  const std::int64_t page = call.page.empty() ? 1 : parse_integer(call.page).value_or(0);
  if (limit < 1 || limit > backlog_limit_max)
    return fail(Errc::invalid_argument,
                fmt::format("limit: expected a count from 1 to {}", backlog_limit_max));
  if (page < 1 || page > INT32_MAX)
    return fail(Errc::invalid_argument, fmt::format("page: expected a number from 1 to {}", INT32_MAX));
  return find_backlog(context, call).map([&](const broker::Backlog& backlog) {
    return broker::BacklogRequest{
        call.action,
        backlog,
        static_cast<std::size_t>(limit),
        static_cast<std::size_t>((page - 1) * limit),
        call.only,
        fmt::format("{} '{}'", backlog_kinds[static_cast<std::size_t>(call.kind)], call.name)};
  });
}

/// No node has reported the backlog.
Result<json::Value> absent_backlog(Context& context, const BacklogCall& call, bool all_answered) {
  if (!all_answered || call.kind == BacklogOf::queue)
    return fail(
        Errc::unreachable,
        fmt::format("'{}' may be on a node that did not respond or runs an older version", call.name));
  if (call.kind == BacklogOf::session)
    return fail(Errc::not_found, fmt::format("no running node has a session for '{}'", call.name));
  if (!context.control.integration().catalog().resources.contains(call.name)) return no_such_sink(call.name);
  // A sink gets the lane with its first dead letter.
  return backlog_view({}, context.name);
}

Result<json::Value> backlog_result(Context& context, const BacklogCall& call, const NodeAnswers& all) {
  // Until they are merged after a partition, several nodes can have it.
  const json::Value& longest = *std::ranges::max_element(
      all.answers, {}, [](const json::Value& one) { return one.is_object() ? one["count"].integer() : -1; });
  const bool all_answered = all.unanswered.empty() && std::ranges::all_of(all.answers, &json::Value::is_null);
  Result<json::Value> result = longest.is_object() ? longest : absent_backlog(context, call, all_answered);
  if (!result || call.only.empty() || (*result)["count"].integer() != 0) return result;
  if ((*result)["searching"].boolean())
    return fail(Errc::timed_out,
                fmt::format("{} has not been found yet; the request continues in the background", call.only));
  return fail(Errc::not_found,
              fmt::format("{} is not among the waiting dead letters of {}", call.only, call.name));
}

}  // namespace

BacklogCall backlog_call(BacklogAction action, BacklogOf kind, std::span<const std::string> words) {
  const auto word = [&](std::size_t index) { return index < words.size() ? words[index] : std::string(); };
  if (action == BacklogAction::peek) return {action, kind, word(0), word(1), word(2)};
  return {.action = action, .kind = kind, .name = word(0), .only = word(1)};
}

void ask_backlog(Context& context, const BacklogCall& call, Now now, const QueueDone& done) {
  if (const auto request = backlog_request(context, call); !request)
    return done(tl::unexpected<Error>(request.error()));
  const std::vector<std::string> words{std::string(backlog_actions[static_cast<std::size_t>(call.action)]),
                                       std::string(backlog_kinds[static_cast<std::size_t>(call.kind)]),
                                       call.name, call.action == BacklogAction::peek ? call.limit : call.only,
                                       call.page};
  survey_queue_nodes(context, words, now, [&context, call, done](const NodeAnswers& all) {
    done(backlog_result(context, call, all));
  });
}

bool answer_backlog_survey(Context& context, std::span<const std::string> words, Now now,
                           const std::function<void(const json::Value&)>& done) {
  if (words.size() < 3) return false;
  const auto* action = std::ranges::find(backlog_actions, words[0]);
  const auto* kind = std::ranges::find(backlog_kinds, words[1]);
  if (action == std::end(backlog_actions) || kind == std::end(backlog_kinds)) return false;
  const auto request =
      backlog_request(context, backlog_call(static_cast<BacklogAction>(action - backlog_actions),
                                            static_cast<BacklogOf>(kind - backlog_kinds), words.subspan(2)));
  if (request) ask_queue_worker(context, *request, now, done);
  return request.has_value();
}

}  // namespace meshmq::admin
