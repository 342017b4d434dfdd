// One question to one node or to all of them.

#include <memory>
#include <utility>

#include "admin/context/ask_nodes.hpp"
#include "admin/context/listing.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

void answer_gathered_rows(ApiServer& api, const Call& call, Gathered gathered) {
  if (const Report* failed = gathered.failure()) return call.fail(failed->code, failed->message);
  std::size_t count = 0;
  for (const auto& [node, report] : gathered.reports) count += report.rows.size();
  answer_in_background(api, call, count, [gathered = std::move(gathered)](const Call& detached) {
    std::vector<Json> rows;
    for (const auto& [node, report] : gathered.reports) {
      for (const std::string& row : report.rows) rows.push_back(Json::raw(row));
    }
    detached.ok(Json::array(rows), gathered.notes());
  });
}

/// `data` is one value, or all of them.
void answer_node(ApiServer& api, const Call& call, const Question& question, bool list, Code silence) {
  const auto answered = [&api, call, list, silence](Result<Report> report) {
    if (!report) return call.fail(silence, report.error().message);
    if (report->code != Code::ok) return call.fail(report->code, report->message);
    if (!list) return report->rows.empty() ? call.ok() : call.ok(Json::raw(report->rows.front()));
    Gathered one;
    one.reports.emplace_back(call.get("node"), *std::move(report));
    answer_gathered_rows(api, call, std::move(one));
  };
  api.ask(std::string(call.get("node")), {question.name, question.params, call.caller_gone}, call.now,
          answered);
}

}  // namespace

Call::Members Gathered::notes() const {
  if (unanswered.empty()) return {};
  return {{"unanswered", Json::strings(unanswered)}};
}

const Report* Gathered::failure() const {
  for (const auto& [node, report] : reports) {
    if (report.code != Code::ok) return &report;
  }
  return nullptr;
}

void ApiServer::ask(const std::string& node, const Question& question, Now now, Answered done) {
  if (node == context_.name) {
    const Reporter* reporter = find_reporter(question.name);
    if (reporter == nullptr) return done(meshmq::fail(Errc::unsupported, "unsupported request"));
    return reporter->run(*this, question, now,
                         [done = std::move(done)](Report report) { done(std::move(report)); });
  }
  context_.ask_node(node, encode(question), now, [done = std::move(done)](const Result<std::string>& answer) {
    if (!answer) return done(tl::unexpected<Error>(answer.error()));
    done(decode_report(*answer));
  });
}

void ApiServer::ask_all(const Question& question, Now now, AllAnswered done) {
  const auto ask_one = [&](const std::string& node, auto take) { ask(node, question, now, take); };
  const auto collect = [done = std::move(done)](admin::NodeReplies<Report> replies) {
    Gathered gathered{{}, admin::silent_nodes(replies)};
    for (auto& [node, report] : replies) {
      if (report) gathered.reports.emplace_back(node, *std::move(report));
    }
    done(std::move(gathered));
  };
  // This node's rows first: a page of it costs no other node anything.
  admin::ask_nodes<Report>(admin::running_nodes_local_first(context_), ask_one, collect);
}

void answer_of_node(ApiServer& api, const Call& call, const Question& question, Code silence) {
  answer_node(api, call, question, false, silence);
}

void answer_rows_of_node(ApiServer& api, const Call& call, const Question& question) {
  answer_node(api, call, question, true, Code::badrpc);
}

void answer_rows_of_all(ApiServer& api, const Call& call, const Question& question) {
  api.ask_all({question.name, question.params, call.caller_gone}, call.now,
              [&api, call](Gathered gathered) { answer_gathered_rows(api, call, std::move(gathered)); });
}

void answer_in_background(ApiServer& api, const Call& call, std::size_t rows,
                          std::function<void(const Call&)> answer) {
  const auto response = std::make_shared<http::Response>();
  Call detached{};
  detached.endpoint = call.endpoint;
  detached.v5 = call.v5;
  detached.respond = [response](http::Response built) { *response = std::move(built); };
  admin::process_rows(api.context(), rows, std::bind_front(std::move(answer), std::move(detached)),
                      [call, response] { call.respond(std::move(*response)); });
}

}  // namespace meshmq::rest
