#include "admin/data/stream_data.hpp"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "admin/queues/views.hpp"
#include "admin/streams/operations.hpp"
#include "json/json.hpp"
#include "node/streams/stream_control.hpp"

namespace meshmq::admin {

namespace {

/// A dry run does not reach the checks of StreamDeclarations, so this repeats those that concern one entry.
Result<void> check_previewed_stream(const node::StreamDeclarations& streams, std::string_view name,
                                    const broker::QueueFields& fields, ImportMode mode) {
  const auto current = streams.find(name);
  if (!mode.dry_run || (mode.add_only && current)) return {};
  if (current && streams.is_configured(name))
    return fail(Errc::refused,
                fmt::format("stream '{0}' is defined by the configuration keys stream.{0}.*", name));
  const auto wanted = current ? broker::with_stream_fields(*current, fields)
                              : broker::with_stream_fields(broker::default_stream(), fields);
  if (!wanted) return tl::unexpected(wanted.error());
  if (!current || wanted->filter == current->filter) return {};
  return fail(Errc::invalid_argument,
              fmt::format("topic_filter: cannot be changed from '{}'", current->filter));
}

}  // namespace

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
  const auto write = [&] {
    return current ? streams.update(name, fields, now) : streams.create(fields, now);
  };
  Result<void> stored = check_previewed_stream(streams, name, fields, report.changes.mode());
  if (stored) stored = report.changes.apply("streams", name, compare_existing(current, is_same), write);
  if (!stored)
    return report.notes.push_back(fmt::format("streams, {}: skipped, {}", name, stored.error().message));
  ++report.imported["streams"];
}

}  // namespace meshmq::admin
