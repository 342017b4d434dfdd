#include "admin/commands/doctor.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "admin/commands/command.hpp"
#include "admin/commands/every_node.hpp"
#include "admin/context/row.hpp"
#include "admin/monitor/node_findings.hpp"
#include "base/text.hpp"
#include "json/json.hpp"
#include "node/backup/last_backup.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine doctor_usage[] = {
    {"doctor", "Check all nodes and suggest remedies; exit with status 1 on a serious finding"},
    {"doctor --ignore <Id>,...", "The same, without the findings that you have accepted"},
};

std::string_view severity_name(Severity severity) {
  constexpr auto names = std::to_array<std::string_view>({"serious", "warning", "advice"});
  return names[static_cast<std::size_t>(severity)];
}

Finding parse_finding(const json::Value& row) {
  Finding finding{std::string(row["id"].text()), Severity::serious, std::string(row["message"].text()),
                  std::string(row["remedy"].text())};
  for (const Severity severity : {Severity::warning, Severity::advice}) {
    if (row["severity"].text() == severity_name(severity)) finding.severity = severity;
  }
  return finding;
}

void add_node_checkup(Checkup& checkup, const std::string& node, const Result<Answer>& answer) {
  if (!answer) {
    return checkup.add(node, {"not_checked", Severity::serious, answer.error().message,
                              "Check that node's load and network, and run the check again."});
  }
  const json::Value result = json::parse_json(answer->text).value_or(json::Value());
  if (!result["findings"].is_list()) {
    return checkup.add(
        node, {"older_version", Severity::warning,
               "the node runs a version before 0.4, and cannot be checked", "Finish the rolling upgrade."});
  }
  checkup.checked.push_back(node);
  for (const json::Value& row : result["findings"].items()) checkup.add(node, parse_finding(row));
}

void print_checkup(const Call& call, Checkup checkup) {
  for (const std::string& id : split_list(call.is("--ignore", 1) ? call.words[1] : "")) {
    std::erase_if(checkup.rows, [&](const Checkup::Row& row) {
      return row.finding.id == id || row.finding.id.starts_with(id + "/");
    });
  }
  call.done({checkup.count(Severity::serious) == 0 ? Outcome::done : Outcome::refused,
             call.json ? checkup.json().text() + "\n" : checkup.text()});
}

bool run_doctor(Context& context, const Call& call) {
  if (call.is("--local", 0)) {
    find_on_this_node(context, call.now, [&context, call](const Findings& findings) {
      Checkup checkup{{}, {context.name}};
      for (const Finding& finding : findings) checkup.add(context.name, finding);
      print_checkup(call, std::move(checkup));
    });
    return true;
  }
  if (!call.words.empty() && !call.is("--ignore", 1)) return false;
  check_cluster(context, call.now, std::bind_front(print_checkup, call));
  return true;
}

constexpr Command doctor_rows[] = {{"doctor", doctor_usage, run_doctor, {}, "*"}};

}  // namespace

void Checkup::add(const std::string& node, const Finding& finding) {
  const auto order = [](const Row& row) {
    return std::tie(row.finding.severity, row.finding.id, row.finding.message);
  };
  Row added{finding, {}};
  auto row = std::ranges::lower_bound(rows, order(added), std::less(), order);
  if (row == rows.end() || row->finding != finding) row = rows.insert(row, std::move(added));
  row->nodes.push_back(node);
}

std::ptrdiff_t Checkup::count(Severity severity) const {
  return std::ranges::count(rows, severity, [](const Row& row) { return row.finding.severity; });
}

std::string Checkup::text() const {
  std::string lines;
  for (const auto& [finding, nodes] : rows) {
    lines +=
        format_row("[{}] {} on {}\n  Found:  {}\n  Remedy: {}\n\n", severity_name(finding.severity),
                   finding.id, fmt::format("{}", fmt::join(nodes, ", ")), finding.message, finding.remedy);
  }
  const std::ptrdiff_t problems = std::ssize(rows) - count(Severity::advice);
  if (backup_age) lines += fmt::format("The last backup was taken {} ago.\n", format_uptime(*backup_age));
  lines += fmt::format("Checked {} node{}: ", checked.size(), checked.size() == 1 ? "" : "s");
  if (problems == 0) return lines + "no problems found.\n";
  return lines + fmt::format("{} problem{}, {} serious.\n", problems, problems == 1 ? "" : "s",
                             count(Severity::serious));
}

Json Checkup::json() const {
  const auto to_json = [](const Row& row) {
    return Json::object({{"id", row.finding.id},
                         {"severity", severity_name(row.finding.severity)},
                         {"nodes", Json::strings(row.nodes)},
                         {"message", row.finding.message},
                         {"remedy", row.finding.remedy}});
  };
  std::vector<std::pair<std::string, Json>> members{{"checked", Json::strings(checked)},
                                                    {"findings", Json::array(rows, to_json)}};
  if (backup_age) members.emplace_back("last_backup_age", backup_age->count() / 1000);
  return Json::object(members);
}

std::vector<std::string> members_that_are_down(const Context& context) {
  const node::ClusterStatus status = context.control.status();
  std::vector<std::string> nodes = status.stopped_nodes;
  nodes.insert(nodes.end(), status.missing.begin(), status.missing.end());
  return nodes;
}

void check_cluster(Context& context, Now now, const std::function<void(Checkup)>& done) {
  const auto merge = [done, down = members_that_are_down(context),
                      age = context.control.last_backup().age(now)](const AnswersByNode& answers) {
    Checkup checkup{{}, {}, age};
    for (const std::string& node : down) {
      checkup.add(node, {"node_down", Severity::serious, "the node is stopped or unreachable",
                         "Start it. If it will not return, run `meshmq_ctl cluster force-leave <Node>`."});
    }
    for (const auto& [node, answer] : answers) add_node_checkup(checkup, node, answer);
    done(std::move(checkup));
  };
  run_on_every_node(context, {{"doctor", "--local"}, {.json = true}}, now, merge);
}

std::span<const Command> doctor_commands() {
  return doctor_rows;
}

}  // namespace meshmq::admin
