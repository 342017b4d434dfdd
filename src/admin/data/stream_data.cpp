#include "admin/data/stream_data.hpp"

#include "admin/data/declaration_import.hpp"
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
  import_declaration(context.control.streams().declarations(), "streams", row, now, report);
}

}  // namespace meshmq::admin
