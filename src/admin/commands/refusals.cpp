#include "admin/commands/refusals.hpp"

#include <algorithm>

#include "admin/commands/command.hpp"
#include "admin/commands/every_node.hpp"
#include "admin/context/row.hpp"
#include "rule/sql/json.hpp"

namespace meshmq::admin {

namespace {

template <class Row, class Time>
void keep_latest_refusals(std::vector<Row>& rows, Time time) {
  std::ranges::stable_sort(rows, std::greater(), time);
  rows.resize(std::min(rows.size(), broker::refusals_listed_max));
}

Json refusal_json(const std::string& node, const broker::RefusalRecord* record) {
  return Json::object({{"node", node},
                       {"clientid", record->client_id},
                       {"username", record->username},
                       {"peername", record->peer},
                       {"kind", name_of(record->kind)},
                       {"topic", record->topic},
                       {"reason", record->reason},
                       {"count", record->count},
                       {"first_at", record->first_at},
                       {"last_at", record->last_at}});
}

/// A CONNECT may be refused before it reaches its home worker, so every worker is asked.
void answer_local_refusals(Context& context, const Call& call) {
  const auto reply_with = [&context, call](const std::vector<node::QueryReply>& replies) {
    std::vector<const broker::RefusalRecord*> records;
    for (const node::QueryReply& reply : replies) {
      for (const broker::RefusalRecord& record : reply.refusals) records.push_back(&record);
    }
    keep_latest_refusals(records, &broker::RefusalRecord::last_at);
    call.done({Outcome::done, Json::array(records, std::bind_front(refusal_json, context.name)).text()});
  };
  context.query(node::QueryKind::refusals, call.words[1], call.now, reply_with);
}

std::string refusal_line(const rule::Value& row) {
  return format_row(
      "Refusal({}, kind={}, topic={}, count={}, last_at={}, username={}, peername={}, node={}, reason={})\n",
      row["clientid"].text(), row["kind"].text(), row["topic"].text(), row["count"].integer(),
      format_datetime(row["last_at"].integer()), row["username"].text(), row["peername"].text(),
      row["node"].text(), row["reason"].text());
}

void print_refusals(const Call& call, const RecentRefusals& refusals) {
  Answer printed{Outcome::done, call.json ? refusals.json().text() + "\n" : ""};
  if (!call.json) {
    for (const rule::Value& row : refusals.rows) printed.text += refusal_line(row);
  }
  for (const std::string& node : refusals.unanswered)
    printed.notice += format_row("Missing: {} is not responding, or runs an older version\n", node);
  call.done(std::move(printed));
}

}  // namespace

Json RecentRefusals::json() const {
  return Json::array(rows, [](const rule::Value& row) { return Json::raw(rule::to_json(row)); });
}

void gather_refusals(Context& context, const std::string& client_id, Now now,
                     const std::function<void(const RecentRefusals&)>& done) {
  run_on_every_node(
      context, {{"clients", "local-refusals", client_id}}, now, [done](const AnswersByNode& answers) {
        RecentRefusals refusals;
        for (const auto& [node, answer] : answers) {
          const rule::Value rows =
              answer ? rule::parse_json(answer->text).value_or(rule::Value()) : rule::Value();
          if (!rows.is_list()) refusals.unanswered.push_back(node);
          for (const rule::Value& row : rows.items()) refusals.rows.push_back(row);
        }
        keep_latest_refusals(refusals.rows, [](const rule::Value& row) { return row["last_at"].integer(); });
        done(refusals);
      });
}

bool run_refusals(Context& context, const Call& call) {
  if (call.is("local-refusals", 1)) {
    answer_local_refusals(context, call);
  } else if (call.is("refusals", 0) || call.is("refusals", 1)) {
    gather_refusals(context, call.words.size() == 2 ? call.words[1] : "", call.now,
                    std::bind_front(print_refusals, call));
  } else {
    return false;
  }
  return true;
}

}  // namespace meshmq::admin
