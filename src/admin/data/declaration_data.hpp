#pragma once
// Declarations of queues and streams in exports. Their messages are not exported.

#include <boost/json/value.hpp>

#include "admin/data/backup.hpp"

namespace meshmq::admin {

/// Without those of configuration files.
Json export_queues(Context& context);
std::vector<Json> export_streams(Context& context);

/// An existing queue or stream takes the row's settings and keeps its messages. A refused row becomes a note.
void import_queue(Context& context, const boost::json::value& row, Now now, ImportReport& report);
void import_stream(Context& context, const boost::json::value& row, Now now, ImportReport& report);

}  // namespace meshmq::admin
