#include "admin/data/stream_data.hpp"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "admin/queues/views.hpp"
#include "admin/streams/operations.hpp"
#include "json/json.hpp"
#include "node/streams/stream_control.hpp"

namespace meshmq::admin {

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
  node::StreamDeclarations& streams = context.control.streams().declarations();
  const json::Value object = json::parse_json(boost::json::serialize(row)).value_or(json::Value());
  const std::string_view name = object["name"].text();
  const broker::QueueFields fields = queue_fields(object);
  const auto current = streams.find(name);
  const auto is_same = [&](const broker::StreamDefinition& old) {
    return broker::with_stream_fields(old, fields) == old;
  };
  const Result<void> stored = report.changes.apply("streams", name, compare_existing(current, is_same), [&] {
    return current ? streams.update(name, fields, now) : streams.create(fields, now);
  });
  if (!stored)
    return report.notes.push_back(fmt::format("streams, {}: skipped, {}", name, stored.error().message));
  ++report.imported["streams"];
}

}  // namespace meshmq::admin
