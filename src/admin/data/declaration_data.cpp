#include "admin/data/declaration_data.hpp"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "admin/queues/views.hpp"
#include "admin/streams/operations.hpp"
#include "json/json.hpp"
#include "node/queues/queue_control.hpp"
#include "node/streams/stream_control.hpp"

namespace meshmq::admin {

namespace {

/// The checks of `declarations` also decide a dry run. A refused row becomes a note.
void import_declaration(node::Declarations& declarations, const std::string& section,
                        const boost::json::value& row, Now now, ImportReport& report) {
  const json::Value object = json::parse_json(boost::json::serialize(row)).value_or(json::Value());
  const std::string_view name = object["name"].text();
  const broker::QueueFields fields = queue_fields(object);
  const auto current = declarations.find(name);
  const auto is_same = [&](const broker::QueueDefinition& old) {
    return broker::with_fields(old, fields) == old;
  };
  const auto write = [&] {
    return current ? declarations.update(name, fields, now) : declarations.create(fields, now);
  };
  const auto checked = current ? declarations.check_update(name, fields) : declarations.check_create(fields);
  const bool is_kept = current && report.changes.mode().add_only;
  const Result<void> stored =
      checked || is_kept ? report.changes.apply(section, name, compare_existing(current, is_same), write)
                         : tl::unexpected(checked.error());
  if (!stored)
    return report.notes.push_back(fmt::format("{}, {}: skipped, {}", section, name, stored.error().message));
  ++report.imported[section];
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

void import_queue(Context& context, const boost::json::value& row, Now now, ImportReport& report) {
  import_declaration(context.control.queues().declarations(), "queues", row, now, report);
}

std::vector<Json> export_streams(Context& context) {
  node::StreamControl& streams = context.control.streams();
  std::vector<Json> rows;
  for (const auto& [name, stream] : streams.catalog().all()) {
    if (!streams.declarations().is_configured(name))
      rows.push_back(Json::raw(json::to_json(stream_view(stream))));
  }
  return rows;
}

void import_stream(Context& context, const boost::json::value& row, Now now, ImportReport& report) {
  import_declaration(context.control.streams().declarations(), "streams", row, now, report);
}

}  // namespace meshmq::admin
