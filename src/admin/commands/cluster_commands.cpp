#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/commands/command.hpp"
#include "admin/context/status_format.hpp"

namespace meshmq::admin {

namespace {

constexpr UsageLine cluster_usage[] = {
    {"cluster join <Node>", "Join the cluster"},
    {"cluster leave", "Leave the cluster"},
    {"cluster force-leave <Node>", "Force the node leave from cluster"},
    {"cluster status", "Cluster status"},
    {"cluster heal", "Heal a network partition when cluster.autoheal = off"},
    {"cluster heal-log", "List healed network partitions"},
    {"cluster recover [--force]", "Resume after losing the majority, by removing unreachable members"},
    {"cluster verify", "Compare the replicated tables of all running nodes"},
    {"cluster discovery", "Show the state of node discovery"},
    {"cluster evacuate start [--rate <N>]", "Move this node's clients to other nodes, N per second"},
    {"cluster evacuate stop|status", "Stop the evacuation, or show its progress"},
    {"cluster rebalance start [--rate <N>]", "Rebalance clients across the nodes, N per second"},
    {"cluster rebalance stop|status", "Stop rebalancing, or show its progress"},
};

/// A name without @ is one on this node's host.
std::string complete(const Context& context, const std::string& node) {
  return node.find('@') == std::string::npos ? node + context.name.substr(context.name.find('@')) : node;
}

/// A name has no dot or colon before its @, so such a word is the host of a node named like this one.
std::string node_to_join(const Context& context, const std::string& word) {
  const bool is_host = word.find('@') == std::string::npos && word.find_first_of(".:") != std::string::npos;
  return is_host ? context.name.substr(0, context.name.find('@') + 1) + word : complete(context, word);
}

void answer_status(const Context& context, const Call& call, const std::string& before) {
  const node::ClusterStatus status = context.control.status();
  std::vector<std::pair<std::string, Json>> json = {{"running_nodes", Json::strings(status.running_nodes)},
                                                    {"stopped_nodes", Json::strings(status.stopped_nodes)}};
  if (!status.partitions.empty())
    json.emplace_back("partitions", Json::array(status.partitions, Json::strings));
  if (!status.apart.empty()) json.emplace_back("apart", Json::strings(status.apart));
  if (!status.missing.empty()) json.emplace_back("missing", Json::strings(status.missing));
  const auto obstacle = [](const cluster::Obstacle& found) {
    return Json::object({{"node", found.node},
                         {"messages_only", found.messages_only},
                         {"error", to_string(found.failure.error)},
                         {"detail", found.failure.detail}});
  };
  if (!status.obstacles.empty()) json.emplace_back("obstacles", Json::array(status.obstacles, obstacle));
  if (!status.clocks.empty()) {
    json.emplace_back("clocks", Json::array(status.clocks, [](const node::ClockDifference& clock) {
                        return Json::object({{"node", clock.node}, {"seconds_ahead", clock.seconds}});
                      }));
  }
  if (!status.recovery.empty()) json.emplace_back("recovery", recovery_json(status));
  if (call.json) return call.answer({}, Json::object(json));
  call.done({.outcome = Outcome::done,
             .text = before + format_status(status) + format_split(status),
             .notice = format_recovery(status)});
}

/// The end of join, leave and force-leave.
Context::OperationDone then_status(const Context& context, const Call& call, std::string success,
                                   std::string failure) {
  return [&context, call, success = std::move(success),
          failure = std::move(failure)](const Result<void>& result) {
    if (!result) return call.refuse(failure + result.error().message);
    answer_status(context, call, success);
  };
}

/// A node belongs to one cluster only: describes the members of the one that it leaves.
std::string parting(const Context& context) {
  const node::ClusterStatus status = context.control.status();
  std::vector<std::string> others = status.running_nodes;
  std::erase(others, context.name);
  others.insert(others.end(), status.stopped_nodes.begin(), status.stopped_nodes.end());
  if (others.empty()) return {};
  return fmt::format(
      "This node has left its previous cluster ({}) and no longer exchanges messages with it.\n",
      fmt::join(others, ", "));
}

void join(Context& context, const Call& call, const std::string& node) {
  // Two machines with the default name look like this, too.
  if (node == context.name) {
    return call.refuse("Ignore. This is " + node +
                       " itself. If another node has this name too, give each its own node.name.");
  }
  const Context::OperationDone answer = then_status(
      context, call, "Join the cluster successfully.\n" + parting(context), "Failed to join the cluster: ");
  const auto id = context.await([&context, answer, effect = context.effect()](const Result<void>& joined) {
    if (joined) {
      for (const std::string& warning : context.control.join_warnings()) effect->warn(warning);
    }
    answer(joined);
  });
  context.control.join(id, node, call.now);
}

void leave(Context& context, const Call& call) {
  Call with_notice = call;
  with_notice.done = [&context, done = call.done](Answer answer) {
    if (answer.outcome == Outcome::done) answer.notice = context.control.leave_notice();
    done(std::move(answer));
  };
  const auto id = context.await(then_status(context, with_notice, "Leave the cluster successfully.\n",
                                            "Failed to leave the cluster: "));
  context.control.leave(id, call.now);
}

void force_leave(Context& context, const Call& call, const std::string& node) {
  if (node == context.name) return call.refuse("Ignore. This is " + node + " itself: use `cluster leave`.");
  const auto id = context.await(then_status(context, call, "Remove the node from cluster successfully.\n",
                                            "Failed to remove the node from cluster: "));
  context.control.force_leave(id, node, call.now);
}

/// As UTC; "never" for 0.
std::string moment(WallMillis wall) {
  return wall == 0 ? "never" : format_datetime(wall);
}

void answer_discovery(const Context& context, const Call& call) {
  const cluster::DiscoveryStatus status = context.control.discovery();
  std::string text = fmt::format("provider      : {}\n", status.provider);
  if (status.provider != "manual") {
    text +=
        fmt::format("last query    : {}\nlast response : {}{}\nlast action   : {}{}\n", moment(status.asked),
                    moment(status.answered), status.error.empty() ? "" : " error: " + status.error,
                    moment(status.acted), status.action.empty() ? "" : " " + status.action);
    for (const auto& [node, standing] : status.candidates)
      text += fmt::format("found {}: {}\n", node, standing);
  }
  const auto candidate = [](const cluster::DiscoveryStatus::Candidate& found) {
    return Json::object({{"node", found.node}, {"standing", found.standing}});
  };
  call.answer(text, Json::object({{"provider", status.provider},
                                  {"asked_at", status.asked},
                                  {"answered_at", status.answered},
                                  {"error", status.error},
                                  {"acted_at", status.acted},
                                  {"action", status.action},
                                  {"found", Json::array(status.candidates, candidate)}}));
}

void heal(const Context& context, const Call& call) {
  const std::vector<std::string> nodes = context.control.heal(call.now);
  if (nodes.empty()) return call.refuse("There is no partition to heal.");
  call.answer(fmt::format("Healing the cluster with {}.\n", fmt::join(nodes, ", ")),
              Json::object({{"nodes", Json::strings(nodes)}}));
}

void recover(const Context& context, const Call& call, bool confirmed) {
  const auto nodes = context.control.recover(confirmed, call.now);
  if (!nodes) return call.refuse("There is nothing to recover from: " + nodes.error().message + ".");
  const std::string names = nodes->empty() ? "the other nodes" : fmt::format("{}", fmt::join(*nodes, ", "));
  if (!confirmed) {
    return call.refuse(fmt::format(
        "The cluster would continue without {}, and lose what only they have stored. Make sure that they are "
        "not running, then repeat the command with --force.",
        names));
  }
  call.answer(fmt::format("The cluster continues without {}.\n", names),
              Json::object({{"removed", Json::strings(*nodes)}}));
}

std::string describe(const cluster::HealRecord& heal) {
  std::string views;
  for (const auto& view : heal.views) views += fmt::format(" [{}]", fmt::join(view, ","));
  std::string text = fmt::format(
      "split at {}, reconnected at {}, healed in {} ms\n  split view :{}\n  coordinator: {}\n",
      moment(heal.split_at), moment(heal.met_at), heal.healed_at - heal.met_at, views, heal.coordinator);
  for (const auto& [node, merged] : heal.merged) {
    text +=
        fmt::format("  merged at {}: {} remote routes and sessions, {} shared rows, {} duplicate sessions\n",
                    node, merged.rows, merged.shared_rows, merged.sessions);
  }
  return text;
}

Json to_json(const cluster::HealRecord& heal) {
  std::vector<std::pair<std::string, Json>> merged;
  for (const auto& [node, m] : heal.merged) {
    merged.emplace_back(
        node, Json::object({{"rows", m.rows}, {"shared_rows", m.shared_rows}, {"sessions", m.sessions}}));
  }
  return Json::object({{"id", heal.id},
                       {"split_view", Json::array(heal.views, Json::strings)},
                       {"coordinator", heal.coordinator},
                       {"split_at", heal.split_at},
                       {"met_at", heal.met_at},
                       {"healed_at", heal.healed_at},
                       {"merged", Json::object(merged)}});
}

void answer_heal_log(const Context& context, const Call& call) {
  std::string text;
  for (const cluster::HealRecord& heal : context.control.heal_log()) text += describe(heal);
  call.answer(text.empty() ? "No split (network partition) has been healed since this node started.\n" : text,
              Json::array(context.control.heal_log(), to_json));
}

std::string describe(const cluster::VerifyReport& report) {
  std::string text = fmt::format("{} nodes compared: {} routes, groups and sessions, {} shared rows\n",
                                 report.nodes.size(), report.rows, report.shared_rows);
  for (const std::string& node : report.silent) text += fmt::format("no response from {}\n", node);
  for (const std::string& line : report.differences) text += line + "\n";
  if (!report.differences.empty()) text += "Rows that differ are being resynchronized from their owner.\n";
  for (const std::string& line : report.busy) text += line + "\n";
  if (!report.busy.empty()) text += "Some tables were changing too quickly to be compared.\n";
  for (const std::string& node : report.clocks)
    text += fmt::format("The clock of {} differs: see `cluster status`.\n", node);
  for (const std::string& line : report.config_drift) text += line + "\n";
  if (!report.all_differences().empty() || !report.silent.empty()) return text;
  return text + (report.busy.empty() ? "All nodes are consistent.\n" : "All other tables are consistent.\n");
}

/// A difference, or a node that does not answer, is a failure of the command: scripts look at its status.
void verify(Context& context, const Call& call) {
  context.verify(call.now, [call](const cluster::VerifyReport& report) {
    const Json json = Json::object({{"nodes", Json::strings(report.nodes)},
                                    {"silent", Json::strings(report.silent)},
                                    {"differences", Json::strings(report.all_differences())},
                                    {"busy", Json::strings(report.busy)},
                                    {"clocks", Json::strings(report.clocks)},
                                    {"rows", report.rows},
                                    {"shared_rows", report.shared_rows},
                                    {"copies", report.copies},
                                    {"copied_rows", report.copied_rows}});
    const bool good = report.silent.empty() && report.all_differences().empty();
    call.done({good ? Outcome::done : Outcome::refused, call.json ? json.text() + "\n" : describe(report)});
  });
}

bool run_cluster(Context& context, const Call& call) {
  if (call.is("join", 1)) {
    join(context, call, node_to_join(context, call.words[1]));
  } else if (call.is("leave", 0)) {
    leave(context, call);
  } else if (call.is("force-leave", 1)) {
    force_leave(context, call, complete(context, call.words[1]));
  } else if (call.is("status", 0)) {
    answer_status(context, call, {});
  } else if (call.is("heal", 0)) {
    heal(context, call);
  } else if (call.is("heal-log", 0)) {
    answer_heal_log(context, call);
  } else if (call.is("recover", 0) || (call.is("recover", 1) && call.words[1] == "--force")) {
    recover(context, call, call.words.size() == 2);
  } else if (call.is("verify", 0)) {
    verify(context, call);
  } else if (call.is("discovery", 0)) {
    answer_discovery(context, call);
  } else if (!call.words.empty() && (call.words[0] == "evacuate" || call.words[0] == "rebalance")) {
    return shed_clients(context, call);
  } else {
    return false;
  }
  return true;
}

constexpr Command cluster_rows[] = {{"cluster",
                                     cluster_usage,
                                     run_cluster,
                                     {},
                                     "status,heal-log,verify,discovery,evacuate status,rebalance status"}};

}  // namespace

std::span<const Command> cluster_commands() {
  return cluster_rows;
}

}  // namespace meshmq::admin
