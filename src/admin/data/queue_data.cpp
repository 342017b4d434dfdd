#include "admin/data/queue_data.hpp"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "admin/queues/views.hpp"
#include "json/json.hpp"
#include "node/queues/queue_control.hpp"

namespace meshmq::admin {

namespace {

/// A dry run does not reach the checks of QueueDeclarations, so this repeats those that concern one entry.
Result<void> check_previewed_queue(const node::QueueDeclarations& queues, std::string_view name,
                                   const broker::QueueFields& fields, ImportMode mode) {
  const auto current = queues.find(name);
  if (!mode.dry_run || (mode.add_only && current)) return {};
  if (current && queues.is_configured(name))
    return fail(Errc::refused,
                fmt::format("queue '{0}' is defined by the configuration keys queue.{0}.*", name));
  const auto wanted = current ? broker::with_fields(*current, fields)
                              : broker::with_fields(broker::QueueDefinition(), fields);
  if (!wanted) return tl::unexpected(wanted.error());
  if (!current || wanted->filter == current->filter) return {};
  return fail(Errc::invalid_argument,
              fmt::format("topic_filter: cannot be changed from '{}'", current->filter));
}

}  // namespace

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
    const auto write = [&] {
      return current ? queues.update(name, fields, now) : queues.create(fields, now);
    };
    Result<void> stored = check_previewed_queue(queues, name, fields, report.changes.mode());
    if (stored) stored = report.changes.apply("queues", name, compare_existing(current, is_same), write);
    if (stored)
      ++report.imported["queues"];
    else
      report.notes.push_back(fmt::format("queues, {}: skipped, {}", name, stored.error().message));
  }
}

}  // namespace meshmq::admin
