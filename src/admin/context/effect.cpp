#include "admin/context/effect.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "admin/context/affected_count.hpp"
#include "admin/context/context.hpp"
#include "base/printable.hpp"
#include "node/tables/operator_writes.hpp"

namespace meshmq::admin {

namespace {

constexpr std::size_t effect_warning_bytes_max = 800;

/// Those that are down, or have not acknowledged this node's rows in time.
std::vector<std::string> lagging_members(Context& context) {
  const node::ClusterStatus status = context.control.status();
  std::vector<std::string> members = status.stopped_nodes;
  members.insert(members.end(), status.missing.begin(), status.missing.end());
  for (const std::string& member : status.running_nodes) {
    if (context.control.is_late(member)) members.push_back(member);
  }
  return members;
}

}  // namespace

void Effect::add(std::string_view text, const Logger& log) {
  std::string line = printable(shortened(text, effect_warning_bytes_max));
  if (std::ranges::count(warnings_, line) > 0) return;
  if (warnings_.size() == warnings_max) {
    ++omitted_;
    return;
  }
  log.warning("{}", line);
  warnings_.push_back(std::move(line));
}

std::vector<std::string> Effect::warnings() const {
  std::vector<std::string> lines = warnings_;
  if (omitted_ > 0) lines.push_back(fmt::format("{} more warnings are omitted", omitted_));
  return lines;
}

EffectScope::EffectScope(Context& context)
    : context_(context),
      is_outermost_(!context.effect_),
      access_writes_(context.control.operator_writes().access_count()),
      writes_(context.write_count()) {
  context.effect_ = context.effect();
}

EffectScope::~EffectScope() {
  if (is_outermost_) context_.effect_.reset();
}

std::function<void(EffectScope::Respond)> EffectScope::completion(bool may_write) const {
  return [&context = context_, effect = context_.effect(), before = access_writes_, writes = writes_,
          may_write](Respond respond) {
    if (!may_write) return respond(*effect);
    std::vector<std::string> lagging;
    if (context.control.operator_writes().access_count() != before) lagging = lagging_members(context);
    if (!lagging.empty()) {
      effect->warn(fmt::format("the change has not reached {}, and applies there once contact is restored",
                               fmt::join(lagging, ", ")));
    }
    if (effect->affected().empty()) return respond(*effect);
    std::vector<std::string> nodes = {context.name};
    if (context.has_written_since(writes)) nodes = context.control.status().running_nodes;
    for (const std::string& member : lagging) std::erase(nodes, member);
    count_affected(context, nodes, effect, std::move(respond));
  };
}

}  // namespace meshmq::admin
