#include "admin/data/queue_data.hpp"

#include "admin/data/declaration_import.hpp"
#include "admin/queues/views.hpp"
#include "json/json.hpp"
#include "node/queues/queue_control.hpp"

namespace meshmq::admin {

Json export_queues(Context& context) {
  node::QueueControl& queues = context.control.queues();
  std::vector<Json> rows;
  for (const auto& [name, queue] : queues.catalog().all()) {
    if (!queue.holds_dead_letters && !queues.declarations().is_configured(name))
      rows.push_back(Json::raw(json::to_json(queue_view(queue))));
  }
  return Json::array(rows);
}

void import_queues(Context& context, const boost::json::array& rows, Now now, ImportReport& report) {
  for (const boost::json::value& row : rows)
    import_declaration(context.control.queues().declarations(), "queues", row, now, report);
}

}  // namespace meshmq::admin
