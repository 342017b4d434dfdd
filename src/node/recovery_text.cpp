#include "node/recovery_text.hpp"

#include <fmt/format.h>
#include <array>
#include <vector>

namespace meshmq::node {

namespace {

struct TaskWording {
  std::string_view name;
  std::string_view phrase;
};
/// In the order of RecoveryTask::Kind.
constexpr auto task_wordings = std::to_array<TaskWording>({
    {"buffering", "buffers messages for"},
    {"replaying", "replays the messages for"},
    {"replicating", "copies its sessions to a new replica on"},
    {"promoting", "takes over the sessions of"},
    {"waiting", "waits for its sessions to fail over to"},
    {"moving", "moves backlogs to"},
});

std::string task_size(std::uint64_t bytes) {
  const double kilobytes = static_cast<double>(bytes) / 1024;
  return kilobytes < 1024 ? fmt::format("{:.1f} KB", kilobytes) : fmt::format("{:.1f} MB", kilobytes / 1024);
}

}  // namespace

std::string_view to_string(RecoveryTask::Kind kind) {
  return task_wordings.at(static_cast<std::size_t>(kind)).name;
}

std::string text_of(const RecoveryTask& task) {
  std::vector<std::string> amounts;
  if (task.sessions != 0)
    amounts.push_back(fmt::format("{} session{} left", task.sessions, task.sessions == 1 ? "" : "s"));
  if (task.bytes != 0) amounts.push_back(task_size(task.bytes) + " left");
  if (task.bytes_done != 0) amounts.push_back(task_size(task.bytes_done) + " done");
  const std::string text = fmt::format(
      "{} {} {}", task.node, task_wordings.at(static_cast<std::size_t>(task.kind)).phrase, task.peer);
  return amounts.empty() ? text : fmt::format("{} ({})", text, fmt::join(amounts, ", "));
}

}  // namespace meshmq::node
