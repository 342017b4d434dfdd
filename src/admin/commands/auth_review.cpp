// `auth review`, `auth revoke` and `auth preview`.

#include <fmt/format.h>

#include "admin/commands/auth_commands.hpp"
#include "admin/commands/doctor.hpp"
#include "admin/commands/every_node.hpp"

namespace meshmq::admin {

namespace {

Json findings_json(const std::string& node, const broker::AccessFindings& found,
                   const std::string& error = {}) {
  return Json::object({{"node", node},
                       {"clients", found.clients},
                       {"subscriptions", found.subscriptions},
                       {"unchecked", found.unchecked},
                       {"suspended", found.suspended},
                       {"resumed", found.resumed},
                       {"examples", Json::strings(found.examples)},
                       {"error", error}});
}

void review_here(Context& context, const Call& call, const broker::ReviewOptions& options) {
  const char* fate = options.mode == broker::ReviewMode::remove ? "were removed" : "are no longer allowed";
  if (options.mode == broker::ReviewMode::preview) fate = "would no longer be allowed";
  context.access->review(options, [call, fate, node = context.name](const broker::AccessFindings& found) {
    std::string text = fmt::format("{}: {} clients and {} subscriptions {}\n", node, found.clients,
                                   found.subscriptions, fate);
    for (const std::string& example : found.examples) text += "  " + example + "\n";
    if (found.unchecked > 0)
      text += fmt::format("  {} subscriptions could not be checked\n", found.unchecked);
    if (found.suspended > 0) text += fmt::format("  {} subscriptions are suspended\n", found.suspended);
    if (found.resumed > 0)
      text += fmt::format("  {} suspended subscriptions are allowed by these rules\n", found.resumed);
    if (found.pending_logins > 0)
      text += fmt::format("  {} clients are being authenticated again\n", found.pending_logins);
    call.answer(text, findings_json(node, found));
  });
}

std::string missing_result(const Result<Answer>& answer) {
  if (!answer) return "no result; the node may still be working: " + answer.error().message;
  if (answer->outcome != Outcome::refused) return "the node does not support this command";
  return answer->text.substr(0, answer->text.find('\n'));
}

void answer_reviews(const Call& call, const AnswersByNode& answers) {
  std::string text;
  std::vector<Json> rows;
  bool is_complete = true;
  for (const auto& [node, answer] : answers) {
    if (answer && answer->outcome == Outcome::done) {
      text += answer->text;
      rows.push_back(Json::raw(answer->text.substr(0, answer->text.size() - 1)));
      continue;
    }
    const std::string error = missing_result(answer);
    text += fmt::format("{}: {}\n", node, error);
    rows.push_back(findings_json(node, {}, error));
    is_complete = false;
  }
  call.done(
      {is_complete ? Outcome::done : Outcome::refused, call.json ? Json::array(rows).text() + "\n" : text});
}

}  // namespace

void preview_access(Context& context, const Call& call) {
  if (context.access == nullptr) return call.refuse("Error: this node cannot review its clients now");
  if (const auto checked = preview_options(context, call.words); !checked) return call.report(checked);
  RemoteCommand command{{"auth", "preview-here"}, {.json = call.json}};
  command.words.insert(command.words.end(), call.words.begin(), call.words.end());
  // `acl reload` concerns this node only.
  if (call.words[1] == "reload")
    return run_on_nodes(context, {context.name}, command, call.now, std::bind_front(answer_reviews, call));
  run_on_every_node(context, command, call.now, [&context, call](AnswersByNode answers) {
    for (const std::string& name : context.control.status().stopped_nodes) {
      const auto it = std::ranges::lower_bound(answers, name, {}, &AnswersByNode::value_type::first);
      if (it == answers.end() || it->first != name)
        answers.emplace(it, name, Answer{Outcome::refused, "the node is stopped or unreachable"});
    }
    answer_reviews(call, answers);
  });
}

bool review_access(Context& context, const Call& call) {
  if (context.access == nullptr) return false;
  if (call.words.size() > 1 && call.words[0] == "preview") {
    preview_access(context, {{call.words.begin() + 1, call.words.end()}, call.json, call.now, call.done});
    return true;
  }
  if (call.words.size() > 1 && call.words[0] == "preview-here") {
    const auto options = preview_options(context, std::span(call.words).subspan(1));
    options ? review_here(context, call, *options)
            : call.done({Outcome::refused, options.error().message + "\n"});
    return true;
  }
  if (!call.words.empty() && call.words[0] == "count-here") {
    count_affected_here(context, std::span(call.words).subspan(1), call.done);
    return true;
  }
  if (call.is("review-here", 0) || call.is("revoke-here", 0)) {
    const bool removes = call.words[0] == "revoke-here";
    review_here(context, call, {.mode = removes ? broker::ReviewMode::remove : broker::ReviewMode::report});
    return true;
  }
  if (!call.is("review", 0) && !call.is("revoke", 0)) return false;
  for (const std::string& member : members_that_are_down(context))
    context.effect()->warn(member + " is unreachable, so its clients were not checked");
  run_on_every_node(context, {{"auth", call.words[0] + "-here"}, {.json = call.json}}, call.now,
                    std::bind_front(answer_reviews, call));
  return true;
}

}  // namespace meshmq::admin
