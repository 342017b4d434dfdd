#include <fmt/format.h>

#include "admin/commands/command.hpp"
#include "admin/context/row.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine alarm_usage[] = {
    {"alarms list", "List active and deactivated alarms"},
    {"alarms list activated", "List active alarms"},
    {"alarms list deactivated", "List deactivated alarms"},
    {"alarms deactivate <Name>", "Deactivate an alarm"},
    {"alarms clear", "Delete all deactivated alarms"},
};

std::string line_of(const node::Alarm& alarm) {
  const std::string end =
      alarm.active() ? "" : fmt::format("deactivated_at={}, ", format_datetime(alarm.deactivated_at));
  return format_row("Alarm({}, activated={}, activated_at={}, {}message={})\n", alarm.name, alarm.active(),
                    format_datetime(alarm.activated_at), end, alarm.message);
}

void list(const Context& context, const Call& call, bool active, bool over) {
  std::vector<node::Alarm> alarms;
  if (active) alarms = context.control.alarms().active();
  if (over) {
    for (node::Alarm& alarm : context.control.alarms().over()) alarms.push_back(std::move(alarm));
  }
  std::string text;
  for (const node::Alarm& alarm : alarms) text += line_of(alarm);
  call.answer(text, Json::array(alarms, [](const node::Alarm& alarm) { return alarm.json(); }));
}

bool run_alarm(Context& context, const Call& call) {
  if (call.is("list", 0)) {
    list(context, call, true, true);
  } else if (call.is("list", 1) && (call.words[1] == "activated" || call.words[1] == "deactivated")) {
    list(context, call, call.words[1] == "activated", call.words[1] == "deactivated");
  } else if (call.is("deactivate", 1)) {
    if (!context.control.alarms().deactivate(call.words[1], call.now)) {
      call.refuse("There is no active alarm named " + call.words[1] + ".");
    } else {
      call.answer("ok\n", Json("ok"));
    }
  } else if (call.is("clear", 0)) {
    const std::size_t count = context.control.alarms().clear();
    call.answer(fmt::format("Cleared {} alarms\n", count), Json::object({{"cleared", count}}));
  } else {
    return false;
  }
  return true;
}

constexpr Command alarm_rows[] = {{"alarms", alarm_usage, run_alarm, {}, "list"}};

}  // namespace

std::span<const Command> alarm_commands() {
  return alarm_rows;
}

}  // namespace meshmq::admin
