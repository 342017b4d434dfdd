// The chain of access: its state on every node, a trial, forgetting.

#include "admin/commands/auth_commands.hpp"
#include "rest/contract/body.hpp"
#include "rest/server/api_server.hpp"

namespace meshmq::rest {

namespace {

void report_chain(ApiServer& api, const Question&, Now, const ReportDone& done) {
  done(Report::one(admin::chain_json(api.context())));
}

/// A node too old to know the question counts as one that has not answered.
void list_chains(ApiServer& api, const Call& call) {
  api.ask_all({"access_chain"}, call.now, [call](Gathered gathered) {
    std::vector<Json> rows;
    for (const auto& [node, report] : gathered.reports) {
      if (report.rows.empty()) gathered.unanswered.push_back(node);
      for (const std::string& row : report.rows) rows.push_back(Json::raw(row));
    }
    call.ok(Json::array(rows), gathered.notes());
  });
}

void try_client(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  std::vector<std::string> words = {"auth", "try"};
  for (const std::string name : {"username", "password", "clientid", "peerhost", "zone"})
    words.push_back(name + "=" + body.text(name));
  if (!body.good()) return call.fail(body.code(), body.problem());
  answer_command(api, call, api.context().name, std::move(words));
}

void forget_clients(ApiServer& api, const Call& call) {
  Body body(call.body.get());
  std::vector<std::vector<std::string>> commands;
  for (const std::string name : {"username", "clientid"}) {
    if (body.has(name)) commands.push_back({"auth", "forget", name, body.needed(name)});
  }
  if (body.boolean("all", false)) commands.push_back({"auth", "forget", "all"});
  if (!body.good()) return call.fail(body.code(), body.problem());
  if (commands.size() != 1)
    return call.fail(Code::bad_parameter, "expected exactly one of username, clientid or all");
  answer_command(api, call, api.context().name, commands.front());
}

constexpr Endpoint chain_rows[] = {
    {.method = "GET",
     .path = "/access/chain",
     .name = "list_access_chain",
     .help = "List the authentication and ACL backends of all nodes in order, with state and counters",
     .run = list_chains,
     .data = "[AccessChain]"},
    {.method = "POST",
     .path = "/access/try",
     .name = "try_access",
     .help = "Test a login on each backend from this node, bypassing the cache",
     .run = try_client,
     .data = "AccessTrial",
     .body = "AccessClient"},
    {.method = "POST",
     .path = "/access/forget",
     .name = "forget_access",
     .help = "Clear cached results on all nodes, and disconnect clients that are no longer authorized",
     .run = forget_clients,
     .body = "AccessForget"},
};

constexpr Reporter chain_reports[] = {{"access_chain", report_chain}};

}  // namespace

std::span<const Endpoint> chain_endpoints() {
  return chain_rows;
}

std::span<const Reporter> chain_reporters() {
  return chain_reports;
}

}  // namespace meshmq::rest
