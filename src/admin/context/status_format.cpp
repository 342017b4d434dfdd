#include "admin/context/status_format.hpp"

#include <string_view>
#include <vector>

#include "erldist/term.hpp"
#include "node/recovery_text.hpp"

namespace meshmq::admin {

namespace {

// Columns count from 1, as in Erlang's io_lib_pretty. `behind` is how many characters must still fit on the
// line.
constexpr std::size_t line_length = 80;
constexpr std::string_view cluster_status = "Cluster status: ";
constexpr std::size_t map_column = cluster_status.size() + 1;
constexpr std::size_t key_column = map_column + 2;  // behind "#{"
constexpr std::size_t list_column = key_column + 4;

bool fits(std::size_t length, std::size_t column, std::size_t behind) {
  return length + column + behind < line_length;
}

std::string line_break(std::size_t column) {
  return "\n" + std::string(column - 1, ' ');
}

using Atoms = std::vector<std::string>;

Atoms quote(const std::vector<std::string>& nodes) {
  Atoms atoms;
  for (const std::string& node : nodes) atoms.push_back(erldist::print_atom(node));
  return atoms;
}

std::string one_line_list(const Atoms& atoms) {
  std::string text = "[";
  for (const std::string& atom : atoms) {
    if (text.size() > 1) text += ',';
    text += atom;
  }
  return text + ']';
}

std::string wrapped_list(const Atoms& atoms, std::size_t behind) {
  std::string text = "[";
  std::size_t column = list_column + 1;
  for (std::size_t i = 0; i < atoms.size(); ++i) {
    if (i > 0) {
      text += ',';
      const bool last = i + 1 == atoms.size();
      if (fits(1 + atoms[i].size(), column, last ? behind + 1 : 1)) {
        ++column;
      } else {
        text += line_break(list_column + 1);
        column = list_column + 1;
      }
    }
    text += atoms[i];
    column += atoms[i].size();
  }
  return text + ']';
}

std::string pair(std::string_view key, const Atoms& atoms, std::size_t behind) {
  const std::string list = one_line_list(atoms);
  const std::string text = std::string(key) + " =>";
  if (fits(text.size() + 1 + list.size(), key_column, behind)) return text + " " + list;
  return text + line_break(list_column) +
         (fits(list.size(), list_column, behind) ? list : wrapped_list(atoms, behind));
}

}  // namespace

std::string format_split(const node::ClusterStatus& status) {
  std::string text;
  for (const auto& view : status.partitions) {
    text += (text.empty() ? "Partitions    : [" : ",") + one_line_list(quote(view));
  }
  if (!text.empty()) text += "]\n";
  if (!status.apart.empty()) text += "Awaiting heal : " + one_line_list(quote(status.apart)) + "\n";
  for (const cluster::Obstacle& obstacle : status.obstacles)
    text += "Unreachable   : " + erldist::print_atom(obstacle.node) + ": " + explain(obstacle) + "\n";
  for (const std::string& node : status.missing)
    text += "Unreachable   : " + erldist::print_atom(node) + ": missing for longer than cluster.autoclean\n";
  if (!status.clocks.empty()) text += "Clock skew    : " + node::text_of(status.clocks) + "\n";
  return text;
}

std::string format_recovery(const node::ClusterStatus& status) {
  std::string text;
  for (const node::RecoveryTask& task : status.recovery)
    text += "Recovery      : " + node::text_of(task) + "\n";
  return text;
}

Json recovery_json(const node::ClusterStatus& status) {
  return Json::array(status.recovery, [](const node::RecoveryTask& task) {
    return Json::object({{"node", task.node},
                         {"task", to_string(task.kind)},
                         {"peer", task.peer},
                         {"sessions_left", task.sessions},
                         {"bytes_left", task.bytes},
                         {"bytes_done", task.bytes_done}});
  });
}

std::string format_status(const node::ClusterStatus& status) {
  const Atoms running = quote(status.running_nodes);
  const Atoms stopped = quote(status.stopped_nodes);
  const std::string one_line =
      "#{running_nodes => " + one_line_list(running) + ",stopped_nodes => " + one_line_list(stopped) + "}";
  if (fits(one_line.size(), map_column, 0)) return std::string(cluster_status) + one_line + "\n";
  return std::string(cluster_status) + "#{" + pair("running_nodes", running, 0) + "," +
         line_break(key_column) + pair("stopped_nodes", stopped, 1) + "}\n";
}

}  // namespace meshmq::admin
