#include "admin/context/affected_count.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sstream>

#include "admin/context/ask_nodes.hpp"
#include "admin/context/context.hpp"
#include "node/tables/operator_writes.hpp"

namespace meshmq::admin {

namespace {

constexpr Duration affected_count_wait = std::chrono::seconds(2);

/// Empty for all sessions.
std::vector<std::string> names_in_scope(const broker::ReviewScope& scope) {
  std::vector<std::string> words;
  for (const std::string& name : scope.client_ids) words.insert(words.end(), {"clientid", name});
  for (const std::string& name : scope.usernames) words.insert(words.end(), {"username", name});
  return words;
}

void warn_of_affected(Effect& effect, const NodeReplies<Answer>& replies) {
  broker::AccessFindings sum;
  for (const auto& [node, answer] : replies) {
    // A node of an earlier version answers with the usage, and adds nothing.
    std::istringstream numbers(answer && answer->outcome == Outcome::done ? answer->text : "");
    broker::AccessFindings found;
    if (numbers >> found.clients >> found.subscriptions >> found.resumed >> found.unchecked) sum.add(found);
  }
  std::vector<std::string> parts;
  if (sum.any())
    parts.push_back(
        fmt::format("{} clients and {} subscriptions are denied", sum.clients, sum.subscriptions));
  if (sum.resumed != 0) parts.push_back(fmt::format("{} suspended subscriptions resume", sum.resumed));
  if (sum.unchecked != 0) parts.push_back(fmt::format("{} subscriptions are unchecked", sum.unchecked));
  if (const auto silent = silent_nodes(replies); !silent.empty())
    parts.push_back(fmt::format("the clients of {} were not counted in time", fmt::join(silent, ", ")));
  if (!parts.empty())
    effect.warn(fmt::format("after this change, {}: see `auth review`", fmt::join(parts, "; ")));
}

}  // namespace

bool CountAllowance::try_begin(TimePoint now) {
  if (began_ || spent_.in_debt(milliseconds_, now)) return false;
  began_ = now;
  return true;
}

void CountAllowance::end(TimePoint now) {
  spent_.take(milliseconds_, static_cast<std::uint64_t>((now - *began_).count()), now);
  began_.reset();
}

void count_affected(Context& context, const std::vector<std::string>& nodes,
                    const std::shared_ptr<Effect>& effect, EffectScope::Respond respond) {
  const Now now = context.control.operator_writes().last_turn();
  const std::vector<std::string> names = names_in_scope(std::exchange(effect->affected(), {.all = false}));
  if (context.access == nullptr || !context.counts.try_begin(now.mono)) return respond(*effect);
  RemoteCommand command{{"auth", "count-here"}};
  command.words.insert(command.words.end(), names.begin(), names.end());
  const auto ask = [&](const std::string& node, auto take) {
    node == context.name ? count_affected_here(context, names, take)
                         : context.ask_peer(node, command, now, take);
  };
  const auto counted = [&context, effect, respond = std::move(respond)](const NodeReplies<Answer>& replies) {
    context.counts.end(context.control.operator_writes().last_turn().mono);
    warn_of_affected(*effect, replies);
    respond(*effect);
  };
  const auto give_up = [stop = ask_nodes<Answer>(nodes, ask, counted)](const Result<void>&) { stop(); };
  context.control.operator_writes().start_timer(context.await(give_up), affected_count_wait);
}

void count_affected_here(Context& context, std::span<const std::string> names,
                         const std::function<void(Answer)>& done) {
  // An empty candidate previews the policy in effect, which leaves enforcement to the regular review.
  broker::ReviewOptions options{.mode = broker::ReviewMode::preview,
                                .candidate = std::make_shared<const broker::AccessCandidate>()};
  options.scope.all = names.empty();
  for (; names.size() >= 2; names = names.subspan(2))
    options.scope.add(names[0] == "clientid" ? broker::AclSubject::client_id : broker::AclSubject::username,
                      names[1]);
  context.access->review(std::move(options), [done](const broker::AccessFindings& found) {
    done({Outcome::done,
          fmt::format("{} {} {} {}\n", found.clients, found.subscriptions, found.resumed, found.unchecked)});
  });
}

}  // namespace meshmq::admin
