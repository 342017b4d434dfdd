#include "server/management/remote_calls.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "admin/operations/messages.hpp"
#include "net/io/step_meter.hpp"
#include "node/backup/transfer.hpp"
#include "node/contract/submissions.hpp"
#include "server/management/call_audit.hpp"

namespace meshmq::server {

namespace {

using erldist::Term;
using Kind = erldist::Term::Kind;

bool is(const erldist::RpcCall& call, std::string_view module, std::string_view function, std::size_t arity) {
  return call.module == module && call.function == function && call.arguments.size() == arity;
}

/// A list of strings; binaries and atoms are taken for strings too.
std::optional<std::vector<std::string>> words_of(const Term& term) {
  if (term.kind != Kind::list || term.improper) return std::nullopt;
  std::vector<std::string> words;
  for (const Term& item : term.items) {
    if (item.kind == Kind::atom) {
      words.push_back(item.text);
      continue;
    }
    auto text = erldist::text_of(item);
    if (!text) return std::nullopt;
    words.push_back(std::move(*text));
  }
  return words;
}

Term error_term(std::string_view reason) {
  return Term::tuple({Term::atom("error"), Term::binary(reason)});
}

Term atoms(const std::vector<std::string>& names) {
  std::vector<Term> items;
  for (const std::string& name : names) items.push_back(Term::atom(name));
  return Term::list(std::move(items));
}

/// The node that calls, and the user there if it says one.
std::string who_calls(const erldist::RpcCall& call, const std::vector<std::string>& options) {
  constexpr std::string_view by = "by=";
  constexpr std::size_t user_bytes_max = 256;
  const auto user = std::find_if(options.begin(), options.end(),
                                 [&](const auto& option) { return option.starts_with(by); });
  if (user == options.end()) return call.caller;
  return fmt::format("{} ({})", std::string_view(*user).substr(by.size(), user_bytes_max), call.caller);
}

}  // namespace

void RemoteCalls::call(const erldist::RpcCall& call, Now now, Done done, admin::CallerGone caller_gone) {
  if (is(call, "emqx_ctl", "run_command", 1) || is(call, "meshmq_ctl", "run_command", 1) ||
      is(call, "meshmq_ctl", "run_command", 2)) {
    return run_command(call, now, std::move(done), std::move(caller_gone));
  }
  if (call.module == node::backup::rpc_module && backup) return backup(call, now, done, caller_gone);
  if (is(call, "meshmq", "publish", 3)) return publish(call.arguments, now, done);
  RemoteAnswer answer;
  if (is(call, "meshmq", "status", 0)) {
    answer.value = status();
  } else if (is(call, "meshmq", "data_id", 0)) {
    answer.value = Term::binary(data_id);
  } else {
    answer.refused = true;
    answer.reason =
        fmt::format("{}:{}/{} is not supported", call.module, call.function, call.arguments.size());
  }
  done(std::move(answer));
}

void RemoteCalls::run_command(const erldist::RpcCall& call, Now now, Done done,
                              admin::CallerGone caller_gone) {
  const auto words = words_of(call.arguments[0]);
  const auto options = call.arguments.size() == 2 ? words_of(call.arguments[1]) : std::vector<std::string>();
  if (!words || !options) {
    return done(
        {.refused = true, .output = {}, .value = {}, .reason = "the arguments must be a list of strings"});
  }
  const bool json = std::find(options->begin(), options->end(), "json") != options->end();
  const bool notices = std::ranges::count(*options, "notices") != 0;
  const bool emqx = call.module == "emqx_ctl";
  const bool prints = call.arguments.size() == 1;
  const std::string who = who_calls(call, *options);
  const admin::Audit::Acting acting(audit_, {who, "command line"});
  const auto note = [this, caller = who, words = *words, now](const admin::Answer& answer) {
    audit_command(audit_, caller, words, answer, now);
  };
  net::StepMeter::name_step("a command");
  commands_.run(*words, {json, std::move(caller_gone)}, now,
                [done = std::move(done), note, emqx, prints, notices](admin::Answer answer) {
                  note(answer);
                  RemoteAnswer result;
                  const auto status = static_cast<std::int64_t>(answer.outcome);
                  if (!prints) {
                    result.value = Term::tuple({Term::of(status), Term::binary("")});
                    result.value.items.back().text.swap(answer.text);
                    if (notices && !answer.notice.empty())
                      result.value.items.push_back(Term::binary(answer.notice));
                  } else if (!emqx) {
                    result.value = Term::of(status);
                  } else if (answer.outcome == admin::Outcome::usage) {
                    result.value = Term::tuple({Term::atom("error"), Term::atom("cmd_not_found")});
                  } else {
                    result.value = Term::atom("ok");
                  }
                  if (prints) result.output = std::move(answer.text);
                  done(std::move(result));
                });
}

void RemoteCalls::publish(const std::vector<Term>& arguments, Now now, const Done& done) {
  const auto answer = [done](Term value) {
    RemoteAnswer result;
    result.value = std::move(value);
    done(std::move(result));
  };
  const auto topic = erldist::text_of(arguments[0]);
  const auto payload = erldist::text_of(arguments[1]);
  const Term& qos = arguments[2];
  if (!topic) return answer(error_term("invalid topic name"));
  if (!payload) return answer(error_term("the payload must be a binary or a string"));
  if (qos.kind != Kind::integer || qos.integer < 0 || qos.integer > 2)
    return answer(error_term("QoS must be 0, 1 or 2"));
  const auto message = admin::make_message(
      control_, {.topic = *topic, .payload = *payload, .qos = static_cast<mqtt::QoS>(qos.integer)}, now);
  if (!message) return answer(error_term("invalid topic name"));
  const auto committed = [answer](broker::PublishRefusal refusal, Now) {
    answer(refusal == broker::PublishRefusal::none ? Term::atom("ok") : error_term(to_string(refusal)));
  };
  control_.submissions().submit(*message, broker::Origin::erlang, committed, now);
}

Term RemoteCalls::status() const {
  const node::ClusterStatus status = control_.status();
  Term map;
  map.kind = Kind::map;
  map.items = {Term::atom("running_nodes"), atoms(status.running_nodes), Term::atom("stopped_nodes"),
               atoms(status.stopped_nodes)};
  return map;
}

}  // namespace meshmq::server
