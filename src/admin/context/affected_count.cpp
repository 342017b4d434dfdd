#include "admin/context/affected_count.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sstream>

#include "admin/context/context.hpp"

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

struct AffectedCount {
  Context& context;
  std::shared_ptr<Effect> effect;
  EffectScope::Respond respond;
  std::set<std::string> awaited;
  node::OperationId timer{};
  broker::AccessFindings sum{};

  /// A node of an earlier version answers with the usage, and adds nothing.
  void add(const std::string& node, const Result<Answer>& answer) {
    if (!answer) return;
    broker::AccessFindings found;
    std::istringstream numbers(answer->outcome == Outcome::done ? answer->text : "");
    if (numbers >> found.clients >> found.subscriptions >> found.resumed >> found.unchecked) sum.add(found);
    awaited.erase(node);
    if (awaited.empty() && context.control.operator_writes().cancel_timer(timer))
      context.operation_done(timer, {});
  }

  void finish() {
    context.counts.end(context.control.operator_writes().last_turn().mono);
    std::vector<std::string> parts;
    if (sum.any())
      parts.push_back(
          fmt::format("{} clients and {} subscriptions are denied", sum.clients, sum.subscriptions));
    if (sum.resumed != 0) parts.push_back(fmt::format("{} suspended subscriptions resume", sum.resumed));
    if (sum.unchecked != 0) parts.push_back(fmt::format("{} subscriptions are unchecked", sum.unchecked));
    if (!awaited.empty())
      parts.push_back(fmt::format("the clients of {} were not counted in time", fmt::join(awaited, ", ")));
    if (!parts.empty())
      effect->warn(fmt::format("after this change, {}: see `auth review`", fmt::join(parts, "; ")));
    respond(*effect);
  }
};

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
  const auto count = std::make_shared<AffectedCount>(
      AffectedCount{context, effect, std::move(respond), {nodes.begin(), nodes.end()}});
  count->timer = context.await([count](const Result<void>&) { count->finish(); });
  context.control.operator_writes().start_timer(count->timer, affected_count_wait);
  RemoteCommand command{{"auth", "count-here"}};
  command.words.insert(command.words.end(), names.begin(), names.end());
  for (const std::string& node : nodes) {
    const auto add = [count, node](const Result<Answer>& answer) { count->add(node, answer); };
    node == context.name ? count_affected_here(context, names, add)
                         : context.ask_peer(node, command, now, add);
  }
}

void count_affected_here(Context& context, std::span<const std::string> names,
                         const std::function<void(Answer)>& done) {
  // An empty candidate previews the policy in effect, which leaves enforcement to the regular review.
  broker::ReviewOptions options{.candidate = std::make_shared<const broker::AccessCandidate>()};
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
