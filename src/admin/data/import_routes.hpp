#pragma once
// An import waits for the routes of the queues and streams that it declares, as their `create` commands do.

#include "admin/data/backup.hpp"

namespace meshmq::admin {

/// Call it before the import. The result calls `done` once all running nodes route messages to the queues and
/// streams that were declared since. A timeout becomes a remark.
Imported awaiting_new_routes(Context& context, Imported done);

}  // namespace meshmq::admin
