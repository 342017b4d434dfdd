#include <fmt/format.h>

#include "admin/commands/command.hpp"
#include "admin/commands/listing.hpp"
#include "admin/context/row.hpp"
#include "admin/operations/messages.hpp"
#include "node/retained_and_delayed.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine delayed_usage[] = {
    {"delayed info", "Show the number of delayed messages"},
    {"delayed list", "List delayed messages"},
    {"delayed delete <Id>", "Delete a delayed message"},
};

std::string delayed_line(const node::DelayedMessage& waiting) {
  return format_row("Delayed({}, publish_at={}, topic={}, qos={}, from={}, node={})\n", waiting.id,
                    format_datetime(waiting.due), waiting.message->topic(),
                    static_cast<int>(waiting.message->qos()), waiting.message->publisher(), waiting.node);
}

Json delayed_json(const node::DelayedMessage& waiting) {
  return Json::object({{"from", waiting.message->publisher()},
                       {"id", waiting.id},
                       {"node", waiting.node},
                       {"publish_at", waiting.due},
                       {"qos", static_cast<int>(waiting.message->qos())},
                       {"topic", waiting.message->topic()}});
}

bool run_delayed(Context& context, const Call& call) {
  if (call.is("info", 0)) {
    const std::size_t count = context.control.stats().delayed;
    call.answer(fmt::format("delayed/total: {}\n", count), Json::object({{"delayed", count}}));
  } else if (call.is("list", 0)) {
    answer_listing(context, call, context.control.messages().delayed().scan(), delayed_line, delayed_json);
  } else if (call.is("delete", 1)) {
    if (!remove_delayed(context, call.words[1], call.now)) {
      call.refuse("There is no delayed message " + call.words[1] + ".");
    } else {
      call.answer("ok\n", Json("ok"));
    }
  } else {
    return false;
  }
  return true;
}

constexpr Command delayed_rows[] = {{"delayed", delayed_usage, run_delayed, {}, "info,list"}};

}  // namespace

std::span<const Command> delayed_commands() {
  return delayed_rows;
}

}  // namespace meshmq::admin
