#pragma once
// Declarations of streams in exports. Their messages are not exported.

#include <boost/json/value.hpp>

#include "admin/data/backup.hpp"

namespace meshmq::admin {

/// Exports all streams except those that configuration files define.
std::vector<Json> export_streams(Context& context);
/// A stream that exists takes the row's settings. A refused row becomes a note.
void import_stream(Context& context, const boost::json::value& row, Now now, ImportReport& report);

}  // namespace meshmq::admin
