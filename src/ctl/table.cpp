#include "ctl/table.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>

#include "admin/context/formats.hpp"
#include "base/printable.hpp"
#include "base/text.hpp"
#include "json/json.hpp"

namespace meshmq::ctl {

namespace {

using Cells = std::vector<std::string>;

struct TableLayout {
  std::string_view command;
  std::string_view subcommand{};  ///< empty: any
  std::string_view columns{};     ///< paths of members; empty: all
  bool per_node = true;
};

/// The first that matches applies. Other commands answer for the cluster, and show all columns.
constexpr TableLayout table_layouts[] = {
    {"clients", "list",
     "clientid,username,peername,connected,subscriptions,inflight,dropped_msgs,connected_at"},
    {"clients", "refusals", "last_at,node,clientid,kind,topic,count,reason", false},
    {"clients", "show"},
    {"alarms", "list", "name,activated,activate_at,deactivate_at,message"},
    {"conf", "show", "key,value,source"},
    {"rules", "list", "id,enabled,for,description", false},
    {"resources", "list", "id,type,description", false},
    {"sinks", "list", "id,type,state,backlog,oldest_age_ms,dead_letters,written,last_error", false},
    {"queues", "list", "name,topic_filter,stats.messages,stats.inflight,stats.consumers,stats.full", false},
    {"streams", "list", "name,topic_filter,data_retention_period,stats.messages,stats.bytes,stats.readers",
     false},
    {"conf"},
    {"subscriptions"},
    {"listeners"},
    {"slow_subs"},
    {"audit"},
    {"status"},
    {"broker"},
    {"runtime"},
    {"vm"},
    {"log"},
    {"exhook"},
    {"modules"},
    {"plugins"},
};

TableLayout layout_of(const std::vector<std::string>& words) {
  for (const TableLayout& layout : table_layouts) {
    if (words.empty() || words[0] != layout.command) continue;
    if (layout.subcommand.empty() || (words.size() > 1 && words[1] == layout.subcommand)) return layout;
  }
  return {.command = {}, .per_node = false};
}

/// As in EMQ X, times come in seconds, milliseconds or microseconds. From 1974 to 5000, the ranges are
/// disjoint.
std::string time_cell(std::int64_t time) {
  if (time <= 0) return "-";
  while (time >= 100'000'000'000) time /= 1000;
  return admin::format_datetime(time * 1000);
}

std::string cell_of(std::string_view name, const json::Value& value) {
  const bool is_time = name.ends_with("_at") || name == "at" || name == "until" || name == "last_update";
  if (is_time && value.is_integer()) return time_cell(value.integer());
  if (value.is_number() || value.is_bool()) return json::to_json(value);
  if (!value.text().empty()) return printable(value.text());
  Cells parts;
  for (const json::Value& item : value.items()) parts.push_back(cell_of({}, item));
  for (const json::Member& member : value.members())
    parts.push_back(printable(member.name()) + "=" + cell_of(member.name(), member.value));
  return parts.empty() ? "-" : fmt::format("{}", fmt::join(parts, value.is_list() ? ", " : " "));
}

std::string heading_of(std::string_view name) {
  std::string heading(name.substr(name.rfind('.') + 1));
  for (char& c : heading) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return printable(heading);
}

void add_member_names(const json::Value& object, Cells& names) {
  for (const json::Member& member : object.members()) {
    if (std::ranges::find(names, member.name()) == names.end()) names.emplace_back(member.name());
  }
}

std::vector<Cells> rows_of_lists(const std::vector<NodeResult>& results, Cells columns) {
  if (columns.empty()) {
    for (const NodeResult& result : results) {
      for (const json::Value& item : result.value.items()) add_member_names(item, columns);
    }
  }
  if (columns.empty()) columns.emplace_back("name");
  const bool adds_node = !results.front().node.empty();
  if (adds_node) std::erase(columns, "node");
  std::vector<Cells> rows{Cells(adds_node ? 1 : 0, "NODE")};
  for (const std::string& column : columns) rows[0].push_back(heading_of(column));
  for (const auto& [node, list] : results) {
    for (const json::Value& item : list.items()) {
      Cells& row = rows.emplace_back(adds_node ? 1 : 0, printable(node));
      for (const std::string& column : columns)
        row.push_back(cell_of(column, item.is_object() ? item.at_path(column) : item));
    }
  }
  return rows;
}

std::vector<Cells> rows_of_objects(const std::vector<NodeResult>& results) {
  Cells names;
  std::vector<Cells> rows{Cells{"FIELD"}};
  for (const auto& [node, object] : results) {
    add_member_names(object, names);
    rows[0].push_back(node.empty() ? "VALUE" : printable(node));
  }
  if (!results.front().value.is_object()) names = {"result"};
  for (const std::string& name : names) {
    Cells& row = rows.emplace_back(1, printable(name));
    for (const auto& [node, object] : results)
      row.push_back(cell_of(name, object.is_object() ? object[name] : object));
  }
  return rows;
}

/// fmt knows which characters are wide, but shows it only through its padding.
std::size_t display_width(const std::string& text) {
  return 2 * text.size() - fmt::formatted_size("{:<{}}", text, text.size());
}

std::string aligned(const std::vector<Cells>& rows) {
  // A longer cell shifts the rest of its own row, so that one long name cannot widen all of them.
  constexpr std::size_t width_max = 80;
  std::vector<std::size_t> widths(rows[0].size());
  for (const Cells& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (const std::size_t width = display_width(row[i]); width <= width_max)
        widths[i] = std::max(widths[i], width);
    }
  }
  std::string text;
  for (const Cells& row : rows) {
    for (std::size_t i = 0; i + 1 < row.size(); ++i) text += fmt::format("{:<{}}  ", row[i], widths[i]);
    text.append(row.back()).append("\n");
  }
  return text;
}

}  // namespace

bool is_per_node(const std::vector<std::string>& words) {
  return layout_of(words).per_node;
}

std::string format_table(const std::vector<std::string>& words, const std::vector<NodeResult>& results) {
  if (results.empty()) return {};
  const std::vector<Cells> rows = results.front().value.is_list()
                                      ? rows_of_lists(results, split_list(layout_of(words).columns))
                                      : rows_of_objects(results);
  return rows.size() == 1 ? "(no rows)\n" : aligned(rows);
}

}  // namespace meshmq::ctl
