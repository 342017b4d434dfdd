#pragma once
// Declarations of queues in exports. Their messages are not exported.

#include <boost/json/array.hpp>

#include "admin/data/backup.hpp"

namespace meshmq::admin {

/// Without those of configuration files.
Json export_queues(Context& context);
/// A queue that exists takes the row's settings and keeps its messages. A refused row becomes a note.
void import_queues(Context& context, const boost::json::array& rows, Now now, ImportReport& report);

}  // namespace meshmq::admin
