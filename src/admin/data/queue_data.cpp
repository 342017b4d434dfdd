#include "admin/data/queue_data.hpp"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>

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
  node::QueueDeclarations& queues = context.control.queues().declarations();
  for (const boost::json::value& row : rows) {
    const json::Value object = json::parse_json(boost::json::serialize(row)).value_or(json::Value());
    const std::string_view name = object["name"].text();
    const broker::QueueFields fields = queue_fields(object);
    const auto current = queues.find(name);
    const auto is_same = [&](const broker::QueueDefinition& old) {
      return broker::with_fields(old, fields) == old;
    };
    const Result<void> stored = report.changes.apply("queues", name, compare_existing(current, is_same), [&] {
      return current ? queues.update(name, fields, now) : queues.create(fields, now);
    });
    if (stored)
      ++report.imported["queues"];
    else
      report.notes.push_back(fmt::format("queues, {}: skipped, {}", name, stored.error().message));
  }
}

}  // namespace meshmq::admin
