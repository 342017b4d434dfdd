#include "admin/context/audit.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace meshmq::admin {

namespace {

/// Second words of commands that change nothing.
constexpr std::array<std::string_view, 20> reading = {
    "lists",  "list", "show", "match", "status", "info",  "topics",   "stats",     "metrics",  "explain",
    "lookup", "get",  "help", "log",   "verify", "check", "heal-log", "discovery", "handlers", "describe"};

template <class Items>
bool has(const Items& items, std::string_view item) {
  return std::find(items.begin(), items.end(), item) != items.end();
}

}  // namespace

Json AuditEntry::json(std::string_view node) const {
  return Json::object({{"at", at},
                       {"node", node},
                       {"who", who},
                       {"from", from},
                       {"action", action},
                       {"detail", detail},
                       {"result", result}});
}

void Audit::record(AuditEntry entry) {
  if (!settings_.on) return;
  records_.write_audit(entry.json(node_).text() + "\n");
  entries_.push_back(std::move(entry));
  while (entries_.size() > settings_.entries_max) entries_.pop_front();
}

bool only_reads(const std::vector<std::string>& words) {
  if (words.size() < 2) return true;
  // `log handlers set-level`, `log primary-level <Level>`, `cluster evacuate start`
  if (words[0] == "exhook") return true;
  if (words[0] == "log") return (words[1] == "primary-level" && words.size() == 2) || words.back() == "list";
  if (words[0] == "vm" || words[0] == "status") return true;
  if (words[0] == "sasl") return words.size() > 2 && has(reading, words[2]);
  if (words[0] == "cluster" && words.size() > 2 && words[2] == "status") return true;
  if (words[0] == "retainer" && words[1] == "clean") return false;
  return has(reading, words[1]) || words[1].starts_with("explain-");
}

}  // namespace meshmq::admin
