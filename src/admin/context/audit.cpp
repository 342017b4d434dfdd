#include "admin/context/audit.hpp"

#include <utility>

namespace meshmq::admin {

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

}  // namespace meshmq::admin
